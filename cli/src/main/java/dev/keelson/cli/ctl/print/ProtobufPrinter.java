package dev.keelson.cli.ctl.print;

import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.MemberAddResponse;
import dev.keelson.api.etcdserverpb.MemberListResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;

/** Prints the server's answer as protobuf. */
final class ProtobufPrinter extends LimitedPrinter {
  private final Output out;

  ProtobufPrinter(Output out) {
    this.out = out;
  }

  @Override
  public void answer(Answer answer) {
    message(answer.message());
  }

  @Override
  public void put(PutResponse put) {
    message(put);
  }

  @Override
  public void range(Listing<RangeResponse, KeyValue> range, boolean valuesOnly) {
    // Protobuf messages merge when they are concatenated.
    if (range.fields().hasHeader()) {
      message(RangeResponse.newBuilder().setHeader(range.fields().getHeader()).build());
    }
    range.forEachRemaining(kv -> message(RangeResponse.newBuilder().addKvs(kv).build()));
    message(range.fields().toBuilder().clearHeader().build());
  }

  @Override
  public void delete(Listing<DeleteRangeResponse, KeyValue> delete) {
    message(delete.fields());
    delete.forEachRemaining(kv -> message(DeleteRangeResponse.newBuilder().addPrevKvs(kv).build()));
  }

  @Override
  public void txn(Listing<TxnResponse, Operation> txn) {
    message(txn.fields());
    txn.forEachRemaining(operation -> operation.copyTo(out));
  }

  @Override
  public void watch(Listing<WatchResponse, Event> watch) {
    message(watch.fields());
    watch.forEachRemaining(event -> message(WatchResponse.newBuilder().addEvents(event).build()));
  }

  @Override
  public void members(MemberListResponse members) {
    message(members);
  }

  @Override
  public void memberAdd(String name, MemberAddResponse added) {
    message(added);
  }

  @Override
  public void memberChange(MemberChange change) {
    message(change.message());
  }

  private void message(MessageLite message) {
    out.bytes(message.toByteString());
  }
}
