// A workload for Assay (docs/own-workloads.md): getset writes a value and returns the old one.
package main

import (
	"encoding/json"
	"math/rand"

	"client/assay"
)

// The value of a key; nil while it is absent.
type state = *int64

func next(random *rand.Rand, index int) (string, any) {
	if random.Intn(2) == 0 {
		return "getset", index
	}
	return "read", nil
}

// Returns the new state, and the result that the store must give.
func step(before state, f string, value json.RawMessage) []assay.Step[state] {
	after := before
	if f == "getset" {
		after = assay.As[state](value)
	}
	return []assay.Step[state]{{State: after, Result: before}}
}

func main() { assay.Workload[state]{Next: next, Step: step}.Serve() }
