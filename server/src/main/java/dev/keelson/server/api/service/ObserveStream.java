package dev.keelson.server.api.service;

import com.google.protobuf.ByteString;
import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.api.v3electionpb.LeaderRequest;
import dev.keelson.api.v3electionpb.LeaderResponse;
import dev.keelson.server.api.call.Access;
import dev.keelson.server.api.call.LinearizableReads;
import dev.keelson.server.api.call.Permit;
import dev.keelson.server.api.call.ResponseRead;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.server.state.apply.WireKeyValues;
import dev.keelson.server.state.auth.AuthSession;
import dev.keelson.storage.mvcc.Change;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.KeyValue;
import dev.keelson.storage.mvcc.RangeOutcome;
import dev.keelson.storage.mvcc.ReadMemory;
import dev.keelson.storage.mvcc.ReadView;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One client that observes an election: the leader of the moment, all that it proclaims, and then
 * the next (E7). What a client does not take is held up to a bound; past it the following stops,
 * and goes on from history once the client has caught up.
 */
final class ObserveStream implements StreamReceiver<LeaderRequest> {
  private static final int MAX_WAITING = 64;

  /** The hub's stream and watcher. */
  static final int STREAM_BYTES = 1 << 10;

  /** A change of users or roles is published shortly after it has invalidated a session. */
  private static final long AUTH_RETRY_MILLIS = 50;

  private final StreamSink<LeaderResponse> sink;
  private final Consumer<LeaderResponse> out;
  private final KeyWatch watch;
  private final Access access;
  private final Permit permit;
  private final LinearizableReads reads;
  private final ResponseHeaders headers;
  private final ArrayDeque<LeaderResponse> waiting = new ArrayDeque<>();
  private ByteString prefix = ByteString.EMPTY;
  private Optional<KeyWatch.Registration> following = Optional.empty();

  /** Told apart from what an earlier following still has to say. */
  private int round;

  private boolean begun;
  private long waitingBytes;
  private int leaderKeyBytes;
  private Runnable whenTaken = () -> {};

  ObserveStream(
      StreamSink<LeaderResponse> sink,
      Consumer<LeaderResponse> out,
      KeyWatch watch,
      Access access,
      LinearizableReads reads,
      ResponseHeaders headers) {
    this.sink = sink;
    this.out = out;
    this.watch = watch;
    this.access = access;
    this.permit = new Permit(access, () -> sink.resume(this::checkPermission));
    this.reads = reads;
    this.headers = headers;
  }

  @Override
  public void message(LeaderRequest request) {
    if (!begun) {
      begun = true;
      prefix = QueueKeys.prefix(request.getName());
      look();
    }
  }

  /** Reads the leader of this moment, whatever was followed before. */
  private void look() {
    unfollow();
    if (waiting.size() > MAX_WAITING) { // leaders that come and go are no less to hold
      whenTaken = this::look;
      return;
    }
    access.identify(sink.credentials(), sink::resumeAfter, this::fail, this::look);
  }

  /** As the range of the line's keys that it is. */
  private void look(AuthSession session) {
    var refusal = QueueKeys.readRefusal(session, prefix);
    if (refusal.isPresent()) {
      fail(refusal.get());
      return;
    }
    permit.grant(session, sink.credentials());
    var read =
        new ResponseRead<Optional<Seen>>(
            0,
            (view, unused) ->
                access.stillHolds(session) ? Optional.of(first(view)) : Optional.empty(),
            seen -> seen.flatMap(Seen::leader).map(ReadMemory::footprint).orElse(0L));
    Consumer<Optional<Seen>> then =
        seen ->
            seen.ifPresentOrElse(
                this::looked, () -> sink.resumeAfter(AUTH_RETRY_MILLIS, this::look));
    reads.begin(sink, this::fail, () -> sink.readResponse(read, then, this::fail));
  }

  /** Fails the call if its client may no longer read the election. */
  private void checkPermission() {
    permit.refusal(session -> QueueKeys.readRefusal(session, prefix)).ifPresent(this::fail);
  }

  private record Seen(long revision, Optional<KeyValue> leader) {}

  private Seen first(ReadView view) {
    if (view.range(WireKeyValues.queryOf(QueueKeys.first(prefix)))
        instanceof RangeOutcome.Found found) {
      return new Seen(view.revision(), found.kvs().stream().findFirst());
    }
    throw new IllegalStateException("failed to read the current revision");
  }

