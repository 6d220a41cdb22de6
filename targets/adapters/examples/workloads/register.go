// A register with compare-and-set, as a workload program.
package main

import (
	"encoding/json"
	"math/rand"

	"client/assay"
)

func next(random *rand.Rand, _ int) (string, any) {
	which, old, value := random.Intn(3), random.Intn(5), random.Intn(5)
	return []string{"read", "write", "cas"}[which], []any{nil, value, []int{old, value}}[which]
}

func step(state any, f string, value json.RawMessage) []assay.Step[any] {
	switch f {
	case "read":
		return []assay.Step[any]{{State: state, Result: state}}
	case "write":
		return []assay.Step[any]{{State: value, AnyResult: true}}
	}
	if pair := assay.As[[2]any](value); pair[0] == state {
		return []assay.Step[any]{{State: pair[1], AnyResult: true}}
	}
	return nil
}

func main() {
	assay.Workload[any]{Observers: []string{"read"}, Next: next, Step: step}.Serve()
}
