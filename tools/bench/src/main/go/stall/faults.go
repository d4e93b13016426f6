package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	shortStall = 2 * time.Second

	// The first fault of a pair starts this much earlier. Keelson takes about 4 s to react to low disk space.
	headStart = 6 * time.Second
)

// An injection causes a fault, removes its cause, and reports whether it had an effect.
type injection func(*cluster, fault) bool

// A cause starts a fault, which lasts until remove is called.
type cause func(*cluster, fault) (hadEffect func() bool, remove func())

type fault struct {
	name, family string
	inject       injection
	onLeader     bool
	restarts     bool
	peer         int // another member, which leads unless the victim does
	seed         uint64
}

func (f fault) isPair() bool { return f.family == "pair" }

func (f fault) isLink() bool { return f.family == "link" }

// involvesLink includes the pair of link faults.
func (f fault) involvesLink() bool { return strings.Contains(f.name, "link") }

func (f fault) leader() int {
	if f.onLeader {
		return victim
	}
	return f.peer
}

func singleFaults() (faults []fault) {
	add := func(family, name string, inject injection) {
		for _, role := range []string{"follower", "leader"} {
			faults = append(faults, fault{name: name + "-" + role, family: family, inject: inject,
				onLeader: role == "leader", restarts: name == "kill"})
		}
	}
	for _, scope := range []string{"wal", "disk"} {
		hang := stall(scope, victim)
		add("disk", scope+"-short", func(c *cluster, f fault) bool { return c.sustain(hang, f, shortStall) })
		add("disk", scope+"-long", long(hang))
		add("disk", scope+"-repeated", func(c *cluster, f fault) bool {
			random := rand.New(rand.NewPCG(f.seed, 0))
			effect := c.sustain(hang, f, shortStall)
			for range 2 {
				time.Sleep(around(2*time.Second, random))
				effect = effect && c.sustain(hang, f, shortStall)
			}
			return effect
		})
	}
	add("network", "partition-full", long(partition("ip saddr VICTIM", "ip daddr VICTIM")))
	add("network", "partition-partial", long(cut("VICTIM", "PEER")))
	add("network", "partition-inbound", long(partition("ip daddr VICTIM")))
	add("network", "partition-outbound", long(partition("ip saddr VICTIM")))
	add("process", "pause", pause)
	add("process", "kill", func(c *cluster, _ fault) bool { return c.restart(victim, syscall.SIGKILL, 2*time.Second) })
	return append(faults, fault{name: "rolling-restart", family: "process", inject: rollingRestart, restarts: true})
}

// pairFaults have fixed roles: m2 leads, unless the victim does.
func pairFaults(size int) (faults []fault) {
	const follower, leader = 1, 2
	add := func(name string, first, second cause) {
		faults = append(faults, fault{name: "pair-" + name, family: "pair", inject: pair(first, second), peer: leader,
			onLeader: strings.HasSuffix(name, "wal-leader"), restarts: strings.Contains(name, "kill") || strings.Contains(name, "port")})
	}
	wal := stall("wal", victim)
	add("space-then-wal", lowSpace(follower), wal)
	add("wal-then-space", wal, lowSpace(follower))
	add("cut-then-wal-leader", cut(host(1), host(2)), wal)
	add("space-then-kill", lowSpace(victim), kill(follower))
	add("wal-then-all-wals", wal, stall("wal", []int{1, 2, 3, 4}[:size-1]...))
	add("port-then-link-burst", blockPort, narrowBurst)
	if size == 5 {
		add("wal-then-cut-leader", wal, cut(host(leader), fmt.Sprintf("{ %s, %s }", host(3), host(4))))
		add("wal-then-kill-leader", wal, kill(leader))
	}
	return faults
}

// schedule derives the order and the parameters of the faults from the seed. Selecting fewer faults
// does not change their parameters. Link faults and pairs come last, and only if the selection mentions them.
func schedule(seed uint64, selection *regexp.Regexp, sample bool, size int) []fault {
	if selection.String() == "self-test" {
		return []fault{{name: "self-test", inject: deleteWrites, peer: 1}}
	}
	random := rand.New(rand.NewPCG(seed, 0))
	faults := singleFaults()
	for i := range faults {
		faults[i].peer, faults[i].seed = 1+random.IntN(2), random.Uint64()
	}
	random.Shuffle(len(faults), func(i, j int) { faults[i], faults[j] = faults[j], faults[i] })
	if strings.Contains(selection.String(), "link") {
		for _, f := range linkFaults() {
			f.seed = seed
			faults = append(faults, f)
		}
	}
	if strings.Contains(selection.String(), "pair") {
		pairs := pairFaults(size)
		for _, i := range random.Perm(len(pairs)) {
			pairs[i].seed = random.Uint64()
			faults = append(faults, pairs[i])
		}
	}
	var selected []fault
	for _, f := range faults {
		repeatsFamily := slices.ContainsFunc(selected, func(other fault) bool { return other.family == f.family })
		if selection.MatchString(f.name) && !(sample && repeatsFamily) {
			selected = append(selected, f)
		}
	}
	return selected
}

func around(mean time.Duration, random *rand.Rand) time.Duration {
	return mean/2 + time.Duration(random.Int64N(int64(mean)))
}

