package assay;

import static assay.Assay.members;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A workload program (docs/own-workloads.md). Give it {@link #next}, and {@link #model}, {@link
 * #check} or both, and then call {@link #serve}.
 */
public final class Workload {
  /** A sequential model. States need equals and hashCode, and are never changed. */
  @FunctionalInterface
  public interface Model<S> {
    /** The states that the call may lead to; none if it cannot have had its result. */
    Collection<S> nextStates(S state, Call call);
  }

  /** Draws an operation with {@link #operation}. The index counts those of a key, from 1. */
  @FunctionalInterface
  public interface Next {
    List<?> draw(Random random, long index);
  }

  /** Also gets the earlier calls of its client on the key, except those that failed. */
  @FunctionalInterface
  public interface NextAfter {
    List<?> draw(Random random, long index, List<Call> earlier);
  }

  /** An operation in a history. {@code a.end < b.start} if a completed before b was invoked. */
  public static final class Op {
    public final long id;
    public final long process;
    public final String f;
    /** Null unless the keys are shared. */
    public final String key;
    /** "ok", "fail", or "info" if the outcome is unknown. */
    public final String type;
    public final Object value;
    public final Object result;
    public final long start;
    /** Long.MAX_VALUE for an unknown outcome. */
    public final long end;
    /** It belongs to the reads after the last fault. */
    public final boolean isFinal;
    /** In seconds, whereas start and end are positions. */
    public final double startTime;
    /** Infinite for an unknown outcome. */
    public final double endTime;

    private Op(Map<?, ?> op, List<?> times) {
      startTime = seconds(times.get(0));
      endTime = seconds(times.get(1));
      id = (Long) op.get("id");
      process = (Long) op.get("process");
      f = (String) op.get("f");
      key = (String) op.get("key");
      type = (String) op.get("type");
      value = op.get("value");
      result = op.get("result");
      start = (Long) op.get("start");
      end = op.containsKey("end") ? (Long) op.get("end") : Long.MAX_VALUE;
      isFinal = (Boolean) op.get("final");
    }
  }

  /** It lasts from when it was asked for until it was healed, on the clock of the operations. */
  public static final class Fault {
    public final String kind;
    public final String effect;
    public final List<?> nodes;
    public final double startTime;
    public final double endTime;

    private Fault(Map<?, ?> fault) {
      kind = (String) fault.get("kind");
      effect = (String) fault.get("effect");
      nodes = (List<?>) fault.get("nodes");
      startTime = seconds(fault.get("start_time"));
      endTime = seconds(fault.get("end_time"));
    }
  }

  private static double seconds(Object time) {
    return time == null ? Double.POSITIVE_INFINITY : ((Number) time).doubleValue();
  }

  /** What a check throws: a sentence, and the operations that show it. */
  public static final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;
    private final transient List<Long> ids = new ArrayList<>();

    public Violation(String text, Op... witness) {
      super(String.valueOf(text));
      for (Op op : witness) ids.add(op.id);
    }
  }

  private final Map<String, Object> description =
      members("step", false, "handles", true, "search", true);
  private NextAfter next = (random, index, earlier) -> {
    throw new IllegalStateException("a workload needs next or nextAfter");
  };
  private BiConsumer<List<Op>, List<Fault>> check;
  private Supplier<States<?>> newStates;
  private States<?> states;
  private Search search;

  public static List<?> operation(String f, Object value) {
    return Arrays.asList(f, value);
  }

  public Workload next(Next draws) {
    next = (random, index, earlier) -> draws.draw(random, index);
    return this;
  }

  public Workload nextAfter(NextAfter draws) {
    next = draws;
    return described("sees_earlier", true);
  }

  public <S> Workload model(S initial, Model<S> model) {
    newStates = () -> new States<>(initial, model);
    return described("step", true).described("sees_results", true);
  }

  /** The invariant gets one key's operations in order of invocation, and throws a Violation. */
  public Workload check(Consumer<List<Op>> invariant) {
    return checkWithFaults((ops, faults) -> invariant.accept(ops));
  }

  /** Instead of {@link #check}: the invariant also gets the faults of the whole history. */
  public Workload checkWithFaults(BiConsumer<List<Op>, List<Fault>> invariant) {
    check = invariant;
    return described("check", true);
  }

  /** Names the operations that change nothing, for a history that Assay did not record. */
  public Workload observers(String... names) {
    return described("observers", List.of(names));
  }

  /** Gives all keys one state. */
  public Workload sharedKeys() {
    return described("shared_keys", true);
  }

  /** Answers requests, and exits at the end of the input. */
  public void serve() {
    Assay.serveLines(input -> {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        Assay.writeLine(Assay.encode(answer((Map<?, ?>) Assay.parse(line))));
      }
    });
  }

  private Workload described(String name, Object value) {
    description.put(name, value);
    return this;
  }

  private Map<String, Object> answer(Map<?, ?> request) {
    switch ((String) request.get("ask")) {
      case "describe":
        return description;
      case "draw":
        return draw(request);
      case "check":
        return checked(request);
      case "calls":
        if ((Boolean) request.get("reset"))
          states = newStates.get();
        for (Object call : (List<?>) request.get("calls")) states.addCall((Map<?, ?>) call);
        return members();
      case "steps":
        return steps(integers(request.get("steps")));
      case "show":
        return states.show(integer(request.get("state")), (Long) request.get("call"));
      case "search":
        if (request.containsKey("operations"))
          search = new Search(
              states, integers(request.get("operations")), request.containsKey("by_call"));
        return search.run(integer(request.get("nodes")));
      default:
        throw new IllegalArgumentException("unknown request " + request.get("ask"));
    }
  }

  private Map<String, Object> draw(Map<?, ?> request) {
    List<Call> earlier = new ArrayList<>();
    if (request.containsKey("earlier")) {
      for (Object call : (List<?>) request.get("earlier")) {
        earlier.add(new Call((Map<?, ?>) call, null));
      }
    }
    Random random = new Random((Long) request.get("seed"));
    List<Object> operations = new ArrayList<>();
    for (int i = 0; i < integer(request.get("count")); i++) {
      operations.add(next.draw(random, (Long) request.get("first") + i, earlier));
    }
    return members("operations", operations);
  }

  private Map<String, Object> checked(Map<?, ?> request) {
    List<?> times = (List<?>) request.get("times");
    List<Op> ops = new ArrayList<>();
    for (Object op : (List<?>) request.get("history"))
      ops.add(
          new Op((Map<?, ?>) op, times == null ? List.of(0, 0) : (List<?>) times.get(ops.size())));
    List<Fault> faults = new ArrayList<>();
    if (request.get("faults") != null)
      for (Object fault : (List<?>) request.get("faults")) faults.add(new Fault((Map<?, ?>) fault));
    try {
      check.accept(ops, faults);
      return members("violation", null);
    } catch (Violation violation) {
      return members("violation", violation.getMessage(), "witness", violation.ids);
    }
  }

  private Map<String, Object> steps(int[] pairs) {
    List<Object> answers = new ArrayList<>();
    for (int i = 0; i < pairs.length; i += 2) {
      answers.add(states.step(pairs[i], pairs[i + 1]));
      states.requireUnchanged(pairs[i]);
    }
    return members("states", answers);
  }

  private static int integer(Object number) {
    return ((Long) number).intValue();
  }

  private static int[] integers(Object numbers) {
    return ((List<?>) numbers).stream().mapToInt(Workload::integer).toArray();
  }
}
