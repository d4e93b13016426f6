package dev.keelson.client;

import static java.time.Duration.ofHours;

import dev.keelson.client.socket.SocketTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Three {@link FaultyMember}s, with a port each or behind a load balancer. */
final class FaultyCluster implements AutoCloseable {
  /** The combinations of a transport and a way to the members. */
  enum Setup {
    NETTY,
    SOCKETS,
    NETTY_BALANCED,
    SOCKETS_BALANCED
  }

  private final List<FaultyMember> members =
      List.of(new FaultyMember(), new FaultyMember(), new FaultyMember());
  private final List<ServerSocket> listeners = new ArrayList<>();

  List<FaultyMember> members() {
    return members;
  }

  FaultyMember member(int index) {
    return members.get(index);
  }

  /** The keys of the writes that any member has executed. */
  List<String> written() {
    return members.stream().flatMap(member -> member.written().stream()).toList();
  }

  long calls(String method) {
    return members.stream().mapToLong(member -> member.calls(method)).sum();
  }

  /** A client whose timeouts and keepalive pings are too slow to help it. */
  static ClientBuilder patientClient(boolean sockets) {
    var builder =
        KeelsonClient.builder()
            .callTimeout(ofHours(1))
            .readAttemptTimeout(ofHours(1))
            .keepAlive(ofHours(1), ofHours(1));
    return sockets ? builder.transport(() -> new SocketTransport(ofHours(1))) : builder;
  }

  ClientBuilder client(Setup setup) {
    boolean balanced = setup == Setup.NETTY_BALANCED || setup == Setup.SOCKETS_BALANCED;
    List<List<FaultyMember>> groups =
        balanced ? List.of(members) : members.stream().map(List::of).toList();
    return patientClient(setup == Setup.SOCKETS || setup == Setup.SOCKETS_BALANCED)
        .endpoints(groups.stream().map(to -> "127.0.0.1:" + listen("127.0.0.1", 0, to)).toList());
  }

  /** Passes connections to the members in turn, whatever their health. Returns the port. */
  int listen(String address, int port, List<FaultyMember> to) {
    ServerSocket listener;
    try {
      listener = new ServerSocket(port, 50, InetAddress.getByName(address));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    listeners.add(listener);
    Background.start(
        () -> {
          try {
            for (int turn = 0; !listener.isClosed(); turn++) {
              Socket accepted = listener.accept();
              to.get(turn % to.size()).serve(accepted);
            }
          } catch (IOException e) {
            // The test is over.
          }
        });
    return listener.getLocalPort();
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    members.forEach(FaultyMember::close);
  }
}