  private void looked(Seen seen) {
    if (seen.leader.isPresent()) {
      var leader = seen.leader.get();
      tell(seen.revision, leader);
      followLeader(QueueKeys.rangeOf(leader), seen.revision + 1);
    } else {
      followAll(seen.revision + 1);
    }
  }

  /** There is no leader: the first key that is put becomes it. */
  private void followAll(long fromRevision) {
    var all = new KeyRange.HalfOpen(WireBytes.of(prefix), WireBytes.of(QueueKeys.end(prefix)));
    follow(
        all,
        fromRevision,
        changes -> {
          for (var change : changes) {
            if (change instanceof Change.Put(var unused, var kv)) {
              tell(kv.modRevision(), kv);
              followLeader(QueueKeys.rangeOf(kv), kv.modRevision() + 1);
              return;
            }
          }
        });
  }

  private void followLeader(KeyRange.Single leader, long fromRevision) {
    leaderKeyBytes = leader.key().length();
    follow(leader, fromRevision, changes -> leaderChanged(leader, changes));
  }

  private void leaderChanged(KeyRange.Single leader, List<Change> changes) {
    for (var change : changes) {
      switch (change) {
        case Change.Put(var unused, var kv) -> tell(kv.modRevision(), kv);
        case Change.Delete unused -> {
          look();
          return;
        }
      }
    }
    if (waiting.size() > MAX_WAITING) {
      long next = changes.getLast().revision().main() + 1;
      unfollow();
      whenTaken = () -> followLeader(leader, next);
    }
  }

  private void follow(KeyRange range, long fromRevision, Consumer<List<Change>> changed) {
    unfollow();
    int mine = round;
    following =
        Optional.of(
            watch.follow(
                sink,
                range,
                fromRevision,
                new KeyWatch.Listener() {
                  @Override
                  public void changed(List<Change> changes) {
                    inRound(mine, () -> changed.accept(changes));
                  }

                  @Override
                  public void lost() {
                    inRound(
                        mine,
                        () -> sink.fail(StatusCode.UNKNOWN, "election: observe closed early"));
                  }

                  @Override
                  public void unreadable() {
                    inRound(mine, () -> fail(EtcdError.MEMBER_CORRUPT));
                  }

                  @Override
                  public void refused(String reason) {
                    inRound(mine, () -> sink.fail(StatusCode.UNKNOWN, reason));
                  }
                }));
  }

  private void inRound(int expected, Runnable work) {
    sink.resume(
        () -> {
          if (round == expected) {
            work.run();
          }
        });
  }

  private void unfollow() {
    round++;
    following.ifPresent(KeyWatch.Registration::close);
    following = Optional.empty();
  }

  private void tell(long revision, KeyValue leader) {
    checkPermission(); // a call that has failed sends nothing
    var response =
        LeaderResponse.newBuilder()
            .setHeader(headers.at(revision))
            .setKv(WireKeyValues.of(leader))
            .build();
    waiting.add(response);
    waitingBytes += response.getSerializedSize();
    writable();
  }

  /** The hub holds both ends of the watched range, or a second copy of the leader's key. */
  @Override
  public long stateBytes() {
    return STREAM_BYTES + 2L * prefix.size() + 2L * leaderKeyBytes + waitingBytes;
  }

  /** etcd sends every error as UNKNOWN. After UNAVAILABLE, clients use another member. */
  private void fail(EtcdError error) {
    boolean isCorrupt = error == EtcdError.MEMBER_CORRUPT;
    sink.fail(isCorrupt ? StatusCode.UNAVAILABLE : StatusCode.UNKNOWN, error.message());
  }

  @Override
  public boolean followsChanges() {
    return true;
  }

  @Override
  public void writable() {
    while (!waiting.isEmpty() && sink.isWritable()) {
      var next = waiting.remove();
      waitingBytes -= next.getSerializedSize();
      out.accept(next);
    }
    if (waiting.isEmpty()) {
      var next = whenTaken;
      whenTaken = () -> {};
      next.run();
    }
  }

  @Override
  public void halfClosed() {}

  @Override
  public void ended() {
    permit.close();
    unfollow();
    waiting.clear();
  }
}