// hold waits for the duration of a fault, and longer if the fault has had no effect yet.
func (c *cluster) hold(duration time.Duration, hadEffect func() bool) bool {
	time.Sleep(duration)
	return c.retry(func(context.Context) error {
		if hadEffect() {
			return nil
		}
		return errors.New("no effect")
	}) == nil
}

func (c *cluster) sustain(start cause, f fault, duration time.Duration) bool {
	hadEffect, remove := start(c, f)
	defer remove()
	return c.hold(duration, hadEffect)
}

func long(start cause) injection {
	return func(c *cluster, f fault) bool { return c.sustain(start, f, c.long) }
}

// pair adds the second fault after the first has had its effect. It checks the leader again,
// because an election during the head start would change the roles.
func pair(first, second cause) injection {
	return func(c *cluster, f fault) bool {
		hadEffect, remove := first(c, f)
		defer remove()
		return c.hold(headStart, hadEffect) && c.moveLeader(f.leader()) == nil && c.sustain(second, f, c.long)
	}
}

// stall needs an effect on only one of the members, because a stalled leader may send the others nothing to write.
func stall(scope string, members ...int) cause {
	return func(c *cluster, _ fault) (func() bool, func()) {
		takeMarkers := func() (found bool) {
			for _, member := range members {
				write, sync := os.Remove(c.control(member)+".delayed-write"), os.Remove(c.control(member)+".delayed-sync")
				found = found || write == nil || sync == nil
			}
			return found
		}
		takeMarkers()
		for _, member := range members {
			check("start the stall", os.WriteFile(c.control(member), []byte(map[string]string{"wal": "1h wal", "disk": "1h"}[scope]), 0o600))
		}
		return takeMarkers, func() {
			for _, member := range members {
				check("end the stall", os.Remove(c.control(member)))
			}
		}
	}
}

// lowSpace checks its effect with its own statfs call, because etcd makes none.
func lowSpace(member int) cause {
	return func(c *cluster, _ fault) (func() bool, func()) {
		marker := c.control(member) + lowSuffix
		check("lower the free space", os.WriteFile(marker, nil, 0o600))
		isLow := func() bool {
			var space syscall.Statfs_t
			return syscall.Statfs(c.dataDirectory(member), &space) == nil && space.Bavail*uint64(space.Bsize) == lowFreeBytes
		}
		return isLow, func() { check("restore the free space", os.Remove(marker)) }
	}
}

// partition silently drops the packets between peers that match any of these nftables expressions.
func partition(matches ...string) cause {
	return func(_ *cluster, f fault) (func() bool, func()) {
		rules := ""
		for _, match := range matches {
			rules += fmt.Sprintf("add rule faults peers %s counter drop;", match)
		}
		shell(`nft "$1"`, strings.NewReplacer("VICTIM", host(victim), "PEER", host(f.peer)).Replace(rules))
		return countedPackets, func() { shell("nft flush chain faults peers") }
	}
}

func countedPackets() bool {
	return regexp.MustCompile(`packets [1-9]`).MatchString(shell("nft list chain faults peers"))
}

// cut drops the packets between two addresses, or sets of addresses, in both directions.
func cut(a, b string) cause {
	return partition("ip saddr "+a+" ip daddr "+b, "ip saddr "+b+" ip daddr "+a)
}

// kill keeps a member down until the fault is removed.
func kill(member int) cause {
	return func(c *cluster, _ fault) (func() bool, func()) {
		p := c.members[member]
		c.members[member] = nil // This exit is expected.
		p.signal(syscall.SIGKILL)
		<-p.done
		return func() bool { return c.staysSilent(member, 200*time.Millisecond) }, func() { c.start(member) }
	}
}

// staysSilent waits for this duration, unless the member serves a local read.
func (c *cluster) staysSilent(member int, duration time.Duration) bool {
	ctx, cancel := context.WithTimeout(background, duration)
	defer cancel()
	if errorOf(c.admins[member].Get(ctx, prefix, clientv3.WithSerializable())) == nil {
		return false
	}
	<-ctx.Done()
	return true
}

func pause(c *cluster, _ fault) bool {
	c.members[victim].signal(syscall.SIGSTOP)
	defer c.members[victim].signal(syscall.SIGCONT)
	return c.hold(c.long/2, func() bool { return c.staysSilent(victim, c.long/2) })
}

// restart kills a member that is still running after 30 s, as Kubernetes does.
func (c *cluster) restart(member int, signal syscall.Signal, downtime time.Duration) bool {
	p := c.members[member]
	if !p.running() {
		return false
	}
	p.signal(signal)
	defer time.AfterFunc(30*time.Second, func() { p.signal(syscall.SIGKILL) }).Stop()
	<-p.done
	defer c.start(member)
	return c.staysSilent(member, downtime)
}

func rollingRestart(c *cluster, f fault) bool {
	for _, member := range rand.New(rand.NewPCG(f.seed, 0)).Perm(len(c.members)) {
		if !c.restart(member, syscall.SIGTERM, 200*time.Millisecond) {
			return false
		}
		if c.awaitMembers() != nil {
			break // The recovery check reports this.
		}
	}
	return true
}

// deleteWrites removes acknowledged writes, which the comparison must report as lost.
func deleteWrites(c *cluster, _ fault) bool {
	return c.retry(func(ctx context.Context) error {
		return errorOf(c.admins[victim].Delete(ctx, writePrefix, clientv3.WithPrefix()))
	}) == nil
}
