package assay;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/** Looks for a linearization, which Assay verifies (docs/internals/algorithms.md). */
final class Search {
  private static final int NEVER = Integer.MAX_VALUE; // the end of what may never take effect
  private static final long DETOUR = 20; // what one costs, in events

  // The last step of a linearization so far.
  private static final class Node {
    final int op;
    final int state;
    Node before;
    List<Integer> pending = List.of(); // the open operations, among them this one
    int invoked;
    int detours;
    long rank;

    Node(int op, int state, Node before) {
      this.op = op;
      this.state = state;
      this.before = before;
    }

    long hash() {
      long hash = (long) state << 32 | invoked;
      for (int other : pending) {
        if (other != op)
          hash = Long.rotateLeft(hash * 0x9e3779b97f4a7c15L + 1, 29) ^ other;
      }
      return hash;
    }
  }

  private final States<?> states;
  private final int[] operations; // the call, start and end of each
  private final Queue<Node> open = new PriorityQueue<>(Comparator.comparingLong(node -> node.rank));
  private final Set<Long> seen = new HashSet<>();
  private final boolean byCall;
  private boolean rejected;
  private int furthest;
  private long pushed;

  Search(States<?> states, int[] operations, boolean byCall) {
    this.byCall = byCall;
    this.states = states;
    this.operations = operations;
    open.add(new Node(-1, 0, null));
  }

  Map<String, Object> run(int nodes) {
    for (int i = 0; i < nodes && !open.isEmpty(); i++) {
      Node top = open.remove();
      Node last = seen.add(top.hash()) ? visit(top) : null;
      if (last == null)
        continue;
      Deque<Integer> order = new ArrayDeque<>();
      for (; last.before != null; last = last.before) {
        order.push(last.state);
        order.push(last.op);
      }
      return Assay.members("order", order, "rejected", rejected);
    }
    return Assay.members("more", !open.isEmpty(), "rejected", rejected);
  }

  private int start(int op) {
    return 3 * op < operations.length ? operations[3 * op + 1] : NEVER;
  }

  private int end(int op) {
    return operations[3 * op + 2];
  }

  // Takes what leaves the state as it is at once, and branches on the rest.
  private Node visit(Node at) {
    Node last = at;
    int deadline = NEVER;
    int invoked = at.invoked;
    List<Integer> left = new ArrayList<>();
    List<Node> children = new ArrayList<>();
    Iterator<Integer> pending = at.pending.iterator();
    while (pending.hasNext() || start(invoked) < deadline) {
      int op = pending.hasNext() ? pending.next() : invoked++;
      if (op == at.op)
        continue;
      List<Integer> next = states.step(at.state, operations[3 * op]);
      if (next.size() != 1 || next.get(0) != at.state || (byCall && !children.isEmpty())) {
        rejected |= next.isEmpty() && end(op) != NEVER;
        for (int state : next) children.add(new Node(op, state, null));
      } else if (end(op) != NEVER) {
        last = new Node(op, at.state, last);
        continue;
      }
      left.add(op);
      deadline = Math.min(deadline, end(op));
    }
    if (deadline > furthest) {
      furthest = deadline;
      at.detours = 0;
    }
    if (!byCall)
      children.sort(Comparator.comparingInt(child -> end(child.op)));
    for (Node child : children) {
      child.before = last;
      child.pending = left;
      child.invoked = invoked;
      child.detours = at.detours + (child.op == children.get(0).op ? 0 : 1);
      child.rank = ((child.detours * DETOUR - deadline) << 32) - ++pushed;
      open.add(child);
    }
    return deadline == NEVER ? last : null;
  }
}
