package main

import (
	"context"
	"crypto/tls"
	"flag"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

const (
	deadline   = 5 * time.Second
	interval   = 10 * time.Millisecond
	sessionTTL = 10
	user       = "app"
)

var background = context.Background()

type run struct {
	endpoints []string // The first is the member with the slow disk.
	tls       *tls.Config
	control   string
	fault     time.Time
}

// clients causes the fault under load, and prints a line "KIND BEGIN END ERROR" for each observation.
// Times are microseconds since the start of the fault, and ERROR is "ok" after a success.
func clients(arguments []string) {
	var files transport.TLSInfo
	flags := flag.NewFlagSet("clients", flag.ExitOnError)
	flags.StringVar(&files.TrustedCAFile, "cacert", "", "CA certificate")
	flags.StringVar(&files.CertFile, "cert", "", "client certificate")
	flags.StringVar(&files.KeyFile, "key", "", "client key")
	endpoints := flags.String("endpoints", "", "client URLs, the member with the slow disk first")
	control := flags.String("control", "", "control file of that disk")
	delay := flags.String("delay", "", "delay of that disk")
	warmup := flags.Duration("warmup", 0, "duration of the load before the fault")
	duration := flags.Duration("duration", 0, "duration of the load during the fault")
	auth := flags.Bool("auth", false, "enable authentication, and hold sessions of a non-root user")
	leads := flags.Bool("leads", false, "make that member the leader instead of a follower")
	check("parse the flags", flags.Parse(arguments))

	r := &run{endpoints: strings.Split(*endpoints, ","), tls: must(files.ClientConfig()),
		control: *control}
	all := r.connect("", r.endpoints...)
	if r.leads(all, 0) != *leads {
		r.moveLeader(all, map[bool]int{true: 0, false: 1}[*leads])
	}
	var sessions []func()
	if *auth {
		r.enableAuth(all)
		sessions = append(sessions, r.session("session", r.endpoints))
		sessions = append(sessions, r.session("pinned-session", r.endpoints[:1]))
	}
	term := must(all.Put(background, "/term", "")).Header.RaftTerm
	if r.leads(all, 0) != *leads {
		log.Fatal("failed to move the leader")
	}
	r.fault = time.Now().Add(*warmup)
	r.watch()
	r.watchStream(term)
	time.AfterFunc(time.Until(r.fault), func() {
		check("start the fault", os.WriteFile(*control, []byte(*delay), 0o600))
	})
	r.load(all, r.fault.Add(*duration))
	for _, report := range sessions {
		report()
	}
	check("end the fault", os.Remove(*control))
}

func (r *run) connect(name string, endpoints ...string) *clientv3.Client {
	return must(clientv3.New(clientv3.Config{Endpoints: endpoints, TLS: r.tls, Username: name,
		Password: name, DialTimeout: time.Minute, Logger: zap.NewNop()}))
}

func (r *run) leads(client *clientv3.Client, member int) bool {
	status := must(client.Status(background, r.endpoints[member]))
	return status.Leader == status.Header.MemberId
}

func (r *run) moveLeader(client *clientv3.Client, to int) {
	id := must(client.Status(background, r.endpoints[to])).Header.MemberId
	for member, endpoint := range r.endpoints {
		if r.leads(client, member) {
			must(r.connect("", endpoint).MoveLeader(background, id))
			return
		}
	}
}

func (r *run) print(kind string, began time.Time, err error) {
	result := "ok"
	if err != nil {
		result = fmt.Sprintf("%q", err)
	}
	fmt.Println(kind, began.Sub(r.fault).Microseconds(), time.Since(r.fault).Microseconds(), result)
}

// load starts a put and a linearizable get in each interval, without waiting for earlier calls.
func (r *run) load(client *clientv3.Client, end time.Time) {
	var calls sync.WaitGroup
	call := func(due time.Time, op clientv3.Op) {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(background, deadline)
			defer cancel()
			_, err := client.Do(ctx, op)
			r.print("call", due, err)
		})
	}
	for i, due := 0, time.Now(); due.Before(end); i, due = i+1, due.Add(interval) {
		time.Sleep(time.Until(due))
		key := fmt.Sprint("/load/", i%1000)
		call(due, clientv3.OpPut(key, strings.Repeat("v", 256)))
		call(due, clientv3.OpGet(key))
	}
	calls.Wait()
}

// watch starts on the slow member. The client may resume it on any member.
func (r *run) watch() {
	client := r.connect("", r.endpoints[0])
	responses := client.Watch(clientv3.WithRequireLeader(background), "/load/", clientv3.WithPrefix(),
		clientv3.WithCreatedNotify())
	created := <-responses
	check("create a watch", created.Err())
	client.SetEndpoints(r.endpoints...)
	go func() {
		for response := range responses {
			r.print("watch", time.Now(), response.Err())
		}
	}()
}

// watchStream uses gRPC directly, because the client hides the end of a stream.
func (r *run) watchStream(term uint64) {
	connection := r.connect("", r.endpoints[0]).ActiveConnection()
	stream := must(pb.NewWatchClient(connection).Watch(clientv3.WithRequireLeader(background)))
	create := &pb.WatchCreateRequest{Key: []byte("/load/"), RangeEnd: []byte("/load0")}
	check("create a watch", stream.Send(&pb.WatchRequest{
		RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
	go func() {
		for err := error(nil); err == nil; {
			var response *pb.WatchResponse
			response, err = stream.Recv()
			if response.GetHeader().GetRaftTerm() > term && time.Now().Before(r.fault) {
				log.Fatal("an election took place before the fault")
			}
			r.print("stream", time.Now(), err)
		}
	}()
}

// Clients without a user name act as the user of their certificate, who gets the root role.
func (r *run) enableAuth(client *clientv3.Client) {
	owner := must(r.tls.GetClientCertificate(nil)).Leaf.Subject.CommonName
	must(client.RoleAdd(background, "root"))
	must(client.RoleAdd(background, user))
	must(client.RoleGrantPermission(background, user, "/app/", "/app0",
		clientv3.PermissionType(clientv3.PermReadWrite)))
	for name, role := range map[string]string{"root": "root", owner: "root", user: user} {
		must(client.UserAdd(background, name, name))
		must(client.UserGrantRole(background, name, role))
	}
	must(client.AuthEnable(background))
}

// session starts on the slow member, and may move to these endpoints. The returned function
// reports whether the session and its key still exist.
func (r *run) session(kind string, endpoints []string) func() {
	client := r.connect(user, r.endpoints[0])
	session := must(concurrency.NewSession(client, concurrency.WithTTL(sessionTTL)))
	must(client.Put(background, "/app/"+kind, "", clientv3.WithLease(session.Lease())))
	// The first renewal proves that the stream is open before the endpoints change.
	<-must(client.KeepAlive(background, session.Lease()))
	client.SetEndpoints(endpoints...)
	context.AfterFunc(session.Ctx(), func() {
		if _, err := os.Stat(r.control); err != nil {
			log.Fatal("a session expired without a fault")
		}
		r.print(kind+"-closed", time.Now(), nil)
	})
	return func() {
		ctx, cancel := context.WithTimeout(background, time.Minute)
		defer cancel()
		stored, err := r.connect("", r.endpoints[1:]...).Get(ctx, "/app/"+kind)
		check("read the key of a session", err)
		if stored.Count == 0 {
			err = fmt.Errorf("the key was deleted")
		} else if session.Ctx().Err() != nil {
			err = fmt.Errorf("the client closed the session")
		}
		r.print(kind, time.Now(), err)
	}
}
