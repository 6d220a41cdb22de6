package main

import "encoding/json"

// The models of workload_program_bench.py, in Porcupine's form.
type model struct {
	initial any
	step    func(state, input, output any) (bool, any)
	equal   func(a, b any) bool
}

type data struct {
	f, text string
	numbers []int
}

func decode(f string, value []byte) any {
	decoded := data{f: f}
	var into any = &decoded.numbers
	if value[0] == '"' {
		into = &decoded.text
	}
	if err := json.Unmarshal(value, into); err != nil {
		panic(err)
	}
	return decoded
}

func same(a, b []int) bool {
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	return len(a)+len(b) == 0
}

func kv(state, input, output any) (bool, any) {
	switch in := input.(data); in.f {
	case "get":
		return output.(data).text == state, state
	case "put":
		return true, in.text
	default:
		return true, state.(string) + in.text
	}
}

func versioned(state, input, output any) (bool, any) {
	pair, in, out := state.([2]int), input.(data).numbers, output.(data).numbers
	if in == nil {
		return same(pair[:], out), state
	}
	if in[1] != pair[1] {
		return out[0] == 0, state
	}
	return out[0] == 1, [2]int{in[0], pair[1] + 1}
}

func accounts(state, input, output any) (bool, any) {
	balances, in, out := state.([5]int), input.(data).numbers, output.(data).numbers
	if in == nil {
		return same(balances[:], out), state
	}
	if balances[in[0]] < in[2] {
		return out[0] == 0, state
	}
	balances[in[0]] -= in[2]
	balances[in[1]] += in[2]
	return out[0] == 1, balances
}

func queue(state, input, output any) (bool, any) {
	items, in, out := state.([]int), input.(data).numbers, output.(data).numbers
	if in != nil {
		return true, append(items[:len(items):len(items)], in[0])
	}
	if len(items) == 0 {
		return len(out) == 0, state
	}
	return same(items[:1], out), items[1:]
}

var models = map[string]model{
	"kv":        {"", kv, nil},
	"versioned": {[2]int{}, versioned, nil},
	"accounts":  {[5]int{10, 10, 10, 10, 10}, accounts, nil},
	"queue":     {[]int{}, queue, func(a, b any) bool { return same(a.([]int), b.([]int)) }},
}
