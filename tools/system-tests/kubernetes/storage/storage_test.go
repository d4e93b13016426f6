// Package storage runs the storage layer of a Kubernetes API server, and the tests that Kubernetes has for it, on
// the store that the variables of etcdctl name, whose keys it deletes. Lists, and what a watch begins with, are read
// by RangeStream, as by default since Kubernetes 1.37.
package storage

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"k8s.io/apimachinery/pkg/api/apitesting"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/utils/clock"
)

// stored is the storage of pods in an empty store.
type stored struct {
	storage.Interface
	client *kubernetes.Client
	reads  *storagetesting.KVRecorder
}

func pods(t *testing.T) (context.Context, stored) {
	t.Helper()
	config := clientv3.Config{
		Endpoints:   strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ","),
		DialTimeout: 10 * time.Second,
	}
	certificates := transport.TLSInfo{
		TrustedCAFile: os.Getenv("ETCDCTL_CACERT"),
		CertFile:      os.Getenv("ETCDCTL_CERT"),
		KeyFile:       os.Getenv("ETCDCTL_KEY"),
	}
	if certificates.TrustedCAFile != "" {
		encrypted, err := certificates.ClientConfig()
		must(t, err)
		config.TLS = encrypted
	}
	client, err := kubernetes.New(config)
	must(t, err)
	t.Cleanup(func() { _ = client.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	t.Cleanup(cancel)
	_, err = client.KV.Delete(ctx, "\x00", clientv3.WithFromKey())
	must(t, err)

	lists := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	reads := storagetesting.NewKVRecorder(client.KV, lists)
	client.KV, client.Kubernetes = reads, lists
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	must(t, example.AddToScheme(scheme))
	must(t, examplev1.AddToScheme(scheme))
	codec := apitesting.TestCodec(serializer.NewCodecFactory(scheme), examplev1.SchemeGroupVersion)
	compactor := etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	versioner := storage.APIObjectVersioner{}
	store, err := etcd3.New(client, compactor, codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} },
		storagetesting.PodReverseKeyFunc("/pods", true),
		"", "/pods/", schema.GroupResource{Resource: "pods"}, storagetesting.NewPrefixTransformer([]byte("as stored:"), false),
		etcd3.NewDefaultLeaseManagerConfig(), etcd3.NewDefaultDecoder(codec, versioner), versioner)
	must(t, err)
	t.Cleanup(store.Close)
	return ctx, stored{store, client, reads}
}

// compaction does what one round of an API server does, and waits until the storage has seen it.
func (s stored) compaction(ctx context.Context, t *testing.T, resourceVersion string) {
	revision, err := storage.APIObjectVersioner{}.ParseResourceVersion(resourceVersion)
	must(t, err)
	version, _, compacted, err := etcd3.Compact(ctx, s.client.Client, 0, int64(revision))
	if err == nil && compacted != int64(revision) { // The mark had another version, which is known now.
		_, _, _, err = etcd3.Compact(ctx, s.client.Client, version, int64(revision))
	}
	must(t, err)
	for s.CompactRevision() != int64(revision) {
		must(t, ctx.Err())
		time.Sleep(10 * time.Millisecond)
	}
}

func (s stored) otherWrite(ctx context.Context, t *testing.T) int64 {
	answer, err := s.client.Put(ctx, "other", "")
	must(t, err)
	return answer.Header.Revision
}

func (s stored) create(ctx context.Context, t *testing.T, from, to int) {
	for i := from; i < to; i++ {
		pod := &example.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: fmt.Sprintf("p%06d", i)}}
		must(t, s.Create(ctx, "/pods/ns/"+pod.Name, pod, nil, 0))
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestOfKubernetes are its own tests of lists, pages, revisions and watches.
func TestOfKubernetes(t *testing.T) {
	type test = func(ctx context.Context, t *testing.T, store storage.Interface)
	for name, run := range map[string]test{
		"ListPaging":                 storagetesting.RunTestListPaging,
		"ListRecursivePrefix":        storagetesting.RunTestGetListRecursivePrefix,
		"NamespaceScopedList":        storagetesting.RunTestNamespaceScopedList,
		"DeleteWithConflict":         storagetesting.RunTestDeleteWithConflict,
		"GuaranteedUpdateConflict":   storagetesting.RunTestGuaranteedUpdateWithConflict,
		"Watch":                      storagetesting.RunTestWatch,
		"WatchFromNonZero":           storagetesting.RunTestWatchFromNonZero,
		"NamespaceScopedWatch":       storagetesting.RunTestNamespaceScopedWatch,
		"WatchSemantics":             storagetesting.RunWatchSemantics,
		"WatchInitialEventsExtended": storagetesting.RunWatchSemanticInitialEventsExtended,
	} {
		t.Run(name, func(t *testing.T) {
			ctx, store := pods(t)
			run(ctx, t, store)
		})
	}
	t.Run("Get", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestGet(ctx, t, store, store.otherWrite)
	})
	t.Run("List", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestList(ctx, t, store, store.compaction, false,
			store.client.Kubernetes.(*storagetesting.KubernetesRecorder))
	})
	t.Run("ConsistentList", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestConsistentList(ctx, t, store, store.otherWrite, false, true, false)
	})
	t.Run("ListNonRecursive", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestGetListNonRecursive(ctx, t, store.otherWrite, store)
	})
	t.Run("ListInconsistentContinuation", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestListInconsistentContinuation(ctx, t, store, store.compaction)
	})
	t.Run("WatchFromZero", func(t *testing.T) {
		ctx, store := pods(t)
		storagetesting.RunTestWatchFromZero(ctx, t, store, store.compaction)
	})
}

