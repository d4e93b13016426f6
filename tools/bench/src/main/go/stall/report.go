package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// Calls that start later than this into a fault, or into the second fault of a pair, are also counted separately.
const grace = 5 * time.Second

const neededOperator = "needed an operator"

type column int

const (
	lostWrites column = iota
	calls
	failed
	failedLate
	slowest
	silence
	endedStreams
	lostSessions
	elections
	operator
	columns
)

var titles = [columns]string{"lost writes", "calls", "failed", "failed after 5 s", "slowest ms", "silence ms", "ended streams", "lost sessions", "elections", "operator"}

// figures lacks the columns that do not apply to a probe.
type figures map[column]float64

type report struct {
	rows     map[string][2][]figures // by title, store and round
	errors   io.Writer
	notes    []string
	exitCode int

	totals map[string]float64
}

func newReport(errors io.Writer) *report {
	return &report{rows: map[string][2][]figures{}, errors: errors, totals: map[string]float64{neededOperator: 0}}
}

func (r *report) add(store int, f fault, result outcome) {
	note := func(fails bool, text string) {
		r.notes = append(r.notes, fmt.Sprintf("%s, %s: %s", storeNames[store], f.name, text))
		if fails {
			r.exitCode = 1
		}
	}
	if result.operator != nil {
		note(store == keelson, fmt.Sprint("needs an operator: ", result.operator))
		r.totals[neededOperator]++
	}
	if result.invalid != nil {
		note(true, fmt.Sprint("not measured: ", result.invalid))
	}
	var all []figures
	for _, p := range result.probes {
		measured, errors := measure(p, result)
		if f.involvesLink() && result.operator == nil { // Other faults call for an election.
			measured[elections] = float64(result.elections)
		}
		all = append(all, measured)
		if measured[lostWrites] > 0 {
			note(store == keelson, fmt.Sprintf("%s lost %.0f writes", p.name, measured[lostWrites]))
		}
		r.totals[titles[lostWrites]] += measured[lostWrites]
		if result.invalid != nil {
			continue // A loss counts even if the fault had no effect, but the other figures do not.
		}
		title := f.name + "\t| " + p.name
		row := r.rows[title]
		row[store] = append(row[store], measured)
		r.rows[title] = row
		for text, starts := range errors {
			fmt.Fprintf(r.errors, "%s, %s, %s: %d from %.1f s to %.1f s: %s\n", storeNames[store], f.name, p.name,
				len(starts), slices.Min(starts).Seconds(), slices.Max(starts).Seconds(), text)
		}
	}
	if result.invalid == nil {
		r.addTotals(f.family+" faults: ", all)
	}
}

func (r *report) writeTotals(file string) {
	var lines []byte
	for title, value := range r.totals {
		lines = fmt.Appendf(lines, "%f %s\n", value, title)
	}
	check("write the totals", os.WriteFile(file, lines, 0o600))
}

// addTotals adds up the rows of one fault, but takes the mean of their silences.
func (r *report) addTotals(family string, rows []figures) {
	var millis, timed float64
	for _, row := range rows {
		for _, c := range []column{calls, failed, endedStreams, lostSessions} {
			r.totals[family+titles[c]] += row[c]
		}
		if value, found := row[silence]; found {
			millis, timed = millis+value, timed+1
		}
	}
	r.totals[family+"silence, s"] += millis / timed / 1000
	r.totals["cases"]++
}

// measure also returns the start times of the failures, by error text.
func measure(p *probe, result outcome) (figures, map[string][]time.Duration) {
	count := map[bool]float64{true: 1}
	f, errors := figures{operator: count[result.operator != nil]}, map[string][]time.Duration{}
	raise := func(c column, d time.Duration) { f[c] = max(f[c], float64(d.Milliseconds())) }
	if p.call == nil {
		f[endedStreams] = 0
	}
	heard := result.began
	for _, o := range p.since(result.began) {
		start := o.began.Sub(result.began)
		if o.err != nil {
			errors[o.err.Error()] = append(errors[o.err.Error()], start)
		} else if o.ended.Before(result.ended) && p.session == nil {
			raise(silence, o.ended.Sub(heard))
			heard = o.ended
		}
		if p.call == nil && o.ended.Before(result.ended) {
			f[endedStreams] = max(f[endedStreams], count[o.err != nil])
		} else if p.call != nil {
			f[calls]++
			f[failed] += count[o.err != nil]
			f[failedLate] += count[o.err != nil && start > result.headStart+grace]
			raise(slowest, o.ended.Sub(o.began))
		}
	}
	if p.session == nil {
		raise(silence, result.ended.Sub(heard))
	}
	switch {
	case result.operator != nil || p.name == bulkPut: // The losses are unknown.
	case p.session != nil:
		f[lostSessions] = count[p.sessionLost]
	default:
		f[lostWrites] = float64(p.lost.Load())
	}
	return f, errors
}

// summarize returns the median of the rounds, or the maximum where a single occurrence matters.
func (c column) summarize(rounds []figures) (value float64, known bool) {
	var values []float64
	for _, round := range rounds {
		if value, found := round[c]; found {
			values = append(values, value)
		}
	}
	slices.Sort(values)
	switch n := len(values); {
	case n == 0:
		return 0, false
	case c == lostWrites || c == endedStreams || c == lostSessions || c == elections || c == operator:
		return values[n-1], true
	default:
		return (values[(n-1)/2] + values[n/2]) / 2, true
	}
}

// limit returns the highest value that counts as no worse than etcd's.
func (c column) limit(reference float64) float64 {
	switch {
	case c == slowest || c == silence:
		return 1.2*reference + 500
	case (c == failed || c == failedLate) && reference > 0:
		return 1.2*reference + 2
	default:
		return reference
	}
}

// print returns the exit code, which does not depend on timing.
func (r *report) print(out io.Writer) int {
	fmt.Fprint(out, "Each cell shows etcd / Keelson.\n\n")
	table := tabwriter.NewWriter(out, 0, 0, 1, ' ', 0)
	fmt.Fprintf(table, "| fault\t| client\t| %s\t| Keelson is\t|\n", strings.Join(titles[:], "\t| "))
	fmt.Fprintln(table, strings.Repeat("| ---\t", int(columns)+3)+"|")
	for _, title := range slices.Sorted(maps.Keys(r.rows)) {
		line, verdict := "| "+title, ""
		for c := range columns {
			reference, hasReference := c.summarize(r.rows[title][etcd])
			value, hasValue := c.summarize(r.rows[title][keelson])
			line += "\t| "
			if hasReference || hasValue {
				line += cell(reference, hasReference) + " / " + cell(value, hasValue)
			}
			if c != calls && hasReference && value > c.limit(reference) {
				line, verdict = line+" !", "WORSE"
			}
		}
		fmt.Fprintf(table, "%s\t| %s\t|\n", line, verdict)
	}
	check("print the table", table.Flush())
	for _, note := range r.notes {
		fmt.Fprintf(out, "\n%s\n", note)
	}
	return r.exitCode
}

func cell(value float64, known bool) string {
	if !known {
		return "-"
	}
	return fmt.Sprint(value)
}
