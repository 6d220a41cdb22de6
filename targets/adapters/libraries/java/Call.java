package assay;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/** An operation as a model sees it. */
public final class Call {
  /** Matches a whole result, or a part of one. */
  public static final Object ANY = "\0any";

  private final Map<?, ?> members;
  private final List<String> expected; // collected for a witness, unless null

  Call(Map<?, ?> members, List<String> expected) {
    this.members = members;
    this.expected = expected;
  }

  public String f() {
    return (String) members.get("f");
  }

  public String key() {
    return (String) members.get("key");
  }

  public long process() {
    return (Long) members.get("process");
  }

  public Object value() {
    return members.get("value");
  }

  /** Also null if the outcome is unknown. */
  public Object result() {
    return members.get("result");
  }

  /** A model then says what it does if it takes effect; Assay also considers that it never does. */
  public boolean unknown() {
    return !members.containsKey("result");
  }

  /** Whether the result equals this one as JSON, or is unknown. A witness shows this one. */
  public boolean returned(Object result) {
    if (expected != null)
      expected.add(Assay.encode(result).replace(Assay.encode(ANY), "ANY"));
    return unknown() || matches(result, result());
  }

  private static boolean matches(Object expected, Object found) {
    if (ANY.equals(expected) || expected == found)
      return true;
    if (expected instanceof Number && found instanceof Number) {
      return expected.getClass() == found.getClass()
          ? expected.equals(found)
          : new BigDecimal(expected.toString()).compareTo(new BigDecimal(found.toString())) == 0;
    }
    if (expected instanceof Collection && found instanceof List) {
      Iterator<?> items = ((List<?>) found).iterator();
      for (Object item : (Collection<?>) expected) {
        if (!items.hasNext() || !matches(item, items.next()))
          return false;
      }
      return !items.hasNext();
    }
    if (expected instanceof Map && found instanceof Map) {
      Map<?, ?> members = (Map<?, ?>) found;
      for (Map.Entry<?, ?> member : ((Map<?, ?>) expected).entrySet()) {
        String name = Assay.nameOf(member.getKey());
        if (!members.containsKey(name) || !matches(member.getValue(), members.get(name)))
          return false;
      }
      return members.size() == ((Map<?, ?>) expected).size();
    }
    if (expected instanceof String)
      return expected.equals(found);
    return Assay.encode(expected).equals(Assay.encode(found)); // throws unless it is JSON
  }
}
