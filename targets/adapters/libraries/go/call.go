package assay

import (
	"bytes"
	"encoding/json"
	"math/big"
	"strings"
)

// Call is an operation as a model sees it.
type Call struct {
	F       string          `json:"f"`
	Key     string          `json:"key"`
	Process int64           `json:"process"`
	Value   json.RawMessage `json:"value"`
	Result  json.RawMessage `json:"result"` // nil if the outcome is unknown
	// What Workload.Decode has made of the call.
	Input, Output any `json:"-"`

	expected *[]string // collected for a witness
	found    any       // Result, once it is decoded
}

// Any matches a whole result, or a part of one.
const Any = "\x00any"

const anyJSON = `"\u0000any"`

// Unknown reports whether the outcome is unknown. A model then says what the call does if it takes
// effect; Assay also considers that it never does.
func (c *Call) Unknown() bool { return c.Result == nil }

// Returned reports whether the result equals the expected one as JSON, or is unknown. A witness
// shows what was expected.
func (c *Call) Returned(expected any) bool {
	if c.Unknown() {
		return true
	}
	text := encoded(expected)
	if c.expected != nil {
		*c.expected = append(*c.expected, strings.ReplaceAll(string(text), anyJSON, "ANY"))
	}
	if bytes.Equal(text, c.Result) {
		return true
	}
	if hasOneSpelling(text) && hasOneSpelling(c.Result) {
		return false
	}
	if c.found == nil {
		c.found = withExactNumbers(c.Result)
	}
	return matches(withExactNumbers(text), c.found)
}

func hasOneSpelling(text []byte) bool {
	if text[0] == '"' {
		return bytes.IndexByte(text, '\\') < 0
	}
	return !bytes.ContainsAny(text, "{\\.eE- ")
}

func encoded(value any) []byte {
	text, err := json.Marshal(value)
	check(err)
	return text
}

func withExactNumbers(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	check(decoder.Decode(&value))
	return value
}

func matches(expected, found any) bool {
	switch expected := expected.(type) {
	case []any:
		items, same := found.([]any)
		same = same && len(items) == len(expected)
		for i := range expected {
			same = same && matches(expected[i], items[i])
		}
		return same
	case map[string]any:
		members, same := found.(map[string]any)
		for name := range expected {
			member, present := members[name]
			same = same && present && matches(expected[name], member)
		}
		return same && len(members) == len(expected)
	case json.Number:
		number, _ := found.(json.Number)
		a, _ := new(big.Rat).SetString(string(expected))
		b, _ := new(big.Rat).SetString(string(number))
		return a != nil && b != nil && a.Cmp(b) == 0
	}
	return expected == Any || expected == found
}
