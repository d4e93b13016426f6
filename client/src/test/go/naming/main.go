// Command naming registers an address and calls a service with etcd's naming packages.
//
//	naming STORE SERVICE_TO_REGISTER ADDRESS SERVICE_TO_CALL
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	store, own, address, other := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{store}})
	check(err)

	manager, err := endpoints.NewManager(client, own)
	check(err)
	endpoint := endpoints.Endpoint{Addr: address, Metadata: map[string]int{"weight": 1}}
	check(manager.AddEndpoint(ctx, own+"/go", endpoint))

	builder, err := resolver.NewBuilder(client)
	check(err)
	channel, err := grpc.NewClient("etcd:///"+other, grpc.WithResolvers(builder),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	check(err)
	var name wrapperspb.StringValue
	check(channel.Invoke(ctx, "/test.Who/Name", &emptypb.Empty{}, &name, grpc.WaitForReady(true)))
	fmt.Println("called", name.Value)
}
