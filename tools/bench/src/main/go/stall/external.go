package main

import (
	"bufio"
	"context"
	_ "embed"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

//go:embed grpcio_client.py
var grpcioClient string

// startClient runs a client with the arguments CA_FILE URL..., where CA_FILE is empty without TLS.
// Its input lines are "ID open METHOD TOKEN", "ID send HEX" and "ID cancel". A put takes one message.
// Its output lines are "ID HEX" for a response, and "ID !REASON" for the end of a call.
func (w *workload) startClient(name, program string, arguments ...string) opener {
	command := exec.Command(program, append(append(arguments, w.caFile()), w.endpoints()...)...)
	input, output := must(command.StdinPipe()), bufio.NewScanner(must(command.StdoutPipe()))
	output.Buffer(nil, 64<<20)
	w.spawn(name, command)
	var open sync.Map
	var ids atomic.Int64
	go func() {
		for output.Scan() {
			id, line, _ := strings.Cut(output.Text(), " ")
			if s, found := open.Load(id); found {
				select {
				case s.(*externalStream).lines <- line:
				case <-s.(*externalStream).ctx.Done():
				}
			}
		}
	}()
	return func(ctx context.Context, method string) (stream, error) {
		s := &externalStream{ctx, fmt.Sprint(ids.Add(1)), input, make(chan string, 16)}
		open.Store(s.id, s)
		_, err := fmt.Fprintln(input, s.id, "open", method, w.token)
		context.AfterFunc(ctx, func() {
			open.Delete(s.id)
			fmt.Fprintln(input, s.id, "cancel")
		})
		return s, err
	}
}

type externalStream struct {
	ctx   context.Context
	id    string
	input io.Writer
	lines chan string
}

func (s *externalStream) SendMsg(message any) error {
	return errorOf(fmt.Fprintf(s.input, "%s send %x\n", s.id, must(proto.Marshal(message.(proto.Message)))))
}

func (s *externalStream) RecvMsg(message any) error {
	select {
	case <-s.ctx.Done():
		return s.ctx.Err()
	case line := <-s.lines:
		if reason, ended := strings.CutPrefix(line, "!"); ended {
			return errors.New(reason)
		}
		return proto.Unmarshal(must(hex.DecodeString(line)), message.(proto.Message))
	}
}

func (open opener) put(ctx context.Context, key string) (uint64, error) {
	var response pb.PutResponse
	s, err := open(ctx, pb.KV_Put_FullMethodName)
	if err == nil {
		err = exchange(s, &pb.PutRequest{Key: []byte(key), Value: []byte(key)}, &response)
	}
	return response.GetHeader().GetMemberId(), err
}

// startHAProxy balances HTTP/2 requests with HAProxy's default retries, and returns its URL.
func (c *cluster) startHAProxy() string {
	const address = "127.0.0.1:2379"
	protocol := "proto h2 check-proto h1"
	if c.tls {
		protocol = fmt.Sprintf("ssl ca-file %q alpn h2 check-alpn http/1.1", c.caFile())
	}
	config := `global
		maxconn 256
	listen members
		mode http
		bind ` + address + ` proto h2
		balance roundrobin
		option httpchk GET /readyz
		timeout connect 5s
		timeout client 10m
		timeout server 10m
	`
	for member := range c.members {
		config += fmt.Sprintf("server m%d %s:2379 check rise 1 downinter 500ms %s\n", member, host(member), protocol)
	}
	check("configure HAProxy", os.WriteFile(c.file("haproxy.cfg"), []byte(config), 0o600))
	c.spawn("haproxy", exec.Command("haproxy", "-db", "-f", c.file("haproxy.cfg")))
	return "http://" + address
}
