package dev.keelson.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * A proxy for one member whose connections can be broken, refused or frozen. It counts what passes,
 * so that a test can wait for something to arrive.
 */
public final class CuttingProxy implements AutoCloseable {
  private final List<Integer> targets;
  private final AtomicInteger connections = new AtomicInteger();
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Set<Socket> abandoned = ConcurrentHashMap.newKeySet();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition opened = lock.newCondition();
  private final AtomicLong answered = new AtomicLong();
  private boolean frozen;
  private boolean answersLost;
  private volatile boolean refusing;
  private volatile boolean closed;
  private volatile String refusedText = "";

  /** With several endpoints, it is a load balancer that uses them in turn. */
  public CuttingProxy(String... endpoints) {
    targets =
        Stream.of(endpoints)
            .map(one -> Integer.valueOf(one.substring(one.lastIndexOf(':') + 1)))
            .toList();
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Background.start(this::accept);
  }

  public String endpoint() {
    return "127.0.0.1:" + listener.getLocalPort();
  }

  /** Breaks all present connections; accepts new ones. */
  public void cut() {
    sockets.forEach(CuttingProxy::closeQuietly);
  }

  /** Drops all data of the present connections, as if their member were paused. */
  public void abandonConnections() {
    abandoned.addAll(sockets);
  }

  /** Whether new connections are broken at once. */
  public void refuse(boolean refuse) {
    refusing = refuse;
    if (refuse) {
      cut();
    }
  }

  /** Breaks all present connections, and from now on each one whose request contains this text. */
  public void refuseRequestsWith(String text) {
    refusedText = text;
    cut();
  }

  /** Whether data is held back, with all connections open. */
  public void freeze(boolean freeze) {
    setLocked(() -> frozen = freeze);
  }

  /** Whether the member's answers are lost, while requests arrive. */
  public void loseAnswers(boolean lose) {
    setLocked(() -> answersLost = lose);
  }

  /** How often the member has sent something, whether or not it was passed on. */
  public long answered() {
    return answered.get();
  }

  private void setLocked(Runnable change) {
    lock.lock();
    try {
      change.run();
      opened.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void accept() {
    while (!closed) {
      try {
        Socket client = listener.accept();
        // first, so that either a cut closes it or the check below sees the refusal
        sockets.add(client);
        if (refusing) {
          closeQuietly(client);
          sockets.remove(client);
          continue;
        }
        connect(client);
      } catch (IOException e) {
        if (closed) {
          return;
        }
      }
    }
  }

  private void connect(Socket client) {
    int port = targets.get(connections.getAndIncrement() % targets.size());
    Background.start(
        () -> {
          try (client;
              var server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            sockets.add(server);
            Thread back = Background.start(() -> carry(server, client, true));
            carry(client, server, false);
            back.join();
            sockets.remove(server);
          } catch (IOException | InterruptedException e) {
            // The member is down, so the connection ends.
          } finally {
            sockets.remove(client);
          }
        });
  }

  private void carry(Socket from, Socket to, boolean answers) {
    var buffer = new byte[16 * 1024];
    try {
      int read = from.getInputStream().read(buffer);
      while (read >= 0) {
        if (answers) {
          answered.incrementAndGet();
        } else if (!refusedText.isEmpty()
            && new String(buffer, 0, read, ISO_8859_1).contains(refusedText)) {
          return;
        }
        awaitOpen(answers);
        to.getOutputStream().write(buffer, 0, abandoned.contains(from) ? 0 : read);
        read = from.getInputStream().read(buffer);
      }
    } catch (IOException | InterruptedException e) {
      // One side is closed: closes the other one, too.
    } finally {
      closeQuietly(from);
      closeQuietly(to);
    }
  }

  private void awaitOpen(boolean answers) throws InterruptedException {
    lock.lock();
    try {
      while ((frozen || (answers && answersLost)) && !closed) {
        opened.await();
      }
    } finally {
      lock.unlock();
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed as far as possible.
    }
  }

  @Override
  public void close() {
    closed = true;
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    setLocked(() -> frozen = false);
    cut();
  }
}
