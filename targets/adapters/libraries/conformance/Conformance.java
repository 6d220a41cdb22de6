import assay.Assay;
import assay.Call;
import assay.Workload;
import java.io.PrintStream;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** What libraries_test.py asks of each language: a client, or with an argument a workload. */
public final class Conformance {
  private static final PrintStream EARLY = System.out;

  public static void main(String[] arguments) {
    if (arguments.length == 0)
      Assay.serve(first -> Conformance::perform);
    new Workload()
        .observers("read")
        .sharedKeys()
        .nextAfter(Conformance::next)
        .model(List.of(BigInteger.ZERO), Conformance::nextStates)
        .check(Conformance::check)
        .serve();
  }

  private static Map<String, ?> perform(Assay.Request request) {
    if (request.f().equals("load"))
      return Map.of("value", request.pairs().get("b"));
    if (request.f().equals("list-view"))
      return Map.of("value", request.view());
    EARLY.print("noise");
    request.setShard(request.key());
    request.emit(Map.of("progress", 1));
    throw new Assay.Fail("conflict", "stale").at(4).current("3").key("a");
  }

  private static List<?> next(Random random, long index, List<Call> earlier) {
    return Workload.operation(
        "add", List.of(index, earlier.get(0).result(), earlier.get(1).unknown()));
  }

  private static List<List<BigInteger>> nextStates(List<BigInteger> state, Call call) {
    EARLY.print("noise");
    if (call.f().equals("add"))
      return List.of(state, List.of(state.get(0).add(new BigInteger(call.value().toString()))));
    List<?> expected = List.of(state.get(0), call.process(), call.key(), Map.of("time", Call.ANY));
    return call.returned(expected) ? List.of(state) : null;
  }

  private static void check(List<Workload.Op> history) {
    for (Workload.Op op : history) {
      if (op.isFinal && op.end > 1L << 62)
        throw new Workload.Violation(op.key, op);
    }
  }
}
