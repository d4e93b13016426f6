// Claims a job, and watches until the worker's lease expires.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	client := must(clientv3.New(clientv3.Config{Endpoints: os.Args[1:]}))
	defer client.Close()
	// Without a deadline, calls wait forever for a cluster that is down.
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	must(client.Put(ctx, "/job/state", "waiting"))
	job := must(client.Get(ctx, "/job/state")).Kvs[0]
	fmt.Println("the job is", string(job.Value))

	for _, worker := range []string{"worker-1", "worker-2"} {
		claim := must(client.Txn(ctx).
			If(clientv3.Compare(clientv3.Value("/job/state"), "=", "waiting")).
			Then(clientv3.OpPut("/job/state", worker)).
			Commit())
		fmt.Println(worker, "claimed it:", claim.Succeeded)
	}

	lease := must(client.Grant(ctx, 5))
	must(client.Put(ctx, "/job/alive", "worker-1", clientv3.WithLease(lease.ID)))

	watch := client.Watch(ctx, "/job/", clientv3.WithPrefix(), clientv3.WithRev(job.ModRevision+1))
	for response := range watch {
		for _, event := range must(response.Events, response.Err()) {
			fmt.Println(event.Type, string(event.Kv.Key))
			if event.Type == clientv3.EventTypeDelete {
				return
			}
		}
	}
	log.Fatal("the watch was closed: ", ctx.Err())
}

func must[T any](result T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return result
}
