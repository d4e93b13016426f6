// Package k3s runs kine, the part of k3s that reads its --datastore flags and keeps the cluster's bootstrap
// data, on the store that the variables of etcdctl name. All else of k3s reaches the store as an API server.
package k3s

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/k3s-io/kine/pkg/client"
	"github.com/k3s-io/kine/pkg/endpoint"
	"github.com/k3s-io/kine/pkg/tls"
)

// server connects as one server of k3s does.
func server(ctx context.Context, t *testing.T) client.Client {
	t.Helper()
	config, err := endpoint.Listen(ctx, endpoint.Config{
		Endpoint: os.Getenv("ETCDCTL_ENDPOINTS"),
		BackendTLSConfig: tls.Config{
			CAFile:   os.Getenv("ETCDCTL_CACERT"),
			CertFile: os.Getenv("ETCDCTL_CERT"),
			KeyFile:  os.Getenv("ETCDCTL_KEY"),
		},
	})
	must(t, err)
	if len(config.Endpoints) != 3 || !config.LeaderElect {
		t.Fatalf("%+v is not a store of three members that servers share", config)
	}
	store, err := client.New(config)
	must(t, err)
	t.Cleanup(func() { _ = store.Close() })
	return store
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func only(ctx context.Context, t *testing.T, store client.Client) client.Value {
	t.Helper()
	found, err := store.List(ctx, "/bootstrap", 0)
	must(t, err)
	if len(found) != 1 {
		t.Fatalf("%d bootstrap keys, want one", len(found))
	}
	return found[0]
}

// TestBootstrap starts servers at once, of which one may write the bootstrap data, and then changes their token.
func TestBootstrap(t *testing.T) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	const key, rotated = "/bootstrap/first-token", "/bootstrap/second-token"
	servers := []client.Client{server(ctx, t), server(ctx, t), server(ctx, t)}

	// An empty value is the lock.
	locks := make(chan error, len(servers))
	for _, each := range servers {
		go func() { locks <- each.Create(ctx, key, nil) }()
	}
	answers := map[string]int{}
	for range servers {
		answers[fmt.Sprint(<-locks)]++
	}
	if answers["<nil>"] != 1 || answers["key exists"] != 2 {
		t.Fatalf("the servers were told %v, want one to hold the lock", answers)
	}

	lock := only(ctx, t, servers[0])
	must(t, servers[0].Update(ctx, key, lock.Modified, []byte("certificates")))
	if servers[1].Update(ctx, key, lock.Modified, []byte("others")) == nil {
		t.Error("a server that has missed the data overwrote it")
	}
	data := only(ctx, t, servers[2])
	if string(data.Data) != "certificates" {
		t.Errorf("a joining server reads %q", data.Data)
	}

	must(t, servers[1].Create(ctx, rotated, data.Data))
	must(t, servers[1].Delete(ctx, key, data.Modified))
	if now := only(ctx, t, servers[0]); string(now.Key) != rotated {
		t.Errorf("the data is under %s after the token was changed", now.Key)
	}
}
