package dev.keelson.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.keelson.api.etcdserverpb.Rpc;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.TestCluster;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever a client sends is answered or refused, in words of the API. A request that could not be
 * applied would end all members, at each start again; one that is applied differently where its
 * client waits, and more is read for it, would part them.
 */
@Tag("T10")
@Tag("full")
@Tag("safety")
class RandomRequestsTest {
  /** They would keep the rest from being heard: locked out, without a quorum, under an alarm. */
  private static final Set<String> LEFT_OUT =
      Set.of("AuthEnable", "MemberAdd", "MemberRemove", "Alarm");

  private static final int AT_ONCE = 64;
  private static final int MEMBERS = 3;

  @TempDir private Path directory;

  @Test
  @Tag("OV-oom")
  void everyRequestIsAnsweredAndAppliedByAllMembersAlikeAndAgain() throws Exception {
    long seed = Seeds.one(RandomRequestsTest.class);
    int rounds = Integer.getInteger("keelson.requests", Tier.choose(3_000, 6_000)) / AT_ONCE;
    var random = new Random(seed);
    var messages = new RandomMessages(random);
    var requests = requests();
    var outcomes = new TreeMap<String, Integer>();
    try (var cluster = new TestCluster(directory, MEMBERS).startAll()) {
      cluster.client(0).put("before", "1");
      for (int round = 0; round < rounds; round++) {
        var answers = new ArrayList<ListenableFuture<byte[]>>();
        for (int i = 0; i < AT_ONCE; i++) {
          // Mostly the first, which are those of KV: passwords take their time.
          int kinds = random.nextInt(10) == 0 ? requests.size() : 4;
          var request = requests.get(random.nextInt(kinds));
          var member = cluster.client(random.nextInt(MEMBERS));
          answers.add(request.send(member.channel(), messages));
        }
        answers.forEach(answer -> outcomes.merge(outcomeOf(answer), 1, Integer::sum));
      }
      System.out.println(outcomes);
      assertThat(outcomes).doesNotContainKey(EtcdError.INTERNAL_ERROR.message());
      assertThat(outcomes.get("answered")).isGreaterThan(rounds * AT_ONCE / 10);

      long revision = cluster.client(0).put("after", "1"); // leases go on ending
      int hash = cluster.client(0).hash(revision).getHash();
      assertThat(IntStream.range(0, MEMBERS)).allMatch(m -> hashOf(cluster, m, revision) == hash);
      IntStream.range(0, MEMBERS).forEach(cluster::stop);
      cluster.startAll();
      assertThat(IntStream.range(0, MEMBERS)).allMatch(m -> hashOf(cluster, m, revision) == hash);
    }
  }

  /** Once the member has come so far. */
  private static int hashOf(TestCluster cluster, int member, long revision) {
    return await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> cluster.client(member).hash(revision), _ -> true)
        .getHash();
  }

  private static String outcomeOf(ListenableFuture<byte[]> answer) {
    try {
      var _ = answer.get(60, TimeUnit.SECONDS);
      return "answered";
    } catch (ExecutionException e) {
      var status = Status.fromThrowable(e.getCause());
      return String.valueOf(status.getDescription());
    } catch (Exception e) { // the member hangs
      throw new AssertionError(e);
    }
  }

  private static List<Request> requests() {
    var requests = new ArrayList<Request>();
    for (ServiceDescriptor service : Rpc.getDescriptor().getServices()) {
      for (var method : service.getMethods()) {
        boolean unary = !method.isClientStreaming() && !method.isServerStreaming();
        if (unary && !LEFT_OUT.contains(method.getName())) {
          requests.add(new Request(service.getFullName(), method));
        }
      }
    }
    return requests;
  }

  private record Request(
      String service, com.google.protobuf.Descriptors.MethodDescriptor description) {

    ListenableFuture<byte[]> send(Channel channel, RandomMessages messages) {
      var method =
          MethodDescriptor.newBuilder(new AsTheyAre(), new AsTheyAre())
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(
                  MethodDescriptor.generateFullMethodName(service, description.getName()))
              .build();
      return ClientCalls.futureUnaryCall(
          channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(50, TimeUnit.SECONDS)),
          messages.next(description.getInputType()).toByteArray());
    }
  }

  private static final class AsTheyAre implements Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
