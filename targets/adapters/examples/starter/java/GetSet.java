import assay.Call;
import assay.Workload;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** A workload for Assay (docs/own-workloads.md): getset writes a value and returns the old one. */
public final class GetSet {
  public static void main(String[] arguments) {
    new Workload().next(GetSet::next).model(null, GetSet::nextStates).serve();
  }

  private static List<?> next(Random random, long index) {
    return random.nextBoolean() ? Workload.operation("getset", index)
                                : Workload.operation("read", null);
  }

  // The state is the value of a key, which both operations must return.
  private static List<Object> nextStates(Object state, Call call) {
    if (!call.returned(state))
      return List.of();
    return Collections.singletonList(call.f().equals("getset") ? call.value() : state);
  }
}
