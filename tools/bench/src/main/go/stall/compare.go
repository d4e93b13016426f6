package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"
)

const (
	etcd = iota
	keelson
)

const exitSkipped = 77

var storeNames = [2]string{"etcd", "Keelson"}

type options struct {
	programs                          [2]string
	clients, python, tonic, directory string
	totals                            string
	size                              int // number of members
	tls                               bool
	long, interval, warmup, timeout   time.Duration
}

// compare runs the same schedules of faults on both stores, prints a table, and returns the exit code.
func compare(arguments []string) int {
	var o options
	flags := flag.NewFlagSet("compare", flag.ExitOnError)
	flags.StringVar(&o.programs[etcd], "etcd", "etcd", "path of etcd, or empty to run only Keelson")
	flags.StringVar(&o.programs[keelson], "keelson", "keelson", "path of keelson, or empty to run only etcd")
	flags.StringVar(&o.clients, "clients", "go-1,go-3,grpcio,tonic,haproxy", "clients to run")
	flags.StringVar(&o.python, "python", "/usr/bin/python3", "path of a Python with grpcio")
	flags.StringVar(&o.tonic, "tonic", "tonic-client", "path of the tonic client")
	flags.StringVar(&o.directory, "dir", os.TempDir(), "parent of the directory for data and server logs")
	flags.IntVar(&o.size, "members", 3, "number of members, 3 or 5")
	flags.BoolVar(&o.tls, "tls", false, "use TLS for clients and peers")
	flags.DurationVar(&o.long, "long", 12*time.Second, "duration of long stalls, pauses and partitions")
	flags.DurationVar(&o.interval, "interval", 50*time.Millisecond, "mean time between the calls of a row")
	flags.DurationVar(&o.warmup, "warmup", 10*time.Second, "duration of the load before the first fault")
	flags.DurationVar(&o.timeout, "timeout", 90*time.Second, "time limit for each step of setup and recovery")
	pattern := flags.String("faults", "", "regular expression that selects faults, but link faults and pairs only if it contains \"link\" or \"pair\" (default all other faults)")
	sample := flags.Bool("sample", false, "run only one disk fault, one network fault and one process fault")
	seed := flags.Uint64("seed", 1, "seed of the first round")
	rounds := flags.Int("rounds", 3, "number of rounds")
	flags.StringVar(&o.totals, "totals", "", "file that receives the totals of all stores and rounds, for ./dev results")
	list := flags.Bool("list", false, "print the schedule of the first round and exit")
	check("parse the flags", flags.Parse(arguments))
	selection, err := regexp.Compile(*pattern)
	check("parse --faults", err)
	first := schedule(*seed, selection, *sample, o.size)
	switch {
	case flags.NArg() > 0:
		log.Fatalf("unexpected argument %q", flags.Arg(0))
	case o.size != 3 && o.size != 5:
		log.Fatal("--members must be 3 or 5")
	case len(first) == 0:
		log.Fatal("--faults matches no fault; --list shows their names")
	case *rounds < 1 || o.interval <= 0 || o.programs == [2]string{}:
		log.Fatal("a comparison needs a store, and positive values of --rounds and --interval")
	case *list:
		for _, f := range first {
			fmt.Println(f.name)
		}
		return 0
	case os.Getpid() != 1 || os.Getenv("STALL_ISOLATED") == "":
		return isolate()
	}

	o.directory = must(filepath.Abs(must(os.MkdirTemp(o.directory, "faults-"))))
	log.Printf("server logs and errors.txt are in %s", o.directory)
	createNetwork(o.size)
	if o.tls {
		createCertificates(o.directory, o.size)
	}
	results := newReport(must(os.Create(filepath.Join(o.directory, "errors.txt"))))
	for round := range *rounds {
		for _, store := range []int{round % 2, 1 - round%2} {
			faults := schedule(*seed+uint64(round), selection, *sample, o.size)
			for len(faults) > 0 && o.programs[store] != "" {
				faults = runSchedule(&o, store, faults, results)
			}
		}
	}
	return results.print(os.Stdout)
}

// isolate repeats this command in new namespaces, so that no process, mount or packet filter outlives it.
func isolate() int {
	namespaces := []string{"--net", "--pid", "--mount-proc", "--kill-child"}
	if os.Getuid() != 0 {
		namespaces = append(namespaces, "--map-root-user")
	}
	if exec.Command("unshare", append(namespaces, "sh", "-c", "test -c /dev/fuse && : </dev/fuse")...).Run() != nil {
		log.Print("skipped: needs /dev/fuse, and root or user namespaces")
		return exitSkipped
	}
	runtime.LockOSThread() // Pdeathsig is sent when the starting thread exits.
	child := exec.Command("unshare", append(append(namespaces, must(os.Executable())), os.Args[1:]...)...)
	child.Env = append(os.Environ(), "STALL_ISOLATED=1", "no_proxy=*", "NO_PROXY=*", "PATH="+os.Getenv("PATH")+":/usr/sbin")
	child.Stdout, child.Stderr = os.Stdout, os.Stderr
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check("start unshare", child.Start())
	_ = child.Wait() // The exit code reports a failure.
	return child.ProcessState.ExitCode()
}

// runSchedule uses one cluster until it needs an operator or the link faults or pairs begin, and returns the remaining faults.
func runSchedule(o *options, store int, faults []fault, results *report) []fault {
	c := startCluster(o, store, faults[0])
	defer c.close()
	w := newWorkload(c, strings.Split(o.clients, ","))
	for i, f := range faults {
		if f.isPair() != faults[0].isPair() || f.isLink() != faults[0].isLink() {
			return faults[i:]
		}
		began := time.Now()
		result := runFault(c, w, f, i == 0)
		log.Printf("%s: %s at %s, %.0f s with setup and recovery", storeNames[store], f.name,
			result.began.Format("15:04:05.000"), time.Since(began).Seconds())
		results.add(store, f, result)
		if o.totals != "" {
			results.writeTotals(o.totals) // After each fault, because a later one can abort the run.
		}
		if result.operator != nil || result.invalid != nil {
			return faults[i+1:]
		}
	}
	return nil
}

type outcome struct {
	probes       []*probe
	began, ended time.Time
	headStart    time.Duration // of the first fault of a pair
	elections    uint64        // new Raft terms
	invalid      error         // why the fault did not take place
	operator     error         // why the members or clients did not recover
}

func runFault(c *cluster, w *workload, f fault, warmUp bool) (result outcome) {
	ctx, closeStreams := context.WithCancel(background)
	defer closeStreams()
	result.began = time.Now()
	if f.isPair() {
		result.headStart = headStart
	}
	if result.invalid = errors.Join(c.moveLeader(f.leader()), w.prepare(ctx, f)); result.invalid != nil {
		return result
	}
	stopCalls := w.startCalls(f)
	if warmUp {
		time.Sleep(c.warmup)
	}
	// An election can take place at any time on a busy machine, so the leader is checked again.
	if result.invalid = errors.Join(w.awaitService(true), c.moveLeader(f.leader())); result.invalid != nil {
		stopCalls()
		return result
	}
	result.probes, result.began = w.probes, time.Now()
	term := c.term
	if !f.inject(c, f) && c.exited() == nil {
		result.invalid = errors.New("the fault had no effect")
	}
	if result.operator = c.awaitMembers(); result.operator == nil {
		result.operator = w.awaitService(false)
	}
	result.ended, result.elections = time.Now(), c.term-term
	if c.bulk != nil {
		result.probes, c.bulk = append(result.probes, c.bulk), nil
	}
	stopCalls()
	if result.operator == nil {
		result.operator = w.countLosses()
	}
	return result
}
