package main

import (
	"context"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const (
	prefix      = "/app/"
	writePrefix = prefix + "writes/"
)

// A call returns the ID of the member that responded. A putter writes a key with itself as the value.
type (
	call   func(context.Context) (uint64, error)
	putter func(ctx context.Context, key string) (uint64, error)
)

type observation struct {
	began, ended time.Time
	member       uint64
	err          error
}

// A probe is one activity of one client during one fault, and becomes a row of the table.
type probe struct {
	name         string
	call         call // nil for watches and sessions
	lease        clientv3.LeaseID
	session      context.Context // ends when the client gives up the lease
	sessionLost  bool
	lost         atomic.Int64 // acknowledged writes, or events of a watch
	lock         sync.Mutex
	observations []observation
}

func (p *probe) record(began time.Time, member uint64, err error) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.observations = append(p.observations, observation{began, time.Now(), member, err})
}

// since returns the observations that ended after a time, in that order.
func (p *probe) since(start time.Time) []observation {
	p.lock.Lock()
	defer p.lock.Unlock()
	return slices.DeleteFunc(slices.Clone(p.observations), func(o observation) bool { return o.ended.Before(start) })
}

// A workload holds the clients of one cluster, which stay connected from fault to fault.
type workload struct {
	*cluster
	goClients    map[string]*clientv3.Client
	putters      map[string]putter
	openers      map[string]opener // of all other clients
	token        string            // for the clients in other processes; empty without authentication
	ttl          int64             // of the sessions
	probes       []*probe
	keys         atomic.Int64
	acknowledged sync.Map // the name of the probe, by key
}

func newWorkload(c *cluster, clients []string) *workload {
	w := &workload{cluster: c, goClients: map[string]*clientv3.Client{}, putters: map[string]putter{}, openers: map[string]opener{}}
	for _, name := range clients {
		switch name {
		case "go-1":
			w.goClients[name] = c.keep(c.connect(user, c.endpoints()[victim]))
		case "go-3":
			w.goClients[name] = c.keep(c.connect(user, c.endpoints()...))
		case "grpcio":
			w.openers[name] = w.startClient(name, c.python, "-c", grpcioClient)
			w.putters[name] = w.openers[name].put
		case "tonic":
			w.openers[name] = w.startClient(name, c.tonic)
			w.putters[name] = w.openers[name].put
		case "haproxy":
			client := c.keep(c.connect(user, c.startHAProxy()))
			w.openers[name], w.putters[name] = openerOf(client), putWith(client)
		default:
			log.Fatalf("unknown client %q; --help lists the clients", name)
		}
	}
	for name, client := range w.goClients {
		w.putters[name] = putWith(client)
	}
	return w
}

func putWith(client *clientv3.Client) putter {
	return func(ctx context.Context, key string) (uint64, error) {
		response, err := client.Put(ctx, key, key)
		if err != nil {
			return 0, err
		}
		return response.Header.MemberId, nil
	}
}

func getWith(client *clientv3.Client, options ...clientv3.OpOption) call {
	return func(ctx context.Context) (uint64, error) {
		response, err := client.Get(ctx, writePrefix+"1", options...)
		if err != nil {
			return 0, err
		}
		return response.Header.MemberId, nil
	}
}

func (w *workload) addProbe(name string, call call) *probe {
	p := &probe{name: name, call: call}
	w.probes = append(w.probes, p)
	return p
}

// prepare creates the probes for a fault. Their watches and sessions last as long as the context.
func (w *workload) prepare(ctx context.Context, f fault) error {
	w.probes, w.ttl = nil, sessionTTL
	if f.isLink() && !f.restarts {
		w.ttl = sessionTTL / 2 // A burst delays renewals for only a few seconds at a time.
	}
	for _, name := range slices.Sorted(maps.Keys(w.putters)) {
		client := w.goClients[name]
		if client == nil && f.restarts && len(w.goClients) > 0 {
			continue // A restart can invalidate tokens, and not all of these clients log in again.
		}
		w.addProbe(name+" put", func(ctx context.Context) (uint64, error) {
			key := fmt.Sprint(writePrefix, w.keys.Add(1))
			member, err := w.putters[name](ctx, key)
			if err == nil {
				w.acknowledged.Store(key, name+" put")
			}
			return member, err
		})
		if client != nil {
			w.addProbe(name+" get", getWith(client))
			w.addProbe(name+" serializable get", getWith(client, clientv3.WithSerializable()))
			if err := w.openStreams(ctx, name, client); err != nil {
				return fmt.Errorf("failed to open the streams of %s: %w", name, err)
			}
		}
	}
	err := w.logIn()
	for _, name := range slices.Sorted(maps.Keys(w.openers)) {
		if err == nil && !f.restarts {
			err = w.openPlainStreams(ctx, name, w.openers[name])
		}
	}
	return err
}

// logIn replaces the tokens that an earlier restart has invalidated, before calls run concurrently.
func (w *workload) logIn() error {
	return w.retry(func(ctx context.Context) error {
		if !w.passwords {
			return nil
		}
		response, err := w.admins[victim].Authenticate(ctx, user, user)
		if err != nil {
			return fmt.Errorf("failed to log in: %w", err)
		}
		w.token = response.Token
		for _, p := range w.probes {
			for member := uint64(0); p.call != nil && member != w.ids[victim]; time.Sleep(poll) {
				if member, err = p.call(ctx); err != nil {
					return fmt.Errorf("%s does not reach m%d: %w", p.name, victim, err)
				}
			}
		}
		return nil
	})
}

