package main

import (
	"errors"
	"io"
	"maps"
	"strings"
	"testing"
	"time"
)

var errRefused = errors.New("refused")

// tenSeconds has a call of 1 s in each second. The calls with these numbers fail.
func tenSeconds(failures ...int) outcome {
	p := &probe{name: "get", call: getWith(nil)}
	for second := range int64(10) {
		p.observations = append(p.observations, observation{began: time.Unix(second, 0), ended: time.Unix(second+1, 0)})
	}
	for _, second := range failures {
		p.observations[second].err = errRefused
	}
	return outcome{probes: []*probe{p}, began: time.Unix(0, 0), ended: time.Unix(10, 0)}
}

func TestSilenceLastsUntilTheEnd(t *testing.T) {
	result := tenSeconds(1, 7, 8, 9)
	got, _ := measure(result.probes[0], result)
	want := figures{lostWrites: 0, calls: 10, failed: 4, failedLate: 3, slowest: 1000, silence: 3000, operator: 0}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestTotals(t *testing.T) {
	results, stuck, losing := newReport(io.Discard), tenSeconds(1, 2), tenSeconds(1)
	stuck.probes, stuck.operator = append(stuck.probes, tenSeconds().probes[0], &probe{session: background}), errRefused
	losing.probes[0].lost.Add(7)
	results.add(etcd, fault{family: "disk"}, stuck)
	results.add(etcd, fault{family: "disk"}, losing)
	want := map[string]float64{"cases": 2, "lost writes": 7, "needed an operator": 1, "disk faults: calls": 30,
		"disk faults: failed": 3, "disk faults: silence, s": 4, "disk faults: ended streams": 0, "disk faults: lost sessions": 0}
	if !maps.Equal(results.totals, want) {
		t.Errorf("got %v, want %v", results.totals, want)
	}
}

func TestUnmeasuredFaultKeepsItsLosses(t *testing.T) {
	results, losing := newReport(io.Discard), tenSeconds()
	losing.probes[0].lost.Add(7)
	losing.invalid = errRefused
	results.add(keelson, fault{}, losing)
	results.add(keelson, fault{}, outcome{invalid: errRefused, operator: errRefused})
	if want := (map[string]float64{"lost writes": 7, "needed an operator": 1}); !maps.Equal(results.totals, want) {
		t.Errorf("got %v, want %v", results.totals, want)
	}
}

func TestVerdicts(t *testing.T) {
	good, failing, losing, stuck := tenSeconds(), tenSeconds(1), tenSeconds(), tenSeconds()
	losing.probes[0].lost.Add(1)
	stuck.operator = errRefused
	for name, test := range map[string]struct {
		rounds   []outcome
		worse    bool
		exitCode int
	}{
		"failures in one round":     {[]outcome{good, failing, good}, false, 0},
		"failures in most rounds":   {[]outcome{failing, good, failing}, true, 0},
		"a lost write in one round": {[]outcome{good, good, losing}, true, 1},
		"an operator in one round":  {[]outcome{stuck, good, good}, true, 1},
		"a fault without effect":    {[]outcome{{invalid: errRefused}}, false, 1},
	} {
		results := newReport(io.Discard)
		for _, round := range test.rounds {
			results.add(etcd, fault{}, good)
			results.add(keelson, fault{}, round)
		}
		var table strings.Builder
		if code := results.print(&table); code != test.exitCode || strings.Contains(table.String(), "WORSE") != test.worse {
			t.Errorf("%s: exit code %d\n%s", name, code, &table)
		}
	}
}

func TestElectionsCountOnlyInLinkFaults(t *testing.T) {
	for name, worse := range map[string]bool{"link-burst": true, "wal-long-leader": false} {
		results, elected := newReport(io.Discard), tenSeconds()
		elected.elections = 1
		results.add(etcd, fault{name: name}, tenSeconds())
		results.add(keelson, fault{name: name}, elected)
		var table strings.Builder
		if results.print(&table); strings.Contains(table.String(), "WORSE") != worse {
			t.Errorf("%s:\n%s", name, &table)
		}
	}
}

func TestLateFailuresCountFromTheSecondFault(t *testing.T) {
	result := tenSeconds(1, 7, 8, 9)
	result.headStart = 3 * time.Second
	if got, _ := measure(result.probes[0], result); got[failed] != 4 || got[failedLate] != 1 {
		t.Errorf("got %v", got)
	}
}
