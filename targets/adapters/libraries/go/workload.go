package assay

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand"
	"os"
	"runtime/debug"
)

// Workload is a workload program (docs/own-workloads.md). It needs Next or NextAfter, and a model
// (Step or NextStates), Check or both. State is that of one key.
type Workload[State any] struct {
	Initial State
	// Observers speeds up `assay check` of a history that Assay did not record.
	Observers []string
	// Next draws the name and value of an operation. index counts those of a key, from 1.
	Next func(random *rand.Rand, index int) (string, any)
	// Step returns every outcome that an operation may have; none if it cannot succeed. It gets a
	// copy of the state, which must survive encoding as JSON.
	Step func(state State, f string, value json.RawMessage) []Step[State]
	// Check gets the operations of one key in order of invocation, and returns nil if they are right.
	Check func(history []Op) *Violation
	// CheckWithFaults is used instead of Check, and also gets the faults of the whole history.
	CheckWithFaults func(history []Op, faults []Fault) *Violation

	// NextAfter also gets the earlier calls of its client on the key, except those that failed.
	NextAfter func(random *rand.Rand, index int, earlier []*Call) (string, any)
	// NextStates returns the states that a call may lead to; none if it cannot have had its result.
	// A state may be any value, and must not be changed.
	NextStates func(state State, call *Call) []State
	// SharedKeys gives all keys one state.
	SharedKeys bool

	// The rest is optional, and for NextStates.

	// Decode runs once for each call, and sets its Input and Output.
	Decode func(call *Call) (input, output any)
	// Equal compares states of equal Hash. By default both go by the contents.
	Equal func(a, b State) bool
	Hash  func(state State) uint64
	// Describe words a state for a witness.
	Describe func(state State) string
	// DescribeCall words a call for a witness.
	DescribeCall func(call *Call) string
	// Partition takes the place of keys. It returns the positions of the calls of each state.
	Partition func(calls []*Call) [][]int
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
	Start, End    int64  // End is math.MaxInt64 for an unknown outcome
	Final         bool   // it belongs to the reads after the last fault
	Key           string // only if the keys are shared
	// In seconds, whereas Start and End are positions. EndTime is infinite for an unknown outcome.
	StartTime, EndTime float64
}

// Fault lasts from when it was asked for until it was healed, on the clock of Op.StartTime.
type Fault struct {
	Kind, Effect string
	Nodes        []string
	StartTime    float64 `json:"start_time"`
	EndTime      float64 `json:"-"`
}

// Null stands for an end that never came.
func orNever(seconds *float64) float64 {
	if seconds == nil {
		return math.Inf(1)
	}
	return *seconds
}

// Violation is a sentence, and the operations that show it.
type Violation struct {
	Text    string
	Witness []Op
}

// As decodes a value or a result, and ends the program if it has another type.
func As[T any](text json.RawMessage) T {
	var value T
	if text == nil {
		check(errors.New("expected a result, found an unknown outcome: test Call.Unknown first"))
	}
	check(json.Unmarshal(text, &value))
	return value
}

type question struct {
	Ask                        string
	Seed                       int64
	First, Count, Nodes, State int
	Call                       *int
	Reset                      bool
	ByCall                     bool `json:"by_call"`
	Calls, Earlier             []*Call
	Steps, Operations          integers
	History                    []Op
	Times                      [][2]*float64
	Faults                     []struct {
		Fault
		Healed *float64 `json:"end_time"`
	}
}

// They are never negative, and so many that reflection would take most of the time.
type integers []int

func (all *integers) UnmarshalJSON(text []byte) error {
	*all = make([]int, 0, len(text)/3)
	number, inside := 0, false
	for _, c := range text {
		if c >= '0' && c <= '9' {
			number, inside = 10*number+int(c-'0'), true
		} else if inside {
			*all, number, inside = append(*all, number), 0, false
		}
	}
	return nil
}

// Serve answers requests until the input ends. From here on, os.Stdout goes to standard error.
func (w Workload[State]) Serve() {
	input, output := json.NewDecoder(bufio.NewReader(os.Stdin)), json.NewEncoder(openResponses())
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(300) // a search keeps most of what it allocates
	}
	serving := &server[State]{Workload: w, model: w.model()}
	for {
		var asked question
		err := input.Decode(&asked)
		if err == io.EOF {
			return
		}
		check(err)
		check(output.Encode(serving.answer(asked)))
	}
}

