package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
)

// Single faults always hit this member, and leadership is moved to give it the required role.
// A client with one endpoint can therefore stay connected for a whole schedule.
const victim = 0

func host(member int) string { return fmt.Sprintf("10.0.%d.2", member) }

func forMembers(size int, text func(member int) string) (texts []string) {
	for member := range size {
		texts = append(texts, text(member))
	}
	return texts
}

func shell(script string, arguments ...string) string {
	output, err := exec.Command("sh", append([]string{"-ec", script, "sh"}, arguments...)...).CombinedOutput()
	if err != nil {
		log.Fatalf("failed to run %s: %v\n%s", script, err, output)
	}
	return string(output)
}

// createNetwork gives each member a namespace. The clients' namespace routes between the members,
// so its forward chain sees only the packets of peers.
func createNetwork(size int) {
	shell(`mount -t tmpfs tmpfs /run
		ip link set lo up
		echo 1 >/proc/sys/net/ipv4/ip_forward
		nft 'add table faults; add chain faults peers { type filter hook forward priority 0; }'
		for n in $(seq 0 "$1"); do
			ip netns add m$n
			ip link add m$n up type veth peer name eth0 netns m$n
			ip address add 10.0.$n.1/24 dev m$n
			printf '%s\n' 'link set lo up' 'link set eth0 up' "address add 10.0.$n.2/24 dev eth0" \
				"route add 10.0.0.0/21 via 10.0.$n.1" | nsenter --net=/run/netns/m$n ip -batch -
		done`, fmt.Sprint(size-1))
}

func createCertificates(directory string, size int) {
	shell(`cd "$1"
		create() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "$@"; }
		create -subj /CN=ca -keyout ca.key -out ca.crt
		create -subj /CN=member -keyout member.key -out member.crt -CA ca.crt -CAkey ca.key \
			-addext basicConstraints=CA:FALSE -addext "subjectAltName=IP:$2,DNS:$3"`,
		directory, strings.Join(forMembers(size, host), ",IP:"), victimName)
}

type process struct {
	command *exec.Cmd
	done    chan struct{}
}

func (p *process) running() bool {
	select {
	case <-p.done:
		return false
	default:
		return true
	}
}

func (p *process) signal(signal syscall.Signal) {
	if p.running() {
		_ = syscall.Kill(-p.command.Process.Pid, signal) // Fails only if the process has just exited.
	}
}

type cluster struct {
	*options
	store     int
	home      string
	members   []*process
	admins    []*clientv3.Client
	ids       []uint64
	cleanups  []func()
	passwords bool
	named     bool   // whether the victim's peer URL contains victimName
	term      uint64 // the highest that awaitMembers or moveLeader has seen
	bulk      *probe // the load that the current fault adds, if any
}

// Only the victim has a FUSE disk except in pairs, because such a disk slows its member.
func startCluster(o *options, store int, first fault) *cluster {
	c := &cluster{options: o, store: store, home: must(os.MkdirTemp(o.directory, storeNames[store]+"-")),
		members: make([]*process, o.size), admins: make([]*clientv3.Client, o.size), ids: make([]uint64, o.size)}
	if c.named = first.isLink(); c.named {
		serveName()
	}
	c.cleanups = append(c.cleanups, func() { shell(`cd "$1"; rm -rf m? delay*`, c.home) })
	for member := range c.members {
		if member == victim || first.isPair() {
			c.mountDisk(member)
		}
	}
	for member := range c.members {
		c.start(member)
	}
	// After a restart, etcd 3.4 keeps rejecting the token of a current Go client, which never recovers.
	c.passwords = store == keelson || !strings.Contains(shell(`"$1" --version`, o.programs[etcd]), "Version: 3.4.")
	if c.passwords {
		c.enableAuth()
	} else {
		log.Print("etcd 3.4 runs without authentication")
	}
	for member := range c.members {
		c.admins[member] = c.keep(c.connect("root", c.endpoints()[member]))
	}
	check("start the cluster", c.awaitMembers())
	return c
}

