import static assay.Assay.members;
import static java.nio.charset.StandardCharsets.UTF_8;

import assay.Assay;
import java.util.AbstractList;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A client without a store, through which libraries_test.py reaches the rest of the library. */
public final class AssayTest {
  public static void main(String[] arguments) {
    Assay.serve(first -> AssayTest::perform);
  }

  private static Map<String, ?> perform(Assay.Request request) throws Exception {
    switch (request.f()) {
      case "decode":
        Object value = Assay.decode((String) request.value());
        String stored = new String(Assay.encode(value).getBytes(UTF_8), UTF_8);
        return members("value", value, "stored", stored, "again", Assay.parse(stored));
      case "watch":
        System.out.println("this belongs in client.log");
        request.emit(members("progress", request.millisLeft()));
        return null;
      case "wrapped-fail":
        throw new ExecutionException(new Assay.Fail("conflict", null).at(4).current("3").key("a"));
      case "wrapped-timeout":
        throw new RuntimeException(new TimeoutException());
      case "info":
        throw new Assay.Info("unknown", "");
      case "lazy":
        return members("value", new AbstractList<Object>() {
          @Override
          public int size() {
            return 1;
          }

          @Override
          public Object get(int index) {
            throw new IllegalStateException("the connection is lost");
          }
        });
      case "not-json":
        return members("value", Double.NaN);
      default:
        throw new UnsupportedOperationException(request.f());
    }
  }
}
