package dev.keelson.conformance.store;

import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.keelson.api.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;

/** One LeaseKeepAlive stream. Not thread-safe. */
public final class KeepAlive implements AutoCloseable {
  private final Duplex<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream;

  private KeepAlive(Duplex<LeaseKeepAliveRequest, LeaseKeepAliveResponse> stream) {
    this.stream = stream;
  }

  static KeepAlive open(Channel channel) {
    return new KeepAlive(Duplex.open(channel, LeaseGrpc.getLeaseKeepAliveMethod(), new Metadata()));
  }

  public void send(long lease) {
    stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
  }

  /** Reads the next answer, which must be for this lease; returns its TTL. */
  public long answer(long lease) {
    LeaseKeepAliveResponse response = stream.next();
    Expect.equal(lease, response.getID(), "ID in the response");
    Expect.isTrue(response.getHeader().getRevision() > 0, "the header has the revision");
    return response.getTTL();
  }

  /** Renews the lease; returns its TTL, 0 if it does not exist. */
  public long renew(long lease) {
    send(lease);
    return answer(lease);
  }

  public void halfClose() {
    stream.halfClose();
  }

  public Status end(Duration within) {
    return stream.end(within);
  }

  @Override
  public void close() {
    stream.close();
  }
}