// TestLargeList reads a list in many messages, by pages and at an old revision, and watches from where it ended.
func TestLargeList(t *testing.T) {
	ctx, store := pods(t)
	const count = 2000
	store.create(ctx, t, 0, count)

	first := store.list(ctx, t, storage.ListOptions{})
	if len(first.Items) != count || store.reads.GetStreamReadsAndReset() != 1 {
		t.Errorf("%d pods in one stream, want %d", len(first.Items), count)
	}
	store.create(ctx, t, count, count+1)
	old := store.list(ctx, t, storage.ListOptions{
		ResourceVersion: first.ResourceVersion, ResourceVersionMatch: metav1.ResourceVersionMatchExact})
	if len(old.Items) != count || old.ResourceVersion != first.ResourceVersion {
		t.Errorf("%d pods at revision %s, want %d at %s", len(old.Items), old.ResourceVersion, count, first.ResourceVersion)
	}

	watched, err := store.Watch(ctx, "/pods/", storage.ListOptions{
		ResourceVersion: first.ResourceVersion, Predicate: storage.Everything, Recursive: true})
	must(t, err)
	defer watched.Stop()
	event := <-watched.ResultChan()
	if pod, isPod := event.Object.(*example.Pod); !isPod || event.Type != watch.Added || pod.Name != fmt.Sprintf("p%06d", count) {
		t.Errorf("the watch goes on with %v, want the pod that was created after the list", event)
	}

	page := storage.ListOptions{Predicate: storage.Everything}
	page.Predicate.Limit = 700
	var names []string
	for {
		found := store.list(ctx, t, page)
		for _, pod := range found.Items {
			names = append(names, pod.Name)
		}
		if found.Continue == "" {
			break
		}
		if left := int64(count + 1 - len(names)); *found.RemainingItemCount != left {
			t.Errorf("%d pods are said to remain, want %d", *found.RemainingItemCount, left)
		}
		store.create(ctx, t, count+len(names), count+len(names)+1)
		page.Predicate.Continue = found.Continue
	}
	if len(names) != count+1 || names[count] != fmt.Sprintf("p%06d", count) {
		t.Errorf("%d pods in pages, want the %d of the first page's revision", len(names), count+1)
	}
}

func (s stored) list(ctx context.Context, t *testing.T, options storage.ListOptions) *example.PodList {
	t.Helper()
	options.Recursive = true
	if options.Predicate.Label == nil {
		options.Predicate = storage.Everything
	}
	found := &example.PodList{}
	must(t, s.GetList(ctx, "/pods/", options, found))
	return found
}

// TestCancel ends streams that have been read in part. The connection serves on.
func TestCancel(t *testing.T) {
	ctx, store := pods(t)
	value := strings.Repeat("x", 10<<10)
	for i := range 1000 {
		_, err := store.client.Put(ctx, fmt.Sprintf("k%04d", i), value)
		must(t, err)
	}
	for range 20 {
		cancelled, cancel := context.WithCancel(ctx)
		stream, err := store.client.GetStream(cancelled, "k", clientv3.WithPrefix())
		must(t, err)
		if piece := <-stream; piece.Err() != nil || len(piece.RangeResponse.Kvs) == 0 {
			t.Fatalf("no first piece: %v", piece.Err())
		}
		cancel()
		for range stream { // Ends soon.
		}
	}
	whole, err := store.client.GetStream(ctx, "k", clientv3.WithPrefix())
	must(t, err)
	found, err := clientv3.GetStreamToGetResponse(whole)
	must(t, err)
	if len(found.Kvs) != 1000 || found.Count != 1000 {
		t.Errorf("%d keys and a count of %d, want 1000", len(found.Kvs), found.Count)
	}
}