func (c *cluster) mountDisk(member int) {
	c.cleanups = append(c.cleanups, func() { shell(`umount -cl "$1" "$2.data"`, c.dataDirectory(member), c.control(member)) })
	c.spawn("disk", exec.Command(must(os.Executable()), "disk", c.control(member), c.dataDirectory(member),
		"sh", "-c", `touch "$0"; exec sleep infinity`, c.file("mounted")))
	check("mount the disk", c.retry(func(context.Context) error { return os.Remove(c.file("mounted")) }))
}

func (c *cluster) close() {
	for i := len(c.cleanups) - 1; i >= 0; i-- {
		c.cleanups[i]()
	}
}

func (c *cluster) file(name string) string { return filepath.Join(c.home, name) }

func (c *cluster) dataDirectory(member int) string { return c.file(fmt.Sprint("m", member)) }

// control returns the control file of a member's FUSE disk.
func (c *cluster) control(member int) string { return c.file(fmt.Sprint("delay", member)) }

// caFile is empty without TLS.
func (c *cluster) caFile() string {
	if c.tls {
		return filepath.Join(c.directory, "ca.crt")
	}
	return ""
}

func (c *cluster) url(member, port int) string {
	if c.tls {
		return fmt.Sprintf("https://%s:%d", host(member), port)
	}
	return fmt.Sprintf("http://%s:%d", host(member), port)
}

// peerURL replaces the address of a named victim with this host.
func (c *cluster) peerURL(member int, named string) string {
	if c.named && member == victim {
		return strings.Replace(c.url(member, 2380), host(member), named, 1)
	}
	return c.url(member, 2380)
}

func (c *cluster) endpoints() []string {
	return forMembers(c.size, func(member int) string { return c.url(member, 2379) })
}

func (c *cluster) spawn(name string, command *exec.Cmd) *process {
	output := must(os.OpenFile(c.file(name+".log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600))
	defer output.Close()
	command.Stderr = output
	if command.Stdout == nil {
		command.Stdout = output
	}
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	check("start "+name, command.Start())
	p := &process{command, make(chan struct{})}
	go func() {
		_ = command.Wait() // ProcessState reports a failure.
		close(p.done)
	}()
	c.cleanups = append(c.cleanups, func() {
		p.signal(syscall.SIGKILL)
		<-p.done
	})
	return p
}

// start passes only names, addresses and files, so that each store runs with its defaults.
func (c *cluster) start(member int) {
	name, client := fmt.Sprint("m", member), c.url(member, 2379)
	peers := forMembers(c.size, func(other int) string { return fmt.Sprintf("m%d=%s", other, c.peerURL(other, victimName)) })
	arguments := []string{"--net=/run/netns/" + name, must(exec.LookPath(c.programs[c.store]))}
	if c.store == keelson {
		arguments = append(arguments, "server")
	}
	arguments = append(arguments, "--name="+name, "--data-dir="+c.dataDirectory(member),
		"--listen-client-urls="+client, "--advertise-client-urls="+client,
		"--listen-peer-urls="+c.peerURL(member, "0.0.0.0"), "--initial-advertise-peer-urls="+c.peerURL(member, victimName),
		"--initial-cluster="+strings.Join(peers, ","))
	if c.tls {
		pair := filepath.Join(c.directory, "member")
		arguments = append(arguments, "--cert-file="+pair+".crt", "--key-file="+pair+".key",
			"--peer-cert-file="+pair+".crt", "--peer-key-file="+pair+".key", "--peer-trusted-ca-file="+c.caFile())
	}
	c.members[member] = c.spawn(name, exec.Command("nsenter", arguments...))
}

func (c *cluster) exited() error {
	for member, p := range c.members {
		if p != nil && !p.running() {
			return fmt.Errorf("m%d exited (%v)", member, p.command.ProcessState)
		}
	}
	return nil
}

// retry repeats an attempt until it succeeds, a member exits or the timeout expires.
// Each attempt gets more time, so that a slow machine makes progress.
func (c *cluster) retry(attempt func(context.Context) error) error {
	for began := time.Now(); c.exited() == nil; time.Sleep(50 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(background, time.Second+time.Since(began)/2)
		err := attempt(ctx)
		cancel()
		if err == nil || time.Since(began) > c.timeout {
			return err
		}
	}
	return c.exited()
}

// connect logs in with a password. Only the measured user keeps gRPC's reconnect back-off.
func (c *cluster) connect(name string, endpoints ...string) (client *clientv3.Client, err error) {
	config := clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop(),
		// These are the settings of the Kubernetes API server.
		DialTimeout: 20 * time.Second, DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second}
	if strings.HasPrefix(endpoints[0], "https:") {
		config.TLS = must(transport.TLSInfo{TrustedCAFile: c.caFile()}.ClientConfig())
	}
	if c.passwords {
		config.Username, config.Password = name, name
	}
	if name != user {
		const delay = 100 * time.Millisecond
		config.DialOptions = []grpc.DialOption{grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: delay, Multiplier: 1, MaxDelay: delay}, MinConnectTimeout: config.DialTimeout})}
	}
	err = c.retry(func(context.Context) (err error) {
		client, err = clientv3.New(config)
		return err
	})
	return client, err
}

