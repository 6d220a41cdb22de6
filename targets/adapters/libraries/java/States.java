package assay;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A model whose states and calls are numbers. It keeps each distinct state once. */
final class States<S> {
  private static final class Kept<S> {
    final S state;
    final int hash;

    Kept(S state) {
      this.state = state;
      hash = Arrays.deepHashCode(new Object[] {state});
    }

    @Override
    public int hashCode() {
      return hash;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Kept && Objects.deepEquals(state, ((Kept<?>) other).state);
    }

    @Override
    public String toString() {
      String text = Arrays.deepToString(new Object[] {state});
      return text.substring(1, text.length() - 1);
    }
  }

  private final Workload.Model<S> model;
  private final List<Map<?, ?>> calls = new ArrayList<>();
  private final List<Kept<S>> kept = new ArrayList<>();
  private final Map<Kept<S>, Integer> numbers = new HashMap<>();

  States(S initial, Workload.Model<S> model) {
    this.model = model;
    numberOf(initial);
  }

  void addCall(Map<?, ?> call) {
    calls.add(call);
  }

  List<Integer> step(int state, int call) {
    List<Integer> next = new ArrayList<>();
    for (S after : nextStates(state, call, null)) next.add(numberOf(after));
    return next;
  }

  void requireUnchanged(int state) {
    if (new Kept<>(kept.get(state).state).hash != kept.get(state).hash) {
      throw new IllegalStateException(
          "the model changed a state in place, to " + kept.get(state) + ": change a copy");
    }
  }

  Map<String, Object> show(int state, Long call) {
    List<String> results = new ArrayList<>();
    if (call != null)
      nextStates(state, call.intValue(), results);
    return Assay.members("state", kept.get(state).toString(), "results", results);
  }

  // Clojure has lazy sequences, and nil for an empty one.
  private List<S> nextStates(int state, int call, List<String> expected) {
    try {
      Collection<S> next =
          model.nextStates(kept.get(state).state, new Call(calls.get(call), expected));
      return next == null ? List.of() : new ArrayList<>(next);
    } catch (RuntimeException bug) {
      System.err.printf("At %.300s, in the state %.200s:%n", calls.get(call), kept.get(state));
      throw bug;
    }
  }

  private int numberOf(S state) {
    return numbers.computeIfAbsent(new Kept<>(state), fresh -> {
      kept.add(fresh);
      return kept.size() - 1;
    });
  }
}
