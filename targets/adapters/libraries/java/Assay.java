package assay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assay's client protocol for Java 11 and later (docs/clients.md).
 *
 * <p>Pass {@link #serve} a function that connects to a node. Each session has its own connection
 * and thread, so an operation may block. A value is null, a Boolean, Long (BigInteger beyond 64
 * bits), Double, String, List, or Map with String keys. Clojure's keywords are written as their
 * names.
 */
public final class Assay {
  private static OutputStream output = new FileOutputStream(FileDescriptor.out);

  private Assay() {}

  /** Runs before an operation unless its session is connected. It must change no key. */
  @FunctionalInterface
  public interface Connector {
    Connection connect(Request request) throws Exception;
  }

  /** One worker's connection to one node. */
  @FunctionalInterface
  public interface Connection {
    /**
     * Returns the members of an ok response, or null. An exception that is not an {@link Outcome},
     * nor caused by one, makes the outcome unknown.
     */
    Map<String, ?> perform(Request request) throws Exception;

    /** Runs after an unknown outcome, and when the session ends. */
    default void close() throws Exception {}
  }

  /** One operation. */
  public static final class Request {
    private final Map<?, ?> members;
    private final long receivedNanos = System.nanoTime();
    private volatile String shard;

    private Request(Map<?, ?> members) {
      this.members = members;
    }

    /** Any member, such as "expected" or "guards"; null if it is absent. */
    public Object get(String name) {
      return members.get(name);
    }

    public String f() {
      return (String) get("f");
    }

    public String key() {
      return (String) get("key");
    }

    public Object value() {
      return get("value");
    }

    /** The keys of a load, each with the text to store. */
    public Map<String, String> pairs() {
      Map<String, String> pairs = new LinkedHashMap<>();
      for (Object row : (List<?>) value())
        pairs.put((String) ((List<?>) row).get(0), encode(((List<?>) row).get(1)));
      return pairs;
    }

    /** The name of the view that a list-view reads. */
    public String view() {
      return (String) value();
    }

    public String address() {
      return (String) get("address");
    }

    public String host() {
      return address().substring(0, address().lastIndexOf(':')).replace("[", "").replace("]", "");
    }

    public int port() {
      return Integer.parseInt(address().substring(address().lastIndexOf(':') + 1));
    }

    /** The time until the response is due. Never 0, which sockets take for no timeout. */
    public int millisLeft() throws SocketTimeoutException {
      long elapsed = (System.nanoTime() - receivedNanos) / 1_000_000;
      long left = integer("timeout_ms") + integer("for_ms") - elapsed;
      if (left <= 0)
        throw new SocketTimeoutException("the request has timed out");
      return (int) Math.min(left, Integer.MAX_VALUE);
    }

    /** Reports an event of a watch, from any thread. */
    public void emit(Map<String, ?> event) {
      respond(members("event", event));
    }

    /** Names the shard that the request is for in its response, whatever the outcome. */
    public void setShard(String name) {
      shard = name;
    }

    private long integer(String name) {
      return get(name) == null ? 0 : (Long) get(name);
    }

    private void respond(Map<String, Object> response) {
      writeLine(lineOf(response));
    }

    private String lineOf(Map<String, Object> response) {
      response.put("id", get("id"));
      if (shard != null && !response.containsKey("event"))
        response.put("shard", shard);
      return encode(response);
    }
  }

  /** Ends an operation. Unchecked, so that it can pass through a driver's callbacks. */
  public abstract static class Outcome extends RuntimeException {
    private static final long serialVersionUID = 1;
    final transient Map<String, Object> error;
    final transient Map<String, Object> response;

    private Outcome(String type, Map<String, Object> error) {
      super(error.toString(), null, false, false);
      this.error = error;
      error.putIfAbsent("text", ""); // getMessage() is often null
      response = type == null ? members("error", error) : members("error", error, "type", type);
    }
  }

  /** The operation never took effect and never will. The methods describe a conflict. */
  public static final class Fail extends Outcome {
    private static final long serialVersionUID = 1;

    public Fail(String errorClass, String text) {
      super("fail", members("class", errorClass, "text", text));
    }

    public Fail at(Object revision) {
      response.put("at", revision);
      return this;
    }

    public Fail current(Object token) {
      error.put("current", token);
      return this;
    }

    public Fail key(String key) {
      error.put("key", key);
      return this;
    }
  }

  /** The outcome is unknown. */
  public static final class Info extends Outcome {
    private static final long serialVersionUID = 1;

    public Info(String errorClass, String text) {
      super("info", members("class", errorClass, "text", text));
    }
  }

  /** The description's "errors" decide what this code means. */
  public static final class Code extends Outcome {
    private static final long serialVersionUID = 1;

    public Code(String code, String text) {
      super(null, members("code", code, "text", text));
    }
  }

  /** Like Map.of, but mutable, and a value may be null, as that of an absent key is. */
  public static Map<String, Object> members(Object... namesAndValues) {
    Map<String, Object> members = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      members.put(nameOf(namesAndValues[i]), namesAndValues[i + 1]);
    }
    return members;
  }

  /** The text to store for a value. Equal values have equal texts. */
  public static String encode(Object value) {
    StringBuilder text = new StringBuilder();
    writeValue(value, text);
    return text.toString();
  }

  /** What is not JSON comes back as a string, so that the checkers see the damage. */
  public static Object decode(String stored) {
    try {
      return stored == null ? null : parse(stored);
    } catch (IOException notJson) {
      return stored;
    }
  }

  /** Parses JSON, such as a reply of the store. */
  public static Object parse(String text) throws IOException {
    return new Parser(text).document();
  }

  /** Answers requests, and exits at the end of the input. What is printed goes to client.log. */
  public static void serve(Connector connector) {
    serveLines(input -> dispatch(connector, input));
  }

  interface LineServer {
    void serve(BufferedReader input) throws IOException;
  }

  static void serveLines(LineServer server) {
    System.setErr(new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8));
    System.setOut(System.err);
    try {
      openResponses();
      server.serve(new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    } catch (Throwable bug) {
      crash(bug);
    }
    System.exit(0); // a driver's threads would keep the JVM alive
  }

  // Assay offers a pipe, because Clojure and loggers keep the standard output that they first saw.
  private static void openResponses() throws IOException {
    Path pipe = Path.of("/proc/self/fd/4");
    if (Files.isWritable(pipe)
        && Files.readSymbolicLink(pipe).toString().equals(System.getenv("ASSAY_RESPONSES"))) {
      output = new FileOutputStream(pipe.toFile());
      writeLine("");
    }
  }

  static synchronized void writeLine(String line) {
    try {
      output.write(line.concat("\n").getBytes(UTF_8));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  private static void dispatch(Connector connector, BufferedReader input) throws IOException {
    Map<Long, Session> sessions = new HashMap<>();
    Phaser running = new Phaser(1);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Request request = new Request((Map<?, ?>) parse(line));
      long number = request.integer("session");
      if (request.f().equals("close")) {
        if (sessions.containsKey(number))
          sessions.remove(number).inbox.add(Session.END);
        request.respond(members("type", "ok"));
        continue;
      }
      if (!sessions.containsKey(number)) {
        sessions.put(number, new Session(connector, running));
        new Thread(sessions.get(number)).start();
      }
      sessions.get(number).inbox.add(request);
    }
    for (Session session : sessions.values()) session.inbox.add(Session.END);
    running.arriveAndAwaitAdvance();
  }

  // Exits, so that Assay knows that the client is at fault and not the store.
  private static void crash(Throwable bug) {
    bug.printStackTrace();
    Runtime.getRuntime().halt(1);
  }

  // Many drivers throw unchecked exceptions, so only those typical of a mistake count.
  private static boolean isBug(Exception error) {
    return error instanceof NullPointerException || error instanceof ClassCastException
        || error instanceof IllegalArgumentException || error instanceof IndexOutOfBoundsException
        || error instanceof UnsupportedOperationException;
  }

  private static final class Session implements Runnable {
    static final Request END = new Request(Map.of());
    final BlockingQueue<Request> inbox = new LinkedBlockingQueue<>();
    private final Connector connector;
    private final Phaser running;
    private Connection connection;

    Session(Connector connector, Phaser running) {
      this.connector = connector;
      this.running = running;
      running.register();
    }

    @Override
    public void run() {
      try {
        for (Request request = inbox.take(); request != END; request = inbox.take()) {
          handle(request);
        }
        disconnect();
        running.arriveAndDeregister();
      } catch (Throwable bug) {
        crash(bug);
      }
    }

    private void handle(Request request) throws Exception {
      Map<String, Object> response = members("type", "ok");
      String line;
      try {
        if (connection == null)
          connection = connector.connect(request);
        Map<?, ?> result = connection.perform(request);
        if (result != null)
          result.forEach((name, value) -> response.put(nameOf(name), value));
        line = request.lineOf(response); // a lazy sequence may call the store only now
      } catch (Exception error) {
        if (isBug(error))
          throw error;
        response.clear();
        response.putAll(outcomeOf(error).response);
        line = request.lineOf(response);
      }
      writeLine(line);
      if ("info".equals(response.get("type")))
        disconnect();
    }

    private Outcome outcomeOf(Exception error) {
      boolean timedOut = false;
      for (Throwable cause = error; cause != null; cause = cause.getCause()) {
        if (cause instanceof Outcome)
          return (Outcome) cause;
        // The timeouts of sockets, futures, JDBC and HTTP have no common type.
        timedOut |= cause.getClass().getName().endsWith("TimeoutException");
      }
      if (connection == null)
        return new Fail("refused", error.toString());
      return new Info(timedOut ? "timeout" : "reset", error.toString());
    }

    private void disconnect() throws Exception {
      try {
        if (connection != null)
          connection.close();
      } catch (Exception error) {
        if (isBug(error))
          throw error;
      }
      connection = null;
    }
  }

  private static final Pattern NUMBER =
      Pattern.compile("-?(?:0|[1-9][0-9]*)((?:\\.[0-9]+)?(?:[eE][-+]?[0-9]+)?)");
  private static final String ESCAPED = "\"\\\b\f\n\r\t/";
  private static final String ESCAPES = "\"\\bfnrt/";

  private static boolean isKeyword(Object value) {
    return value != null && value.getClass().getName().equals("clojure.lang.Keyword");
  }

  static String nameOf(Object key) {
    if (isKeyword(key))
      return key.toString().substring(1);
    if (key instanceof String || key instanceof Number)
      return key.toString();
    throw new IllegalArgumentException(
        "expected a string, number or keyword as a name, found " + key);
  }

  private static void writeValue(Object value, StringBuilder text) {
    if (value == null || value instanceof Boolean) {
      text.append(value);
    } else if (value instanceof Number && NUMBER.matcher(value.toString()).matches()) {
      text.append(value);
    } else if (value instanceof String || isKeyword(value)) {
      writeString(nameOf(value), text);
    } else if (value instanceof Map) {
      String separator = "";
      text.append('{');
      Map<String, Object> sorted = new TreeMap<>();
      ((Map<?, ?>) value).forEach((name, member) -> sorted.put(nameOf(name), member));
      for (Map.Entry<String, ?> member : sorted.entrySet()) {
        writeString(member.getKey(), text.append(separator));
        writeValue(member.getValue(), text.append(':'));
        separator = ",";
      }
      text.append('}');
    } else if (value instanceof Collection) {
      String separator = "";
      text.append('[');
      for (Object item : (Collection<?>) value) {
        writeValue(item, text.append(separator));
        separator = ",";
      }
      text.append(']');
    } else {
      throw new IllegalArgumentException(
          "expected a JSON value, found " + value + " of " + value.getClass());
    }
  }

  private static void writeString(String value, StringBuilder text) {
    text.append('"');
    for (int point : value.codePoints().toArray()) {
      int escape = ESCAPED.indexOf(point);
      if (escape >= 0 && point != '/') {
        text.append('\\').append(ESCAPES.charAt(escape));
      } else if (point < ' ' || Character.getType(point) == Character.SURROGATE) {
        text.append(String.format("\\u%04x", point)); // UTF-8 has no unpaired surrogates
      } else {
        text.appendCodePoint(point);
      }
    }
    text.append('"');
  }

  private static final class Parser {
    private static final int MAX_DEPTH = 512; // damaged data must not overflow the stack
    private static final Pattern CODE_UNIT = Pattern.compile("u(\\p{XDigit}{4})");
    private final String text;
    private int at;

    Parser(String text) {
      this.text = text;
    }

    Object document() throws IOException {
      Object value = value(0);
      skipSpace();
      if (at < text.length())
        throw expected("the end");
      return value;
    }

    private Object value(int depth) throws IOException {
      if (depth > MAX_DEPTH)
        throw expected("less nesting");
      if (accept("\""))
        return string();
      if (accept("{"))
        return object(depth);
      if (accept("["))
        return array(depth);
      if (accept("null"))
        return null;
      if (accept("true"))
        return true;
      if (accept("false"))
        return false;
      return number();
    }

    private Map<String, Object> object(int depth) throws IOException {
      Map<String, Object> members = new LinkedHashMap<>();
      while (!accept("}")) {
        if (!members.isEmpty())
          require(",");
        require("\"");
        String name = string();
        require(":");
        members.put(name, value(depth + 1));
      }
      return members;
    }

    private List<Object> array(int depth) throws IOException {
      List<Object> items = new ArrayList<>();
      while (!accept("]")) {
        if (!items.isEmpty())
          require(",");
        items.add(value(depth + 1));
      }
      return items;
    }

    private Object number() throws IOException {
      Matcher number = match(NUMBER, "a value");
      if (number.group(1).isEmpty()) {
        BigInteger integer = new BigInteger(number.group());
        return integer.bitLength() < Long.SIZE ? Long.valueOf(integer.longValue()) : integer;
      }
      double real = Double.parseDouble(number.group());
      if (Double.isInfinite(real))
        throw expected("a finite number");
      return real;
    }

    private String string() throws IOException {
      StringBuilder value = new StringBuilder();
      while (at < text.length() && text.charAt(at) >= ' ') {
        char next = text.charAt(at++);
        if (next == '"')
          return value.toString();
        value.append(next == '\\' ? escape() : next);
      }
      throw expected("a closing quote");
    }

    private char escape() throws IOException {
      int index = at < text.length() ? ESCAPES.indexOf(text.charAt(at)) : -1;
      if (index < 0)
        return (char) Integer.parseInt(match(CODE_UNIT, "an escape").group(1), 16);
      at++;
      return ESCAPED.charAt(index);
    }

    private Matcher match(Pattern pattern, String what) throws IOException {
      Matcher matcher = pattern.matcher(text).region(at, text.length());
      if (!matcher.lookingAt())
        throw expected(what);
      at = matcher.end();
      return matcher;
    }

    private boolean accept(String token) {
      skipSpace();
      if (!text.startsWith(token, at))
        return false;
      at += token.length();
      return true;
    }

    private void require(String token) throws IOException {
      if (!accept(token))
        throw expected(token);
    }

    private void skipSpace() {
      while (at < text.length() && " \t\r\n".indexOf(text.charAt(at)) >= 0) at++;
    }

    private IOException expected(String what) {
      return new IOException("JSON: expected " + what + " at offset " + at);
    }
  }
}
