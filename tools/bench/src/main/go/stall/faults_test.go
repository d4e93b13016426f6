package main

import (
	"regexp"
	"slices"
	"testing"
)

func TestPairsRunOnlyOnRequest(t *testing.T) {
	for _, test := range []struct {
		pattern              string
		sample               bool
		size, singles, pairs int
	}{
		{"", false, 3, 25, 0},
		{"", true, 5, 3, 0},
		{"kill", false, 5, 2, 0},
		{"^pair-", false, 3, 0, 6},
		{"^pair-", false, 5, 0, 8},
		{"^pair-|", false, 5, 25, 8},
		{"^link-|^pair-port", false, 3, 5, 1},
	} {
		var got []bool
		for _, f := range schedule(1, regexp.MustCompile(test.pattern), test.sample, test.size) {
			got = append(got, f.isPair())
		}
		if want := append(make([]bool, test.singles), slices.Repeat([]bool{true}, test.pairs)...); !slices.Equal(got, want) {
			t.Errorf("%+v: got pairs at %v", test, got)
		}
	}
}

func TestPairsAndSizeDoNotChangeSingleFaults(t *testing.T) {
	all := schedule(7, regexp.MustCompile("^pair-|"), false, 5)
	for i, f := range schedule(7, regexp.MustCompile(""), false, 3) {
		if other := all[i]; f.name != other.name || f.peer != other.peer || f.seed != other.seed {
			t.Errorf("got %+v, want %+v", other, f)
		}
	}
}
