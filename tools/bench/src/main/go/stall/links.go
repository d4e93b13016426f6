package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"
)

const (
	victimName = "m0.faults.test" // in the victim's peer URL during link faults
	bulkPut    = "bulk put"
)

var (
	narrowBurst = narrow(20, 100_000, 60, 3)

	// moves counts the changes of the address of victimName. The network outlives the clusters.
	moves atomic.Int32
)

// linkFaults have fixed roles: m2 leads, so the streams and sessions are at a follower.
func linkFaults() (faults []fault) {
	add := func(name string, inject injection, restarts bool) {
		faults = append(faults, fault{name: "link-" + name, family: "link", inject: inject, peer: 2, restarts: restarts})
	}
	add("burst", long(narrowBurst), false)
	add("large-puts", long(narrow(10, 1_400_000, 1, 5)), false)
	add("delay", long(delayPeers(75*time.Millisecond)), false)
	add("blocked-port", long(blockPort), true)
	add("new-address", changeAddress, true)
	return faults
}

// narrow limits what the leader sends, until each writer has made its puts there.
func narrow(mbit, size, writers, puts int) cause {
	throttled := regexp.MustCompile(`overlimits [1-9]`)
	return func(c *cluster, f fault) (func() bool, func()) {
		tc := func(command string) string { return shell(fmt.Sprintf("tc -n m%d -s qdisc %s", f.leader(), command)) }
		tc(fmt.Sprintf("add dev eth0 root tbf rate %dmbit burst 32kb latency 100ms", mbit))
		c.bulk = &probe{name: bulkPut, call: func(ctx context.Context) (uint64, error) {
			value := make([]byte, size)
			must(rand.Read(value))
			// The watches expect an event for each revision, but must not carry the large values.
			return 0, errorOf(c.admins[f.leader()].Txn(ctx).Then(
				clientv3.OpPut("/bulk", string(value)), clientv3.OpPut(prefix+"bulk", "")).Commit())
		}}
		var load sync.WaitGroup
		for range writers {
			load.Go(func() {
				for range puts {
					c.bulk.callWithin(3 * deadline)
				}
			})
		}
		return func() bool {
			load.Wait()
			return throttled.MatchString(tc("show dev eth0"))
		}, func() { load.Wait(); tc("del dev eth0 root") }
	}
}

// delayPeers routes the packets between peers through a TUN device, because not all kernels have netem.
func delayPeers(oneWay time.Duration) cause {
	return func(c *cluster, _ fault) (func() bool, func()) {
		descriptor, request := must(unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)), must(unix.NewIfreq("delay"))
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		check("create a TUN device", unix.IoctlIfreq(descriptor, unix.TUNSETIFF, request))
		device, queue := os.NewFile(uintptr(descriptor), "delay"), make(chan func(), 10_000)
		go func() {
			defer close(queue)
			for {
				packet := make([]byte, 1500)
				length, err := device.Read(packet)
				if err != nil {
					return
				}
				due := time.Now().Add(oneWay)
				queue <- func() {
					time.Sleep(time.Until(due))
					_, _ = device.Write(packet[:length]) // Fails only after the fault.
				}
			}
		}()
		go func() {
			for forward := range queue {
				forward()
			}
		}()
		shell(`for name in all delay; do echo 0 >/proc/sys/net/ipv4/conf/$name/rp_filter; done
			ip link set delay up
			ip route add default dev delay table 1
			for n in $(seq 0 "$1"); do ip rule add iif m$n table 1; done
			nft add rule faults peers iifname delay counter`, fmt.Sprint(c.size-1))
		return countedPackets, func() {
			shell("ip rule flush table 1; nft flush chain faults peers")
			time.Sleep(2 * oneWay) // The queue drains.
			device.Close()
		}
	}
}

// blockPort restarts the victim, so that no connection from before the block remains.
func blockPort(c *cluster, f fault) (func() bool, func()) {
	_, start := kill(victim)(c, f)
	defer start()
	return partition("oifname m0 tcp dport 2380")(c, f)
}

func peerAddress(moves int32) net.IP { return net.IP{10, 0, victim, byte(3 + moves%2)} }

// changeAddress restarts the victim with another address for its name. Its client address stays the same.
func changeAddress(c *cluster, f fault) bool {
	_, start := kill(victim)(c, f)
	time.Sleep(time.Second) // The peers look up the old address again.
	old := peerAddress(moves.Load()).String()
	shell(`ip -n m0 address del "$1/24" dev eth0; ip -n m0 address add "$2/24" dev eth0`, old, peerAddress(moves.Add(1)).String())
	start()
	accepts := func(host string) bool {
		connection, err := net.DialTimeout("tcp", host+":2380", 200*time.Millisecond)
		return err == nil && connection.Close() == nil
	}
	return c.hold(0, func() bool { return accepts(victimName) && !accepts(old) })
}

// serveName replaces the name server of this mount namespace. It knows only victimName, with a TTL of 1 s.
var serveName = sync.OnceFunc(func() {
	shell(`ip -n m0 address add "$1/24" dev eth0
		echo nameserver 10.0.0.1 >/run/faults.conf
		target=$(readlink -m /etc/resolv.conf)
		case $target in /run/*) install -D /dev/null "$target"; esac
		mount --bind /run/faults.conf "$target"`, peerAddress(0).String())
	server := must(net.ListenPacket("udp", "10.0.0.1:53"))
	go func() {
		for buffer := make([]byte, 1500); ; {
			length, client, err := server.ReadFrom(buffer)
			check("read a DNS query", err)
			name, rest, _ := strings.Cut(string(buffer[12:length]), "\x00")
			response := fmt.Appendf(nil, "%s\x85\x80\x00\x01\x00\x00\x00\x00\x00\x00%s\x00%s", buffer[:2], name, rest[:4])
			if name != "\x02m0\x06faults\x04test" {
				response[3] |= 3 // NXDOMAIN
			} else if rest[:2] == "\x00\x01" { // type A
				response[7] = 1
				response = append(append(response, 0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 1, 0, 4), peerAddress(moves.Load())...)
			}
			_, _ = server.WriteTo(response, client) // The client repeats its query.
		}
	}()
})