// openStreams starts two watches and a session on the victim. They may move to the client's other endpoints.
func (w *workload) openStreams(ctx context.Context, name string, client *clientv3.Client) (err error) {
	if endpoints := client.Endpoints(); len(endpoints) > 1 {
		if client, err = w.connect(user, endpoints[victim]); err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { client.Close() })
		defer client.SetEndpoints(endpoints...)
	}
	plain, strict := w.addProbe(name+" watch", nil), w.addProbe(name+" require-leader watch", nil)
	go plain.watch(ctx, client)
	go strict.watch(clientv3.WithRequireLeader(ctx), client)
	holder := w.addProbe(name+" session", nil)
	return w.retry(func(attempt context.Context) error {
		if len(plain.since(time.Time{})) == 0 || len(strict.since(time.Time{})) == 0 {
			return fmt.Errorf("a watch was not created")
		}
		lease, err := client.Grant(attempt, w.ttl)
		if err != nil {
			return err
		}
		// The first renewal proves that the stream is open before the endpoints change.
		renewals, err := client.KeepAlive(attempt, lease.ID)
		if err != nil {
			return err
		}
		if <-renewals == nil {
			return fmt.Errorf("a lease was not renewed")
		}
		session, err := concurrency.NewSession(client, concurrency.WithLease(lease.ID), concurrency.WithContext(ctx))
		if err == nil {
			holder.lease, holder.session = lease.ID, session.Ctx()
		}
		return err
	})
}

// follow returns the revision after an event's. A watch covers all keys, so a gap is a lost event.
func (p *probe) follow(expected, revision int64) int64 {
	if expected > 0 {
		p.lost.Add(max(0, revision-expected))
	}
	return revision + 1
}

// watch resumes after errors.
func (p *probe) watch(ctx context.Context, client *clientv3.Client) {
	for next := int64(0); ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		// A new watcher has its own stream, and therefore a current token.
		watcher := clientv3.NewWatcher(client)
		for response := range watcher.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(next), clientv3.WithCreatedNotify()) {
			for _, event := range response.Events {
				next = p.follow(next, event.Kv.ModRevision)
			}
			if next == 0 || len(response.Events) > 0 || response.Err() != nil {
				p.record(time.Now(), 0, response.Err())
			}
		}
		watcher.Close()
	}
}

func (p *probe) callOnce() { p.callWithin(deadline) }

func (p *probe) callWithin(timeout time.Duration) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(background, timeout)
	defer cancel()
	member, err := p.call(ctx)
	p.record(began, member, err)
}

// startCalls uses random intervals, which keep the probes of a client from
// falling into step with its round-robin balancer. The returned function waits for the last call.
func (w *workload) startCalls(f fault) (stop func()) {
	var stopped atomic.Bool
	var calls sync.WaitGroup
	for i, p := range w.probes {
		random := rand.New(rand.NewPCG(f.seed, uint64(i)))
		calls.Go(func() {
			for ; p.call != nil && !stopped.Load(); time.Sleep(around(w.interval, random)) {
				if f.restarts && (!f.isPair() || f.involvesLink()) {
					// Each waiting call would log in again, and the password checks could saturate the machine.
					// In other pairs, however, one call to a hung WAL would silence the whole row.
					p.callOnce()
				} else {
					calls.Go(p.callOnce)
				}
			}
		})
	}
	return func() {
		stopped.Store(true)
		calls.Wait()
	}
}

// awaitService waits until each probe has succeeded several times in a row. Before a fault,
// calls must also reach the victim, because the fault could not affect them otherwise.
func (w *workload) awaitService(byVictim bool) error {
	successes := 2 * w.size
	start := time.Now()
	for _, p := range w.probes {
		err := w.retry(func(context.Context) error {
			streak, reached := 0, !byVictim || p.call == nil
			var last error
			for _, o := range p.since(start) {
				if o.err != nil {
					streak, last = 0, o.err
				} else if o.began.After(start) {
					streak, reached = streak+1, reached || o.member == w.ids[victim]
				}
			}
			if p.session != nil || streak >= successes && reached {
				return nil
			}
			return fmt.Errorf("%s is not served (last error: %v)", p.name, last)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// countLosses looks on every member for all writes that this cluster has acknowledged, and checks the sessions.
func (w *workload) countLosses() error {
	for member, admin := range w.admins {
		var response *clientv3.GetResponse
		if err := w.retry(func(ctx context.Context) (err error) {
			response, err = admin.Get(ctx, writePrefix, clientv3.WithPrefix())
			return err
		}); err != nil {
			return fmt.Errorf("failed to list the keys of m%d: %w", member, err)
		}
		stored := map[any]string{}
		for _, kv := range response.Kvs {
			stored[string(kv.Key)] = string(kv.Value)
		}
		for key, writer := range w.acknowledged.Range {
			if stored[key] != key {
				// The first probe stands in for a writer that does not take part in this fault.
				w.probes[max(0, slices.IndexFunc(w.probes, func(p *probe) bool { return p.name == writer }))].lost.Add(1)
				w.acknowledged.Delete(key)
			}
		}
	}
	return w.retry(func(ctx context.Context) error {
		for _, p := range w.probes {
			if p.session != nil {
				lease, err := w.admins[victim].TimeToLive(ctx, p.lease)
				if err != nil {
					return fmt.Errorf("failed to read a lease: %w", err)
				}
				p.sessionLost = lease.TTL < 0 || p.session.Err() != nil
			}
		}
		return nil
	})
}
