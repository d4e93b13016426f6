package main

import (
	"context"
	"errors"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

type stream interface {
	SendMsg(any) error
	RecvMsg(any) error
}

// An opener starts a plain gRPC call. Unlike with etcd's Go client, the application must reopen it.
type opener func(ctx context.Context, method string) (stream, error)

var errOtherMember = errors.New("the stream did not start on the faulty member")

func openerOf(client *clientv3.Client) opener {
	return func(ctx context.Context, method string) (stream, error) {
		return client.ActiveConnection().NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	}
}

func exchange(s stream, request, response any) error {
	_ = s.SendMsg(request) // RecvMsg reports the cause of a failure.
	return s.RecvMsg(response)
}

// openPlainStreams starts a watch and the renewals of a lease on the victim.
func (w *workload) openPlainStreams(ctx context.Context, name string, open opener) error {
	watcher, holder := w.addProbe(name+" watch", nil), w.addProbe(name+" session", nil)
	var next int64
	go watcher.keepOpen(ctx, open, pb.Watch_Watch_FullMethodName, func(s stream) error {
		create := &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)), StartRevision: next}
		var response pb.WatchResponse
		err := exchange(s, &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}, &response)
		for ; err == nil; err = s.RecvMsg(&response) {
			switch {
			case response.Canceled:
				return errors.New(response.CancelReason)
			case next == 0 && response.Header.MemberId != w.ids[victim]:
				return errOtherMember
			case next == 0 || len(response.Events) > 0:
				watcher.record(time.Now(), 0, nil)
			}
			for _, event := range response.Events {
				next = watcher.follow(next, event.Kv.ModRevision)
			}
		}
		return err
	})
	// One stream at a time, because two could take turns with a round-robin balancer.
	if err := w.awaitSuccess(watcher); err != nil {
		return err
	}
	if err := w.retry(func(attempt context.Context) error {
		lease, err := w.admins[victim].Grant(attempt, w.ttl)
		if err == nil {
			holder.lease, holder.session = lease.ID, ctx
		}
		return err
	}); err != nil {
		return err
	}
	period := time.Duration(w.ttl) * time.Second / 3
	go holder.keepOpen(ctx, open, pb.Lease_LeaseKeepAlive_FullMethodName, func(s stream) error {
		renew := func() { _ = s.SendMsg(&pb.LeaseKeepAliveRequest{ID: int64(holder.lease)}) }
		for renew(); ; time.AfterFunc(period, renew) {
			var response pb.LeaseKeepAliveResponse
			if err := s.RecvMsg(&response); err != nil {
				return err
			}
			if !holder.hasSucceeded() && response.Header.MemberId != w.ids[victim] {
				return errOtherMember
			}
			holder.record(time.Now(), 0, nil)
		}
	})
	return w.awaitSuccess(holder)
}

// keepOpen records the end of a stream as a failure, and opens another one.
func (p *probe) keepOpen(ctx context.Context, open opener, method string, use func(stream) error) {
	for ctx.Err() == nil {
		attempt, cancel := context.WithCancel(ctx)
		s, err := open(attempt, method)
		if err == nil {
			err = use(s)
		}
		cancel()
		if err != errOtherMember && ctx.Err() == nil {
			p.record(time.Now(), 0, err)
			time.Sleep(100 * time.Millisecond)
		}
	}
}

func (p *probe) hasSucceeded() bool {
	return slices.ContainsFunc(p.since(time.Time{}), func(o observation) bool { return o.err == nil })
}

func (w *workload) awaitSuccess(p *probe) error {
	return w.retry(func(context.Context) error {
		if p.hasSucceeded() {
			return nil
		}
		return errOtherMember
	})
}
