import static assay.Assay.members;
import static java.nio.charset.StandardCharsets.UTF_8;

import assay.Assay;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Map;

/**
 * A client for Assay (docs/clients.md). Adapt it to your store, and turn off retries in
 * the store's library.
 */
public final class Client implements Assay.Connection {
  // The JDK's HTTP clients pool connections, and HttpURLConnection even resends a POST.
  private final Socket socket = new Socket();
  private final InputStream input;

  public static void main(String[] arguments) {
    Assay.serve(Client::new);
  }

  private Client(Assay.Request request) throws IOException {
    socket.connect(new InetSocketAddress(request.host(), request.port()), request.millisLeft());
    input = new BufferedInputStream(socket.getInputStream());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }

  @Override
  public Map<String, ?> perform(Assay.Request request) throws IOException {
    Map<?, ?> reply;
    switch (request.f()) {
      case "read":
        reply = call(request, "/kv", members("key", request.key()));
        return members("value", reply.get("value"), "revision", reply.get("revision"));
      case "write":
        return put(request, request.value(), members());
      case "delete":
        return put(request, null, members());
      case "cas":
        List<?> oldAndNew = (List<?>) request.value();
        return put(request, oldAndNew.get(1), members("if_value", oldAndNew.get(0)));
      case "getset": // an operation of this store's own (docs/own-workloads.md)
        reply = call(request, "/kv", members("key", request.key(), "set", request.value()));
        return members("value", reply.get("value"));
      case "status":
        reply = call(request, "/status", members());
        return members("value", members("role", reply.get("role"), "leader", reply.get("leader")));
      default:
        throw new UnsupportedOperationException(request.f());
    }
  }

  private Map<String, ?> put(Assay.Request request, Object value, Map<String, ?> condition)
      throws IOException {
    Map<String, Object> command = members("key", request.key(), "set", value);
    Object token = request.get("expected"); // it replaces the old value of a cas
    command.putAll(token == null ? condition : members("if_revision", token));
    return members("revision", call(request, "/kv", command).get("revision"));
  }

  private Map<?, ?> call(Assay.Request request, String path, Object command) throws IOException {
    socket.setSoTimeout(request.millisLeft());
    post(request.address(), path, Assay.encode(command));
    int status = Integer.parseInt(readLine().split(" ")[1]);
    Map<?, ?> reply = (Map<?, ?>) Assay.parse(readBody());
    if (status == 409) { // "mismatch" or "conflict"
      throw new Assay.Fail((String) reply.get("error"), "").current(reply.get("revision"));
    }
    if (status != 200) { // unknown, unless the description's "errors" call it definite
      throw new Assay.Code((String) reply.get("error"), "");
    }
    return reply;
  }

  // The rest is just enough HTTP for store.py (no chunked bodies); your store's driver replaces it.

  private void post(String address, String path, String body) throws IOException {
    String head = "POST %s HTTP/1.1\r\nHost: %s\r\nContent-Type: application/json\r\n"
        + "Content-Length: %s\r\n\r\n";
    String message = String.format(head, path, address, body.getBytes(UTF_8).length) + body;
    socket.getOutputStream().write(message.getBytes(UTF_8));
  }

  private String readBody() throws IOException {
    int length = 0;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String[] header = line.split(":", 2);
      if (header[0].equalsIgnoreCase("Content-Length"))
        length = Integer.parseInt(header[1].trim());
    }
    return new String(input.readNBytes(length), UTF_8);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = input.read(); next != '\n'; next = input.read()) {
      if (next < 0)
        throw new EOFException("the store closed the connection");
      line.append((char) next);
    }
    return line.toString().trim();
  }
}
