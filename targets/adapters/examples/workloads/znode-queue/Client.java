import static assay.Assay.members;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.toList;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import assay.Assay;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * A queue of sequential znodes, named /KEY/ITEM-SEQUENCE. Build it in this directory, and pass
 * Assay {@code --set znode-queue.classes=DIR}, with an absolute DIR:
 *
 * <pre>
 * javac -cp /usr/share/java/zookeeper.jar -d DIR Client.java ../../../libraries/java/Assay.java
 * </pre>
 */
public final class Client implements Assay.Connection {
  private static final int SESSION_TIMEOUT_MS = 4000;
  private final ZooKeeper zooKeeper;

  public static void main(String[] arguments) {
    Assay.serve(Client::new);
  }

  private Client(Assay.Request request) throws Exception {
    int timeout = request.millisLeft() / 2 + 1; // the driver has no timeout per call
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(timeout));
    CountDownLatch ready = new CountDownLatch(1);
    // The driver reconnects by itself, but never resends a request.
    zooKeeper =
        new ZooKeeper(request.address(), SESSION_TIMEOUT_MS, e -> ready.countDown(), config);
    if (!ready.await(timeout, MILLISECONDS)) {
      close();
      throw new Assay.Fail("refused", "no session");
    }
  }

  @Override
  public void close() {
    // ZooKeeper.close waits for the server, which would delay the response.
    new Thread(this::endSession).start();
  }

  private void endSession() {
    try {
      zooKeeper.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public Map<String, ?> perform(Assay.Request request) throws Exception {
    String queue = "/" + request.key().replace('/', '_');
    try {
      catchUp(queue);
    } catch (KeeperException.ConnectionLossException | KeeperException.RequestTimeoutException e) {
      // No item has changed yet. A needless unknown outcome would excuse a lost item.
      throw new Assay.Fail("unavailable", e.code().name());
    }
    switch (request.f()) {
      case "offer":
        create(queue + "/" + request.value() + "-", CreateMode.PERSISTENT_SEQUENTIAL);
        return null;
      case "poll":
        return members("value", poll(queue));
      case "items":
        return members("value", children(queue).stream().map(Client::item).collect(toList()));
      default:
        throw new UnsupportedOperationException(request.f());
    }
  }

  /** ZooKeeper promises a current read only after a write; sync is not a quorum operation. */
  private void catchUp(String queue) throws Exception {
    try {
      create(queue, CreateMode.PERSISTENT);
    } catch (KeeperException.NodeExistsException e) {
      zooKeeper.setData(queue, null, -1);
    }
  }

  private List<Long> poll(String queue) throws Exception {
    while (true) {
      List<String> names = children(queue);
      if (names.isEmpty()) {
        return List.of();
      }
      try {
        zooKeeper.delete(queue + "/" + names.get(0), -1);
        return List.of(item(names.get(0)));
      } catch (KeeperException.NoNodeException e) {
        // Another client took the head. The rejection is definite, so starting over is safe.
      }
    }
  }

  private void create(String path, CreateMode mode) throws Exception {
    zooKeeper.create(path, null, OPEN_ACL_UNSAFE, mode);
  }

  private List<String> children(String queue) throws Exception {
    List<String> names = zooKeeper.getChildren(queue, false);
    names.sort(Comparator.comparing(name -> name.split("-")[1]));
    return names;
  }

  private static Long item(String name) {
    return Long.valueOf(name.split("-")[0]);
  }
}
