package dev.keelson.server.state.apply;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.VersionChange;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.quota.QuotaCommand;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.state.quota.QuotaRegister;
import dev.keelson.storage.mvcc.MvccConfig;
import dev.keelson.storage.mvcc.engine.Family;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("safety")
class QuotaCommandsTest {
  private final QuotaMember member =
      new QuotaMember(MvccConfig.defaults().withSpillBytes(0), QuotaRegister.MAX_COUNTERS);

  private ApplyResult set(String pattern, long keys, long bytes) {
    var rule = QuotaRule.newBuilder().setPattern(pattern).setMaxKeys(keys).setMaxBytes(bytes);
    return member.apply(Command.newBuilder().setQuota(QuotaCommand.newBuilder().setSet(rule)));
  }

  private void delete(String pattern) {
    member.apply(Command.newBuilder().setQuota(QuotaCommand.newBuilder().setDelete(pattern)));
  }

  private ApplyResult put(String key, int valueBytes) {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(new byte[valueBytes]));
    return member.apply(Command.newBuilder().setPut(put));
  }

  private ApplyResult downgrade() {
    member.apply(VersionRegister.command(VersionChange.newBuilder().setSpeak(7).build()));
    return member.apply(
        VersionRegister.command(VersionChange.newBuilder().setDowngradeTo(6).build()));
  }

  private byte stateFormat() {
    return member.engine.get(Family.META, "state".getBytes(US_ASCII)).orElseThrow()[0];
  }

  @Test
  void errorNamesThePrefixItsUsageAndTheLimit() {
    set("/*/", 0, 100);
    put("/\n\"/k", 90);

    assertThat(put("/\n\"/j", 1))
        .isEqualTo(
            new ApplyResult.Rejected(
                StatusCode.RESOURCE_EXHAUSTED,
                "etcdserver: prefix quota exceeded: prefix \"/\\x0a\\x22/\" uses 95 of 100 bytes,"
                    + " and the request adds 6 (rule \"/*/\")"));
  }

  @Test
  void putsThatFitOneByOneAreRejectedTogether() {
    set("/keys/", 2, 0);
    set("/bytes/", 0, 50);
    for (String prefix : new String[] {"/keys/", "/bytes/"}) {
      put(prefix + "1", 10);
      var txn = TxnRequest.newBuilder();
      for (String name : new String[] {"2", "3"}) {
        txn.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(ByteString.copyFromUtf8(prefix + name))
            .setValue(ByteString.copyFrom(new byte[10]));
      }

      assertThat(member.apply(Command.newBuilder().setTxn(txn)))
          .isInstanceOf(ApplyResult.Rejected.class);
      assertThat(put(prefix + "2", 10)).isInstanceOf(ApplyResult.PutDone.class);
    }
  }

  @Test
  void existingKeyMayExceedTheByteLimitByTenPercent() {
    set("/a/", 0, 100);
    put("/a/k", 96);

    assertThat(put("/a/k", 106)).isInstanceOf(ApplyResult.PutDone.class);
    assertThat(put("/a/k", 107)).isInstanceOf(ApplyResult.Rejected.class);
  }

  @Test
  void sizesAreExactWhereTheEncodedLengthGrows() {
    set("/a/", 1, Long.MAX_VALUE);
    for (int length : new int[] {0, 127, 128, 16_383, 16_384, 16_385, 2_097_151, 2_097_152}) {
      put("/a/k", length);
      member.commit();

      assertThat(member.quotas().getFirst().getPrefixes(0).getBytes()).isEqualTo(length + 4);
    }
  }

  @Test
  void longPrefixesAreCutAndStillLimited() {
    set("/*/", 1, 0);
    String tenant = "/" + "t".repeat(100_000) + "/";
    put(tenant + "1", 0);

    assertThat(put(tenant + "2", 0)).isInstanceOf(ApplyResult.Rejected.class);
    member.commit();
    assertThat(member.quotas().getFirst().getPrefixes(0).getPrefix().size()).isEqualTo(512);
  }

  @Test
  @Tag("full")
  void numberOfRulesIsLimited() {
    for (int i = 0; i < QuotaRegister.MAX_RULES; i++) {
      set("/" + i + "/", 1, 0);
    }

    assertThat(set("/more/", 1, 0)).isInstanceOf(ApplyResult.Rejected.class);
    assertThat(set("/1/", 2, 0)).isInstanceOf(ApplyResult.QuotaDone.class);
  }

  /** The releases read only the formats 2 and 3. */
  @Test
  void storeHasANewFormatOnlyWhileItHasRules() {
    put("/a/1", 1);
    put("/a/2", 1);
    member.commit();
    assertThat(stateFormat()).isEqualTo((byte) 3);

    set("/a/", 5, 0);
    member.restart();
    assertThat(stateFormat()).isEqualTo((byte) 5);

    delete("/a/");
    member.restart();
    assertThat(stateFormat()).isEqualTo((byte) 3);
  }

  @Test
  void interruptedLargeDeleteLeavesTheCountersAndTheFormat() {
    set("/a/", 5, 0);
    put("/a/1", 1);
    put("/a/2", 1);
    member.commit();
    var before = member.usage();
    var all =
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("/"))
            .setRangeEnd(ByteString.copyFromUtf8("0"));

    member.apply(Command.newBuilder().setDeleteRange(all));
    assertThat(stateFormat()).isEqualTo((byte) 6);
    member.crashAfterFlush();

    assertThat(stateFormat()).isEqualTo((byte) 5);
    assertThat(member.usage()).isEqualTo(before);
    member.apply(Command.newBuilder().setDeleteRange(all));
    member.commit();
    assertThat(member.usage()).isEmpty();
  }

  @Test
  void downgradeIsRejectedUntilTheLastRuleIsDeleted() {
    set("/a/", 1, 0);

    assertThat(downgrade())
        .isEqualTo(
            new ApplyResult.Rejected(StatusCode.FAILED_PRECONDITION, QuotaCommands.NO_DOWNGRADE));
    assertThat(member.version.current().features().usedLevel()).isEqualTo(2);

    delete("/a/");
    assertThat(downgrade()).isInstanceOf(ApplyResult.VersionDone.class);
    assertThat(member.version.current().features().usedLevel()).isZero();
  }

  @Test
  void ruleThatADowngradeOvertookKeepsOlderMembersOut() {
    downgrade();

    set("/a/", 1, 0);

    assertThat(member.version.current().isDowngrading()).isFalse();
    assertThat(member.version.current().features().usedLevel()).isEqualTo(2);
  }
}
