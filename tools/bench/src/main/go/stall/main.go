// Command stall injects faults into members, and records what their clients see.
// docs/internals/benchmarking.md describes the subcommands.
package main

import (
	"log"
	"os"
)

func main() {
	log.SetFlags(0)
	log.SetPrefix("stall: ")
	switch {
	case len(os.Args) > 4 && os.Args[1] == "disk":
		os.Exit(disk(os.Args[2], os.Args[3], os.Args[4:]))
	case len(os.Args) > 2 && os.Args[1] == "clients":
		clients(os.Args[2:])
	case len(os.Args) > 1 && os.Args[1] == "compare":
		os.Exit(compare(os.Args[2:]))
	case len(os.Args) > 1 && os.Args[1] == "reads":
		reads(os.Args[2:])
	default:
		log.Fatal("usage: stall disk CONTROL DIRECTORY COMMAND... | stall clients FLAG... | stall compare FLAG... | stall reads COMMAND...")
	}
}

func check(operation string, err error) {
	if err != nil {
		log.Fatalf("failed to %s: %v", operation, err)
	}
}

func must[T any](value T, err error) T {
	check("prepare", err)
	return value
}
