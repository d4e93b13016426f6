package dev.keelson.server.bootstrap.restore;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.keelson.api.authpb.UserAddOptions;
import dev.keelson.api.backup.PartContent;
import dev.keelson.api.backup.PartHead;
import dev.keelson.api.backup.SavedChange;
import dev.keelson.api.backup.SavedLease;
import dev.keelson.api.backup.SavedState;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.etcd.Samples;
import dev.keelson.etcd.bolt.ShortPages;
import dev.keelson.etcd.wal.EtcdRequest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/** What {@code ./dev fuzz} runs: whatever a file holds, it is restored or refused with a reason. */
public final class ForeignFilesFuzzer {
  private static final int ENTRY = 2;
  private static final int STATE = 3;

  private ForeignFilesFuzzer() {}

  /** Jazzer calls it with one input after the other. */
  public static void fuzzerTestOneInput(byte[] input) throws IOException {
    Path folder = Files.createTempDirectory("foreign");
    try {
      ForeignFiles.restore(input, folder);
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).length() < 10) {
        throw new AssertionError("refused without a reason", e);
      }
    } finally {
      try (var files = Files.walk(folder)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }

  /** Writes the inputs to begin with into a folder. */
  public static void main(String[] arguments) throws IOException {
    Path folder = Files.createDirectories(Path.of(arguments[0]));
    for (var input : soundInputs().entrySet()) {
      var _ = Files.write(folder.resolve(input.getKey()), input.getValue());
    }
  }

  /** Inputs from which a store is restored. */
  static Map<String, byte[]> soundInputs() throws IOException {
    var inputs = new LinkedHashMap<String, byte[]>();
    for (String sample : new String[] {"tiny", "empty-3.7.1", "tail-3.4.16", "tail-3.7.1"}) {
      var snapshot = begin(ForeignFiles.SNAPSHOT);
      snapshot.writeBytes(ShortPages.of(Samples.snapshot(sample)));
      inputs.put(sample, snapshot.toByteArray());
    }
    inputs.put("log", log());
    inputs.put("changes", changes());
    return inputs;
  }

  private static ByteArrayOutputStream begin(int kind) {
    var input = new ByteArrayOutputStream();
    input.write(kind);
    return input;
  }

  private static void add(ByteArrayOutputStream input, MessageLite message) {
    byte[] bytes = message.toByteArray();
    input.writeBytes(ByteBuffer.allocate(Short.BYTES).putShort((short) bytes.length).array());
    input.writeBytes(bytes);
  }

  // ---- A log of etcd
  // -----------------------------------------------------------------------------

  private static byte[] log() {
    var put = PutRequest.newBuilder().setKey(text("a")).setValue(text("1")).setLease(7).build();
    var delete = DeleteRangeRequest.newBuilder().setKey(text("a")).setRangeEnd(text("b")).build();
    var txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestPut(put)).build();
    var user =
        AuthUserAddRequest.newBuilder()
            .setName("ann")
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
            .build();
    var lease = LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build();
    var input = begin(ForeignFiles.LOG);
    add(input, 1, EtcdRequest.LEASE_GRANT, lease);
    add(input, 2, EtcdRequest.PUT, put);
    add(input, 3, EtcdRequest.TXN, txn);
    add(input, 4, EtcdRequest.DELETE_RANGE, delete);
    add(input, 5, EtcdRequest.USER_ADD, user);
    input.write(STATE);
    add(input, UnknownFieldSet.newBuilder().addField(3, number(5)).build());
    return input.toByteArray();
  }

  private static void add(ByteArrayOutputStream input, long index, int kind, MessageLite request) {
    var data =
        UnknownFieldSet.newBuilder()
            .addField(1, number(index))
            .addField(kind, bytes(request.toByteString()))
            .build();
    input.write(ENTRY);
    add(
        input,
        UnknownFieldSet.newBuilder()
            .addField(2, number(1))
            .addField(3, number(index))
            .addField(4, bytes(data.toByteString()))
            .build());
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static Field number(long number) {
    return Field.newBuilder().addVarint(number).build();
  }

  private static Field bytes(ByteString bytes) {
    return Field.newBuilder().addLengthDelimited(bytes).build();
  }

  // ---- Changes after a backup
  // --------------------------------------------------------------------

  private static byte[] changes() {
    var keyValue =
        KeyValue.newBuilder()
            .setKey(text("b"))
            .setCreateRevision(4)
            .setModRevision(4)
            .setVersion(1)
            .setLease(7)
            .build();
    var put = SavedChange.newBuilder().setMain(4).setKeyValue(keyValue.toByteString());
    var state =
        SavedState.newBuilder().addLeases(SavedLease.newBuilder().setId(7).setTtlSeconds(60));
    var deleted = KeyValue.newBuilder().setKey(text("b")).build().toByteString();
    var delete = SavedChange.newBuilder().setMain(5).setDelete(true).setKeyValue(deleted);
    var input = begin(ForeignFiles.CHANGES);
    add(input, head(3, 4));
    add(input, PartContent.newBuilder().addChanges(put).setState(state).build());
    add(input, head(4, 5));
    add(input, PartContent.newBuilder().addChanges(delete).build());
    return input.toByteArray();
  }

  private static PartHead head(long after, long revision) {
    return PartHead.newBuilder()
        .setAfterRevision(after)
        .setRevision(revision)
        .setBeforeEpochSeconds(1_767_323_046 + revision)
        .build();
  }
}
