// What libraries_test.py asks of each language: a client, or with an argument a workload.
package main

import (
	"context"
	"fmt"
	"math/big"
	"math/rand"
	"os"
	"reflect"
	"sort"

	"client/assay"
)

var early = os.Stdout

type noisy struct{}

func (noisy) Close() error { return nil }

func (noisy) Perform(_ context.Context, request *assay.Request) (assay.Members, error) {
	switch request.F {
	case "load":
		return assay.Members{"value": string(request.Pairs()["b"])}, nil
	case "list-view":
		return assay.Members{"value": request.View()}, nil
	}
	early.WriteString("noise")
	request.SetShard(request.Key)
	request.Emit(assay.Members{"progress": 1})
	conflict := assay.Fail("conflict", "stale")
	conflict.At, conflict.Current, conflict.Key = 4, "3", "a"
	return nil, conflict
}

func nextAfter(_ *rand.Rand, index int, earlier []*assay.Call) (string, any) {
	return "add", []any{index, earlier[0].Result, earlier[1].Unknown()}
}

func nextStates(sum *big.Int, call *assay.Call) []*big.Int {
	early.WriteString("noise")
	if call.F == "add" {
		return []*big.Int{sum, new(big.Int).Add(sum, assay.As[*big.Int](call.Value))}
	}
	if call.Returned([]any{sum, call.Process, call.Key, assay.Members{"time": assay.Any}}) {
		return []*big.Int{sum}
	}
	return nil
}

func check(history []assay.Op) *assay.Violation {
	for _, op := range history {
		if op.Final && op.End > 1<<62 {
			return &assay.Violation{Text: op.Key, Witness: []assay.Op{op}}
		}
	}
	return nil
}

// A Porcupine model with a common mistake.
func changesItsState() assay.Workload[any] {
	return assay.Porcupine(func() any { return map[any]bool{} },
		func(state, input, _ any) (bool, any) {
			state.(map[any]bool)[input] = true
			return true, state
		}, nil, func(call *assay.Call) (any, any) { return call.F, nil })
}

// A bag for even numbers and one for odd ones. Its Equal sorts its arguments.
func wholeModel() assay.Workload[any] {
	type operation struct {
		Input any
		Call  int64
	}
	var model struct {
		Init              func() any
		StepContext       func(context.Context, any, any, any) (bool, any)
		Equal             func(any, any) bool
		Partition         func([]operation) [][]operation
		DescribeOperation func(any, any) string
	}
	model.Init = func() any { return []int{} }
	model.StepContext = func(_ context.Context, state, input, _ any) (bool, any) {
		return true, append([]int{input.(int)}, state.([]int)...)
	}
	model.Equal = func(a, b any) bool {
		sort.Ints(a.([]int))
		sort.Ints(b.([]int))
		return reflect.DeepEqual(a, b)
	}
	model.Partition = func(history []operation) [][]operation {
		parts := make([][]operation, 2)
		for _, op := range history {
			parts[op.Input.(int)%2] = append(parts[op.Input.(int)%2], op)
		}
		return parts
	}
	model.DescribeOperation = func(input, _ any) string { return fmt.Sprintf("add(%d)", input) }
	return assay.PorcupineModel(model, func(call *assay.Call) (any, any) {
		return assay.As[int](call.Value), nil
	})
}

func main() {
	switch len(os.Args) {
	case 1:
		assay.Serve(func(context.Context, string) (assay.Conn, error) { return noisy{}, nil })
	case 2:
		assay.Workload[*big.Int]{Initial: new(big.Int), Observers: []string{"read"}, SharedKeys: true,
			NextAfter: nextAfter, NextStates: nextStates, Check: check,
			Describe: func(sum *big.Int) string { return "[" + sum.String() + "]" }}.Serve()
	case 4:
		wholeModel().Serve()
	default:
		changesItsState().Serve()
	}
}
