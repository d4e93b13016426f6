package main

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"sync"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	coldKeys    = 30000
	coldSample  = 3000
	coldClients = 64
)

// reads measures a restarted member, whose caches are empty. Each row reads its own keys.
func reads(args []string) {
	flags := flag.NewFlagSet("reads", flag.ExitOnError)
	preload := flags.String("preload", "", "library for LD_PRELOAD after the restart, which delays reads")
	check("parse the flags", flags.Parse(args))
	if flags.NArg() == 0 {
		log.Fatal("usage: stall reads [--preload LIBRARY] COMMAND...")
	}
	runtime.LockOSThread() // Pdeathsig is sent when the starting thread exits.
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	directory := must(os.MkdirTemp("", "stall-reads"))
	defer os.RemoveAll(directory)
	clientURL, peerURL := unusedURL(), unusedURL()
	command := append(flags.Args(), "--data-dir="+directory,
		"--listen-client-urls="+clientURL, "--advertise-client-urls="+clientURL,
		"--listen-peer-urls="+peerURL, "--initial-advertise-peer-urls="+peerURL, "--initial-cluster=default="+peerURL)
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{clientURL}}))
	defer client.Close()
	put := func(i int) {
		value := make([]byte, 1536)
		must(rand.Read(value))
		must(client.Put(ctx, coldKey(i), fmt.Sprintf("%x", value)))
	}

	stop := startReader(command, "")
	inParallel(coldKeys, put)
	stop()
	defer startReader(command, *preload)()
	must(client.Put(ctx, "cached", "value"))

	done := make(chan time.Duration, 1)
	go func() { done <- inParallel(3*coldSample, func(i int) { must(client.Get(ctx, coldKey(i))) }) }()
	var cached []time.Duration
	for len(done) == 0 {
		cached = append(cached, inParallel(1, func(int) { must(client.Get(ctx, "cached")) }))
	}
	slices.Sort(cached)
	fmt.Printf("gets per second: %.0f\n", 3*coldSample/(<-done).Seconds())
	fmt.Printf("concurrent get of a cached key, median: %v\n", cached[len(cached)/2])

	watch := client.Watch(ctx, "key/", clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithCreatedNotify())
	<-watch
	began := time.Now()
	inParallel(3*coldSample, func(i int) { put(3*coldSample + i) })
	for events := 0; events < 3*coldSample; {
		batch := (<-watch).Events
		if len(batch) == 0 || slices.ContainsFunc(batch, func(e *clientv3.Event) bool { return e.PrevKv == nil }) {
			log.Fatal("the watch ended, or lacks a previous value")
		}
		events += len(batch)
	}
	fmt.Printf("watch events per second: %.0f\n", 3*coldSample/time.Since(began).Seconds())

	began = time.Now()
	list := must(client.Get(ctx, coldKey(8*coldSample), clientv3.WithRange(coldKey(9*coldSample))))
	fmt.Printf("list of %d keys: %v\n", len(list.Kvs), time.Since(began))
}

func coldKey(i int) string { return fmt.Sprintf("key/%06d", i) }

// inParallel calls work for each number below count, in a scattered order, and returns the duration.
func inParallel(count int, work func(int)) time.Duration {
	const prime = 7919
	began := time.Now()
	var group sync.WaitGroup
	for first := range min(count, coldClients) {
		group.Go(func() {
			for i := first; i < count; i += coldClients {
				work(i * prime % count)
			}
		})
	}
	group.Wait()
	return time.Since(began)
}

func unusedURL() string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return "http://" + listener.Addr().String()
}

func startReader(command []string, preload string) (stop func()) {
	process := exec.Command(command[0], command[1:]...)
	process.Env = append(os.Environ(), "LD_PRELOAD="+preload)
	process.Stderr = os.Stderr
	process.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	check("start the member", process.Start())
	return func() {
		check("stop the member", process.Process.Signal(syscall.SIGTERM))
		_ = process.Wait() // etcd exits by the signal.
	}
}
