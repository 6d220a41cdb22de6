package assay

import (
	"fmt"
	"hash/maphash"
	"math"
	"reflect"
)

// A model whose states and calls are numbers.
type numberedModel interface {
	addCalls(calls []*Call, reset bool)
	// Appends the next states.
	step(state, call int, next []int) []int
	requireUnchanged(state int)
	show(state int, call *int) Members
}

type keptState[State any] struct {
	state    State
	hash     uint64
	previous int // 1 + the number of another state with this hash
}

// Keeps each distinct state once.
type states[State any] struct {
	Workload[State]
	calls  []*Call
	kept   []keptState[State]
	byHash map[uint64]int // as previous
}

func newStates[State any](w Workload[State]) numberedModel {
	if equal := w.Equal; equal != nil && w.Hash == nil {
		w.Hash = func(state State) uint64 {
			equal(state, state) // it may sort its arguments
			return hashOf(reflect.ValueOf(state), 4)
		}
	}
	if w.Equal == nil {
		w.Equal = func(a, b State) bool { return reflect.DeepEqual(a, b) }
	}
	if w.Hash == nil {
		w.Hash = func(state State) uint64 { return hashOf(reflect.ValueOf(state), 4) }
	}
	if w.Describe == nil {
		w.Describe = func(state State) string { return describe(reflect.ValueOf(state)) }
	}
	return &states[State]{Workload: w}
}

func (s *states[State]) addCalls(calls []*Call, reset bool) {
	if reset {
		s.calls, s.kept, s.byHash = nil, nil, map[uint64]int{}
		s.numberOf(s.Initial)
	}
	s.calls = append(s.calls, s.decoded(calls)...)
}

func (s *states[State]) numberOf(state State) int {
	hash := s.Hash(state)
	last := s.byHash[hash]
	for at := last; at > 0; at = s.kept[at-1].previous {
		if s.Equal(s.kept[at-1].state, state) {
			return at - 1
		}
	}
	// Otherwise two steps that append to this state would overwrite each other.
	if slice := reflect.ValueOf(state); slice.Kind() == reflect.Slice && slice.Cap() > slice.Len() {
		state = slice.Slice3(0, slice.Len(), slice.Len()).Interface().(State)
	}
	s.kept = append(s.kept, keptState[State]{state, hash, last})
	s.byHash[hash] = len(s.kept)
	return len(s.kept) - 1
}

func (s *states[State]) step(state, call int, next []int) []int {
	returned := false
	defer func() {
		if at := s.calls[call]; !returned {
			fmt.Printf("At %s %.200s, whose result is %.200s, in the state %.200s:\n", at.F, at.Value,
				at.Result, s.Describe(s.kept[state].state))
		}
	}()
	all := s.NextStates(s.kept[state].state, s.calls[call])
	returned = true
	for _, after := range all {
		next = append(next, s.numberOf(after))
	}
	return next
}

func (s *states[State]) requireUnchanged(state int) {
	if kept := s.kept[state]; s.Hash(kept.state) != kept.hash {
		check(fmt.Errorf("the model changed a state in place, to %s: copy a map or slice before "+
			"you change it or append to it", s.Describe(kept.state)))
	}
}

func (s *states[State]) show(state int, call *int) Members {
	results := []string{}
	if call != nil {
		recording := *s.calls[*call]
		recording.expected = &results
		s.NextStates(s.kept[state].state, &recording)
	}
	return Members{"state": s.Describe(s.kept[state].state), "results": results}
}

func describe(state reflect.Value) string {
	switch state = reflect.Indirect(state); state.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.String:
		return fmt.Sprintf("%q", state)
	}
	return fmt.Sprintf("%+v", state)
}

var hashSeed = maphash.MakeSeed()

func mixed(hash, more uint64) uint64 {
	hash = (hash ^ more ^ 0x5bd1e995) * 0x9e3779b97f4a7c15
	return hash ^ hash>>29
}

// Follows only so many pointers in a row, because they may form a cycle.
func hashOf(value reflect.Value, pointers int) (hash uint64) {
	switch kind := value.Kind(); {
	case value.CanInt():
		return uint64(value.Int())
	case value.CanUint():
		return value.Uint()
	case value.CanFloat():
		return math.Float64bits(value.Float())
	case kind == reflect.Bool && value.Bool():
		return 1
	case kind == reflect.String:
		return maphash.String(hashSeed, value.String())
	case kind == reflect.Interface:
		return hashOf(value.Elem(), pointers)
	case kind == reflect.Pointer && pointers > 0:
		return hashOf(value.Elem(), pointers-1)
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < value.Len(); i++ {
			hash = mixed(hash, hashOf(value.Index(i), pointers))
		}
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			hash = mixed(hash, hashOf(value.Field(i), pointers))
		}
	case kind == reflect.Map:
		for entry := value.MapRange(); entry.Next(); {
			hash += mixed(mixed(0, hashOf(entry.Key(), pointers)), hashOf(entry.Value(), pointers))
		}
	}
	return hash
}
