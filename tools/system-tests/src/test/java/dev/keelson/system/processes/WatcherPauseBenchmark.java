package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchCreateRequest;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.client.KeelsonClient;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Keeps 600,000 watchers on a leader with the default timeouts, and replaces them until the heap
 * has had three full collections. Prints the longest pause, and fails after an election: {@code
 * NATIVE_PROGRAM=PATH ./dev test system-tests WatcherPauseBenchmark}.
 */
@Timeout(1_800)
class WatcherPauseBenchmark {
  private static final int WATCHERS = Integer.getInteger("watchers", 600_000);
  private static final int PER_STREAM = 10_000;
  private static final int MAX_ROUNDS = 30;
  private static final Pattern PAUSE = Pattern.compile("Pause (Full)?.* (\\d+)\\.\\d+ms");

  @ParameterizedTest(name = "prefixes: {0}")
  @ValueSource(booleans = {false, true})
  void fullCollectionsCauseNoElection(boolean prefixes) throws Exception {
    var program =
        Program.Keelson.nativeProgram().orElseThrow(() -> new AssertionError("set NATIVE_PROGRAM"));
    var command =
        List.of(
            "env",
            "KEELSON_JAVA_OPTS=-XX:+PrintGC " + System.getProperty("heap", "-Xmx1g"),
            program.toString());
    try (var cluster = ProcessCluster.start(new Program.Keelson(command), 3, List.of())) {
      var leader = Clusters.awaitLeader(cluster);
      try (var client = KeelsonClient.connect(leader.endpoint())) {
        long term = client.maintenance().status(leader.endpoint()).raftTerm();
        try (var writers = Writers.start(cluster.endpoints(), 1, "steady")) {
          replaceWatchers(leader, prefixes);
          writers.awaitMore(10);
        }

        System.out.printf(
            "prefixes: %b, full collections: %s ms, longest other: %d ms%n",
            prefixes, pauses(leader, true), Collections.max(pauses(leader, false)));
        assertThat(client.maintenance().status(leader.endpoint()).raftTerm())
            .as("the Raft term")
            .isEqualTo(term);
      }
    }
  }

  private static void replaceWatchers(MemberProcess member, boolean prefixes) throws Exception {
    var channels = new ArrayDeque<ManagedChannel>();
    try {
      int whileFilling = 0;
      for (int first = 0; pauses(member, true).size() < whileFilling + 3; first += PER_STREAM) {
        assertThat(first).as("watchers created").isLessThan(MAX_ROUNDS * WATCHERS);
        channels.add(
            NettyChannelBuilder.forTarget(member.endpoint())
                .usePlaintext()
                .directExecutor()
                .build());
        watch(channels.getLast(), first, prefixes);
        if (first < WATCHERS) {
          whileFilling = pauses(member, true).size();
        } else {
          channels.remove().shutdownNow();
        }
      }
    } finally {
      channels.forEach(ManagedChannel::shutdownNow);
    }
  }

  private static void watch(ManagedChannel channel, int first, boolean prefixes) throws Exception {
    var created = new CompletableFuture<Boolean>();
    var requests =
        WatchGrpc.newStub(channel)
            .watch(
                new StreamObserver<>() {
                  @Override
                  public void onNext(WatchResponse response) {
                    if (response.getCanceled()) {
                      onError(new AssertionError(response.getCancelReason()));
                    } else if (response.getWatchId() == PER_STREAM - 1) {
                      created.complete(true);
                    }
                  }

                  @Override
                  public void onError(Throwable cause) {
                    created.completeExceptionally(cause);
                  }

                  @Override
                  public void onCompleted() {
                    created.complete(false);
                  }
                });
    for (int number = first; number < first + PER_STREAM; number++) {
      String name = "/services/instances/" + Integer.toHexString(Integer.reverse(number));
      var create =
          WatchCreateRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8(name + "/"))
              .setRangeEnd(ByteString.copyFromUtf8(prefixes ? name + "0" : ""));
      requests.onNext(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
    assertThat(created.get()).isTrue();
  }

  private static List<Integer> pauses(MemberProcess member, boolean full) {
    return PAUSE
        .matcher(member.logText())
        .results()
        .filter(pause -> full == (pause.group(1) != null))
        .map(pause -> Integer.valueOf(pause.group(2)))
        .toList();
  }
}
