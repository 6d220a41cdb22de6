package assay

import (
	"bufio"
	"encoding/json"
	"io"
	"math"
	"math/rand"
	"os"
)

// Workload is a workload program (docs/own-workloads.md). It needs Next, and Step, Check or both.
// State, the state of one key, must survive encoding as JSON.
type Workload[State any] struct {
	Initial State
	// Observers speeds up `assay check` of a history that Assay did not record.
	Observers []string
	// Next draws the name and value of an operation. index counts those of a key, from 1.
	Next func(random *rand.Rand, index int) (string, any)
	// Step returns every outcome that an operation may have; none if it cannot succeed.
	Step func(state State, f string, value json.RawMessage) []Step[State]
	// Check gets the operations of one key in order of invocation, and returns nil if they are right.
	Check func(history []Op) *Violation
}

// Step is one outcome of an operation.
type Step[State any] struct {
	State     State
	Result    any
	AnyResult bool // whatever the store returned
}

// Op is an operation in a history. a.End < b.Start if a completed before b was invoked.
type Op struct {
	ID, Process   int64
	F             string
	Type          string // "ok", "fail", or "info" if the outcome is unknown
	Value, Result json.RawMessage
	Start, End    int64 // End is math.MaxInt64 for an unknown outcome
	Final         bool  // it belongs to the reads after the last fault
}

// Violation is a sentence, and the operations that show it.
type Violation struct {
	Text    string
	Witness []Op
}

// As decodes a value or a result, and ends the program if it has another type.
func As[T any](text json.RawMessage) T {
	var value T
	check(json.Unmarshal(text, &value))
	return value
}

type question[State any] struct {
	Ask, F       string
	Seed         int64
	First, Count int
	State        State
	Value        json.RawMessage
	History      []Op
}

// Serve answers requests until the input ends. From here on, os.Stdout goes to standard error.
func (w Workload[State]) Serve() {
	input, output := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr
	answers := map[string]func(question[State]) Members{
		"describe": w.describe, "draw": w.draw, "step": w.step, "check": w.check}
	for {
		var asked question[State]
		err := input.Decode(&asked)
		if err == io.EOF {
			return
		}
		check(err)
		check(output.Encode(answers[asked.Ask](asked)))
	}
}

func (w Workload[State]) describe(question[State]) Members {
	return Members{"initial": w.Initial, "observers": w.Observers, "step": w.Step != nil, "check": w.Check != nil}
}

func (w Workload[State]) draw(asked question[State]) Members {
	random, operations := rand.New(rand.NewSource(asked.Seed)), make([][2]any, asked.Count)
	for i := range operations {
		operations[i][0], operations[i][1] = w.Next(random, asked.First+i)
	}
	return Members{"operations": operations}
}

func (w Workload[State]) step(asked question[State]) Members {
	outcomes := []Members{}
	for _, step := range w.Step(asked.State, asked.F, asked.Value) {
		outcome := Members{"state": step.State}
		if !step.AnyResult {
			outcome["result"] = step.Result
		}
		outcomes = append(outcomes, outcome)
	}
	return Members{"outcomes": outcomes}
}

func (w Workload[State]) check(asked question[State]) Members {
	for i, op := range asked.History {
		if op.Type == "info" {
			asked.History[i].End = math.MaxInt64
		}
	}
	violation := w.Check(asked.History)
	if violation == nil {
		return Members{"violation": nil}
	}
	witness := []int64{}
	for _, op := range violation.Witness {
		witness = append(witness, op.ID)
	}
	return Members{"violation": violation.Text, "witness": witness}
}
