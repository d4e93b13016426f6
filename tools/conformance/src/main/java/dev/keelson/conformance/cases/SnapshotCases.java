package dev.keelson.conformance.cases;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.SnapshotRequest;
import dev.keelson.api.etcdserverpb.SnapshotResponse;
import dev.keelson.conformance.Case;
import dev.keelson.conformance.Tag;
import dev.keelson.conformance.store.Expect;
import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import io.grpc.Context;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The stream of a snapshot; what is in it shows when it is restored. */
public final class SnapshotCases {
  private static final int MOST_BYTES = 32 << 10;

  private SnapshotCases() {}

  public static List<Case> cases() {
    return List.of(
            Case.of(
                "OPS-161", "snapshot chunks, remaining bytes and digest", SnapshotCases::stream),
            Case.of("OPS-162", "each message names the version", SnapshotCases::version)
                .tagged(Tag.NOT_ON_3_4),
            Case.of("OPS-164", "a client can cancel a snapshot", SnapshotCases::cancelled))
        .stream()
        .map(one -> one.tagged(Tag.WHOLE_STORE))
        .toList();
  }

  private static Iterator<SnapshotResponse> open(Store store) {
    return store.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
  }

  private static List<SnapshotResponse> all(Store store) {
    var messages = new ArrayList<SnapshotResponse>();
    open(store).forEachRemaining(messages::add);
    return messages;
  }

  private static void stream(Store store, Keys keys) {
    store.put(keys.put("a", "x".repeat(100_000)));
    List<SnapshotResponse> messages = all(store);
    List<SnapshotResponse> data = messages.subList(0, messages.size() - 1);
    MessageDigest digest = sha256();
    long remaining = data.stream().mapToLong(message -> message.getBlob().size()).sum();
    Expect.isTrue(remaining >= 100_000, "the value is in it");
    for (SnapshotResponse message : data) {
      Expect.isTrue(message.getBlob().size() <= MOST_BYTES, "a blob has 32 KiB at most");
      remaining -= message.getBlob().size();
      Expect.equal(remaining, message.getRemainingBytes(), "remaining_bytes");
      digest.update(message.getBlob().toByteArray());
    }
    SnapshotResponse last = messages.getLast();
    Expect.equal(ByteString.copyFrom(digest.digest()), last.getBlob(), "the last blob");
    Expect.equal(0, last.getRemainingBytes(), "remaining_bytes of the last blob");
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // every JDK has it
    }
  }

  private static void version(Store store, Keys keys) {
    store.put(keys.put("a", "1"));
    String expected = store.status().getStorageVersion();
    Expect.isFalse(expected.isEmpty(), "the member has no storage version");
    for (SnapshotResponse message : all(store)) {
      Expect.equal(expected, message.getVersion(), "version");
      Expect.isFalse(message.hasHeader(), "a message has a header");
    }
  }

  private static void cancelled(Store store, Keys keys) {
    store.put(keys.put("a", "x".repeat(100_000)));
    try (var context = Context.current().withCancellation()) {
      context.run(() -> Expect.isFalse(open(store).next().getBlob().isEmpty(), "an empty blob"));
    }
    store.put(keys.put("b", "1"));
    Expect.isFalse(all(store).isEmpty(), "no snapshot arrived after an earlier one was canceled");
  }
}
