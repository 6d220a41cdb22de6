package assay

import (
	"context"
	"fmt"
	"reflect"
)

// Porcupine makes a workload of a porcupine.Model's Init, Step and Equal, which may be nil. decode
// gives a call the types that step expects. Keys take the place of Partition. PorcupineModel takes
// the whole model.
func Porcupine(init func() any, step func(state, input, output any) (bool, any),
	equal func(a, b any) bool, decode func(call *Call) (input, output any)) Workload[any] {
	return Workload[any]{Initial: init(), Equal: equal, Decode: decode,
		NextStates: func(state any, call *Call) []any {
			if fits, next := step(state, call.Input, call.Output); fits {
				return []any{next}
			}
			return nil
		}}
}

// PorcupineModel makes a workload of a porcupine.Model or NondeterministicModel, with its partition
// and descriptions. As in Porcupine, all calls share one state if it has no partition. decode gives
// a call the types that the model expects.
func PorcupineModel(model any, decode func(call *Call) (input, output any)) Workload[any] {
	// By reflection, so that this library depends on no version of Porcupine.
	fields := reflect.Indirect(reflect.ValueOf(model))
	if fields.Kind() != reflect.Struct {
		check(fmt.Errorf("PorcupineModel: expected a porcupine.Model, found %T", model))
	}
	pointer := reflect.New(fields.Type())
	pointer.Elem().Set(fields)
	if toModel := pointer.MethodByName("ToModel"); toModel.IsValid() {
		fields = toModel.Call(nil)[0]
	}
	init := field[func() any](fields, "Init")
	step := field[func(any, any, any) (bool, any)](fields, "Step")
	if full := field[func(context.Context, any, any, any) (bool, any)](fields, "StepContext"); full != nil {
		step = func(state, input, output any) (bool, any) {
			return full(context.Background(), state, input, output)
		}
	}
	if init == nil || step == nil {
		check(fmt.Errorf("PorcupineModel: expected Init, and Step or StepContext, in %T", model))
	}
	w := Porcupine(init, step, field[func(any, any) bool](fields, "Equal"), decode)
	w.SharedKeys = true
	w.Hash = field[func(any) uint64](fields, "Hash")
	w.Describe = field[func(any) string](fields, "DescribeState")
	if words := field[func(any, any) string](fields, "DescribeOperation"); words != nil {
		w.DescribeCall = func(call *Call) string { return words(call.Input, call.Output) }
	}
	if split := fields.FieldByName("Partition"); split.IsValid() && !split.IsNil() {
		w.Partition = partition(split, "Call", asOperations)
	} else if split = fields.FieldByName("PartitionEvent"); split.IsValid() && !split.IsNil() {
		w.Partition = partition(split, "Id", asEvents)
	}
	return w
}

func field[Function any](model reflect.Value, name string) (function Function) {
	if value := model.FieldByName(name); value.IsValid() {
		function, _ = value.Interface().(Function)
	}
	return function
}

func asOperations(at int, call *Call) []Members {
	return []Members{{"ClientId": call.Process, "Input": call.Input, "Output": call.Output,
		"Call": at, "Return": at}}
}

func asEvents(at int, call *Call) []Members {
	return []Members{{"ClientId": call.Process, "Value": call.Input, "Id": at},
		{"ClientId": call.Process, "Value": call.Output, "Id": at, "Kind": true}}
}

// Each record carries the position of its call in the field `mark`.
func partition(split reflect.Value, mark string, records func(int, *Call) []Members) func([]*Call) [][]int {
	return func(calls []*Call) [][]int {
		history := reflect.MakeSlice(split.Type().In(0), 0, len(calls))
		for at, call := range calls {
			for _, members := range records(at, call) {
				history = reflect.Append(history, structOf(history.Type().Elem(), members))
			}
		}
		found := split.Call([]reflect.Value{history})[0]
		parts := make([][]int, found.Len())
		for i := range parts {
			parts[i] = make([]int, found.Index(i).Len())
			for j := range parts[i] {
				record := found.Index(i).Index(j)
				at := int(record.FieldByName(mark).Int())
				if input := record.FieldByName("Input"); input.IsValid() &&
					!reflect.DeepEqual(input.Interface(), calls[at].Input) {
					check(fmt.Errorf("PorcupineModel: expected a Partition that only groups operations, "+
						"found one that turns %+v into %+v", calls[at].Input, input))
				}
				parts[i][j] = at
			}
		}
		return parts
	}
}

func structOf(kind reflect.Type, members Members) reflect.Value {
	made := reflect.New(kind).Elem()
	for name, value := range members {
		if member := made.FieldByName(name); member.IsValid() && value != nil {
			member.Set(reflect.ValueOf(value).Convert(member.Type()))
		}
	}
	return made
}
