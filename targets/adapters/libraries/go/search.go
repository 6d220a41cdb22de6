package assay

import (
	"container/heap"
	"math"
)

// The end of an operation that may never take effect.
const never = math.MaxInt32

// What a detour costs, in events.
const detour = 20

type interval struct{ call, start, end int }

// The last step of a linearization so far.
type path struct {
	op, state int
	before    *path
}

type node struct {
	path
	pending          []int // the open operations, among them that of the last step
	invoked, detours int
	rank             int64
}

type nodeHeap []*node

func (h nodeHeap) Len() int           { return len(h) }
func (h nodeHeap) Less(i, j int) bool { return h[i].rank < h[j].rank }
func (h nodeHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *nodeHeap) Push(last any)     { *h = append(*h, last.(*node)) }
func (h *nodeHeap) Pop() (last any) {
	last, *h = (*h)[len(*h)-1], (*h)[:len(*h)-1]
	return last
}

// Looks for a linearization, which Assay verifies (docs/internals/algorithms.md).
type search struct {
	model    numberedModel
	ops      []interval
	open     nodeHeap
	children []path
	pushed   int64
	furthest int
	seen     map[uint64]struct{} // hashes of nodes
	next     []int
	rejected bool
	byCall   bool // it tries operations in the order of their calls, and not of their ends
}

func newSearch(model numberedModel, operations []int) *search {
	s := &search{model: model, open: nodeHeap{{path: path{op: -1}}}, seen: map[uint64]struct{}{}}
	for ; len(operations) > 0; operations = operations[3:] {
		s.ops = append(s.ops, interval{operations[0], operations[1], operations[2]})
	}
	s.ops = append(s.ops, interval{start: never})
	return s
}

func (s *search) run(nodes int) Members {
	for ; len(s.open) > 0 && nodes > 0; nodes-- {
		top := heap.Pop(&s.open).(*node)
		if !s.isNew(top) {
			continue
		}
		if whole := s.visit(top); whole != nil {
			return Members{"order": whole.order(), "rejected": s.rejected}
		}
	}
	return Members{"more": len(s.open) > 0, "rejected": s.rejected}
}

func (s *search) isNew(at *node) bool {
	hash := mixed(mixed(0, uint64(at.state)), uint64(at.invoked))
	for _, op := range at.pending {
		if op != at.op {
			hash = mixed(hash, uint64(op))
		}
	}
	before := len(s.seen)
	s.seen[hash] = struct{}{}
	return len(s.seen) > before
}

// Takes what leaves the state as it is at once, and branches on the rest.
func (s *search) visit(at *node) *path {
	last, deadline := &at.path, never
	s.children = s.children[:0]
	left := make([]int, 0, len(at.pending)+2)
	try := func(op int) {
		end := s.ops[op].end
		s.next = s.model.step(at.state, s.ops[op].call, s.next[:0])
		if len(s.next) != 1 || s.next[0] != at.state || (s.byCall && len(s.children) > 0) {
			s.rejected = s.rejected || (len(s.next) == 0 && end != never)
			for _, state := range s.next {
				s.addChild(path{op: op, state: state})
			}
		} else if end != never {
			last = &path{op, at.state, last}
			return
		}
		if left = append(left, op); end < deadline {
			deadline = end
		}
	}
	for _, op := range at.pending {
		if op != at.op {
			try(op)
		}
	}
	for ; s.ops[at.invoked].start < deadline; at.invoked++ {
		try(at.invoked)
	}
	if deadline == never {
		return last
	}
	if deadline > s.furthest {
		s.furthest, at.detours = deadline, 0
	}
	for _, child := range s.children {
		detours := at.detours
		if child.op != s.children[0].op {
			detours++
		}
		s.pushed++
		rank := int64(detours*detour-deadline)<<32 - s.pushed
		heap.Push(&s.open, &node{path{child.op, child.state, last}, left, at.invoked, detours, rank})
	}
	return nil
}

func (s *search) addChild(step path) {
	all := append(s.children, step)
	for i := len(all) - 1; i > 0 && !s.byCall && s.ops[all[i].op].end < s.ops[all[i-1].op].end; i-- {
		all[i], all[i-1] = all[i-1], all[i]
	}
	s.children = all
}

func (p *path) order() []int {
	numbers := []int{}
	for ; p.before != nil; p = p.before {
		numbers = append(numbers, p.state, p.op)
	}
	for i, j := 0, len(numbers)-1; i < j; i, j = i+1, j-1 {
		numbers[i], numbers[j] = numbers[j], numbers[i]
	}
	return numbers
}