// keep closes a client together with the cluster.
func (c *cluster) keep(client *clientv3.Client, err error) *clientv3.Client {
	check("connect to "+storeNames[c.store], err)
	c.cleanups = append(c.cleanups, func() { client.Close() })
	return client
}

func errorOf[T any](_ T, err error) error { return err }

func (c *cluster) enableAuth() {
	client := c.keep(c.connect("", c.endpoints()[1]))
	step := func(call func(context.Context) error) {
		check("enable authentication", c.retry(func(ctx context.Context) error {
			err := call(ctx)
			if err == rpctypes.ErrRoleAlreadyExist || err == rpctypes.ErrUserAlreadyExist || err == rpctypes.ErrUserEmpty {
				return nil // An earlier attempt succeeded after its deadline.
			}
			return err
		}))
	}
	for _, name := range []string{"root", user} {
		step(func(ctx context.Context) error { return errorOf(client.RoleAdd(ctx, name)) })
		step(func(ctx context.Context) error { return errorOf(client.UserAdd(ctx, name, name)) })
		step(func(ctx context.Context) error { return errorOf(client.UserGrantRole(ctx, name, name)) })
	}
	step(func(ctx context.Context) error {
		return errorOf(client.RoleGrantPermission(ctx, user, prefix, clientv3.GetPrefixRangeEnd(prefix),
			clientv3.PermissionType(clientv3.PermReadWrite)))
	})
	step(func(ctx context.Context) error { return errorOf(client.AuthEnable(ctx)) })
}

// awaitMembers waits until every member serves a linearizable read.
func (c *cluster) awaitMembers() error {
	return c.retry(func(ctx context.Context) error {
		for member, admin := range c.admins {
			response, err := admin.Get(ctx, prefix)
			if err != nil {
				return fmt.Errorf("failed to read from m%d: %w", member, err)
			}
			c.ids[member], c.term = response.Header.MemberId, max(c.term, response.Header.RaftTerm)
		}
		return nil
	})
}

func (c *cluster) moveLeader(to int) error {
	return c.retry(func(ctx context.Context) error {
		// The client's own Status method would open a connection and log in each time.
		status, err := clientv3.RetryMaintenanceClient(c.admins[to], c.admins[to].ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		c.term = max(c.term, status.GetRaftTerm())
		if err != nil || status.Leader == c.ids[to] {
			return err
		}
		if leader := slices.Index(c.ids, status.Leader); leader >= 0 {
			_, err = c.admins[leader].MoveLeader(ctx, c.ids[to])
		}
		return errors.Join(fmt.Errorf("m%d did not become the leader", to), err)
	})
}
