// Prints what Go's TLS makes of certificate chains, for GoDifferentialTest.
//
// The argument is a directory with ordinary.crt and ordinary.key. Each input line names a
// subdirectory with ca.crt, chain.crt and chain.key, and a host. Each output line has two
// tab-separated verdicts, "ok" or an error: on the chain as a client's, and as that host's.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Unlike tls.LoadX509KeyPair, this leaves malformed certificates to the verifying side.
func load(prefix string) *tls.Certificate {
	key, _ := pem.Decode(must(os.ReadFile(prefix + ".key")))
	loaded := tls.Certificate{PrivateKey: must(x509.ParsePKCS8PrivateKey(key.Bytes))}
	rest := must(os.ReadFile(prefix + ".crt"))
	for block, rest := pem.Decode(rest); block != nil; block, rest = pem.Decode(rest) {
		loaded.Certificate = append(loaded.Certificate, block.Bytes)
	}
	return &loaded
}

func handshake(listener net.Listener, client, server *tls.Config) string {
	dialled := must(net.Dial("tcp", listener.Addr().String()))
	defer dialled.Close()
	accepted := must(listener.Accept())
	defer accepted.Close()
	accepted.SetDeadline(time.Now().Add(time.Minute))
	dialled.SetDeadline(time.Now().Add(time.Minute))
	serverResult := make(chan error)
	go func() { serverResult <- tls.Server(accepted, server).Handshake() }()
	clientErr := tls.Client(dialled, client).Handshake()
	for _, err := range []error{clientErr, <-serverResult} {
		if err != nil {
			return fmt.Sprintf("%q", err.Error())
		}
	}
	return "ok"
}

func main() {
	ordinary := load(filepath.Join(os.Args[1], "ordinary"))
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		name, host, _ := strings.Cut(lines.Text(), " ")
		directory := filepath.Join(os.Args[1], name)
		chain := load(filepath.Join(directory, "chain"))
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(must(os.ReadFile(filepath.Join(directory, "ca.crt"))))
		present := func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return chain, nil }
		asClient := handshake(listener,
			&tls.Config{InsecureSkipVerify: true, GetClientCertificate: present},
			&tls.Config{
				Certificates: []tls.Certificate{*ordinary},
				ClientAuth:   tls.RequireAndVerifyClientCert,
				ClientCAs:    roots,
			})
		asServer := handshake(listener,
			&tls.Config{RootCAs: roots, ServerName: host},
			&tls.Config{Certificates: []tls.Certificate{*chain}})
		fmt.Printf("%s\t%s\n", asClient, asServer)
	}
}