type server[State any] struct {
	Workload[State]
	model   numberedModel
	current *search
}

// Not a table of closures in Serve, with which Go 1.19 can crash in its garbage collector.
func (s *server[State]) answer(asked question) Members {
	switch asked.Ask {
	case "describe":
		return s.describe(asked)
	case "draw":
		return s.draw(asked)
	case "check":
		return s.check(asked)
	case "steps":
		return steps(s.model, asked.Steps)
	case "show":
		return s.model.show(asked.State, asked.Call)
	case "word":
		return Members{"text": s.DescribeCall(s.decoded(asked.Calls)[0])}
	case "partition":
		return Members{"parts": append([][]int{}, s.Partition(s.decoded(asked.Calls))...)}
	case "calls":
		s.model.addCalls(asked.Calls, asked.Reset)
	case "search":
		if asked.Operations != nil {
			s.current = newSearch(s.model, asked.Operations)
			s.current.byCall = asked.ByCall
		}
		return s.current.run(asked.Nodes)
	default:
		check(fmt.Errorf("expected a request of the workload protocol, found %q", asked.Ask))
	}
	return Members{}
}

func (w Workload[State]) describe(question) Members {
	return Members{"step": w.Step != nil || w.NextStates != nil, "handles": true,
		"check": w.Check != nil || w.CheckWithFaults != nil, "search": true, "sees_results": w.NextStates != nil,
		"sees_earlier": w.NextAfter != nil, "observers": w.Observers, "shared_keys": w.SharedKeys,
		"partition": w.Partition != nil, "word": w.DescribeCall != nil}
}

func (w Workload[State]) decoded(calls []*Call) []*Call {
	for _, call := range calls {
		if w.Decode != nil {
			call.Input, call.Output = w.Decode(call)
		}
	}
	return calls
}

func (w Workload[State]) draw(asked question) Members {
	random, operations := rand.New(rand.NewSource(asked.Seed)), make([][2]any, asked.Count)
	for i := range operations {
		if w.NextAfter != nil {
			operations[i][0], operations[i][1] = w.NextAfter(random, asked.First+i, asked.Earlier)
		} else {
			operations[i][0], operations[i][1] = w.Next(random, asked.First+i)
		}
	}
	return Members{"operations": operations}
}

// The states of Step are kept as the JSON of what it will get.
func (w Workload[State]) model() numberedModel {
	if w.NextStates != nil {
		return newStates(w)
	}
	text := func(state State) string { return string(encoded(As[State](encoded(state)))) }
	return newStates(Workload[string]{
		Initial:  text(w.Initial),
		Describe: func(state string) string { return state },
		NextStates: func(state string, call *Call) (next []string) {
			for _, step := range w.Step(As[State]([]byte(state)), call.F, call.Value) {
				if step.AnyResult || call.Returned(step.Result) {
					next = append(next, text(step.State))
				}
			}
			return next
		}})
}

func steps(model numberedModel, pairs []int) Members {
	answers := make([]any, len(pairs)/2)
	for i := range answers {
		switch next := model.step(pairs[2*i], pairs[2*i+1], nil); len(next) {
		case 0:
			answers[i] = -1
		case 1:
			answers[i] = next[0]
		default:
			answers[i] = next
		}
		model.requireUnchanged(pairs[2*i])
	}
	return Members{"states": answers}
}

func (w Workload[State]) check(asked question) Members {
	for i, op := range asked.History {
		if op.Type == "info" {
			asked.History[i].End = math.MaxInt64
		}
	}
	for i, times := range asked.Times {
		asked.History[i].StartTime, asked.History[i].EndTime = orNever(times[0]), orNever(times[1])
	}
	var faults []Fault
	for _, fault := range asked.Faults {
		fault.EndTime = orNever(fault.Healed)
		faults = append(faults, fault.Fault)
	}
	var violation *Violation
	if w.CheckWithFaults != nil {
		violation = w.CheckWithFaults(asked.History, faults)
	} else {
		violation = w.Check(asked.History)
	}
	if violation == nil {
		return Members{"violation": nil}
	}
	witness := []int64{}
	for _, op := range violation.Witness {
		witness = append(witness, op.ID)
	}
	return Members{"violation": violation.Text, "witness": witness}
}
