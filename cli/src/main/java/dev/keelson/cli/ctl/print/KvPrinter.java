package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.mvccpb.KeyValue;

/** Prints the responses that a transaction can contain. */
public interface KvPrinter {
  void put(PutResponse put);

  /**
   * Prints the keys of a range.
   *
   * @param valuesOnly for the simple format
   */
  void range(Listing<RangeResponse, KeyValue> range, boolean valuesOnly);

  void delete(Listing<DeleteRangeResponse, KeyValue> delete);

  /** An unread response within a transaction. Call exactly one of the methods. */
  interface Operation {
    void print(KvPrinter printer);

    /** Writes the response as a field of the transaction's protobuf message. */
    void copyTo(Output out);
  }
}
