package dev.keelson.system.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.MemberProcess;
import dev.keelson.member.testing.Program;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests above the 32 MiB of the earlier releases. */
@Tag("extended")
class LargeRequestTest {
  private static final Program DEFAULT_HEAP = withHeap("512m");

  private static Program withHeap(String size) {
    return Program.Keelson.ofThisClassPath("-Xmx" + size, "-Xmn32m", "-XX:+ExitOnOutOfMemoryError");
  }

  @Test
  void aLargeValueIsStoredOnlyIfEveryMembersHeapAllowsIt() {
    var bytes = new byte[52_000_000];
    new Random(1).nextBytes(bytes);
    var key = ByteString.copyFromUtf8("large");
    var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(bytes));
    Clusters.with(
        DEFAULT_HEAP,
        3,
        cluster -> {
          var small = cluster.member(2);
          restart(small, withHeap("128m"));
          cluster.member(0).awaitLine("maxCommandBytes=13");
          for (var member : new MemberProcess[] {cluster.member(0), small}) {
            try (var store = Store.connect(member.endpoint())) {
              assertThatThrownBy(() -> store.put(put)).hasMessageContaining("member's heap");
            }
          }

          restart(small, DEFAULT_HEAP);
          try (var store = Store.connect(small.endpoint())) {
            // Refused until the restarted member has connected to both peers.
            await()
                .atMost(Clusters.PATIENCE)
                .ignoreExceptions()
                .until(() -> store.put(put), _ -> true);
          }
          cluster.members().forEach(MemberProcess::kill);
          cluster.members().forEach(MemberProcess::start);
          for (String endpoint : cluster.endpoints()) {
            try (var store = Store.connect(endpoint)) {
              var read =
                  Clusters.answered(() -> store.range(RangeRequest.newBuilder().setKey(key)));
              assertThat(read.getKvs(0).getValue().equals(put.getValue())).isTrue();
            }
          }
        },
        Clusters.PATIENT,
        "--max-request-bytes=52428800");
  }

  private static void restart(MemberProcess member, Program program) {
    member.stop();
    member.become(program);
    member.start();
    member.awaitServing();
  }
}
