package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.WireFormat;
import dev.keelson.api.etcdserverpb.DeleteRangeResponse;
import dev.keelson.api.etcdserverpb.LeaseTimeToLiveResponse;
import dev.keelson.api.etcdserverpb.PutResponse;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.ResponseOp;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.print.KvPrinter;
import dev.keelson.cli.ctl.print.KvPrinter.Operation;
import dev.keelson.cli.ctl.print.Listing;
import dev.keelson.cli.ctl.print.Output;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.util.NoSuchElementException;

/**
 * Parses a response one list element at a time. It relies on servers writing fields in the order of
 * their numbers. All methods throw {@link StatusRuntimeException} if the response breaks off.
 */
final class ResponseReader<M, E> implements Listing<M, E> {
  private static final int BUFFER_BYTES = 32 << 10;

  private final CodedInputStream in;
  private final Parser<M> parser;
  private final int listField;
  private final Element<E> element;
  private final ByteString.Output otherFields = ByteString.newOutput();
  private boolean atElement;
  private boolean atEnd;

  /** Reads an element, starting at its length. */
  @FunctionalInterface
  private interface Element<E> {
    E read(CodedInputStream in) throws IOException;
  }

  private ResponseReader(CodedInputStream in, Parser<M> parser, int listField, Element<E> element) {
    this.in = in;
    this.parser = parser;
    this.listField = listField;
    this.element = element;
  }

  static Listing<RangeResponse, KeyValue> range(InputStream response) {
    return range(coded(response));
  }

  private static Listing<RangeResponse, KeyValue> range(CodedInputStream in) {
    int field = RangeResponse.KVS_FIELD_NUMBER;
    return new ResponseReader<>(in, RangeResponse.parser(), field, ResponseReader::keyValue);
  }

  static Listing<DeleteRangeResponse, KeyValue> delete(InputStream response) {
    return delete(coded(response));
  }

  private static Listing<DeleteRangeResponse, KeyValue> delete(CodedInputStream in) {
    int field = DeleteRangeResponse.PREV_KVS_FIELD_NUMBER;
    return new ResponseReader<>(in, DeleteRangeResponse.parser(), field, ResponseReader::keyValue);
  }

  static Listing<TxnResponse, Operation> txn(InputStream response) {
    return new ResponseReader<>(
        coded(response),
        TxnResponse.parser(),
        TxnResponse.RESPONSES_FIELD_NUMBER,
        in -> new UnreadOperation(in, in.readRawVarint32()));
  }

  static Listing<WatchResponse, Event> watch(InputStream response) {
    return new ResponseReader<>(
        coded(response),
        WatchResponse.parser(),
        WatchResponse.EVENTS_FIELD_NUMBER,
        in -> Event.parseFrom(in.readByteArray()));
  }

  static Listing<LeaseTimeToLiveResponse, ByteString> timeToLive(InputStream response) {
    return new ResponseReader<>(
        coded(response),
        LeaseTimeToLiveResponse.parser(),
        LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER,
        CodedInputStream::readBytes);
  }

  private static CodedInputStream coded(InputStream response) {
    return CodedInputStream.newInstance(response, BUFFER_BYTES);
  }

  private static KeyValue keyValue(CodedInputStream in) throws IOException {
    return KeyValue.parseFrom(in.readByteArray());
  }

  @Override
  public M fields() {
    boolean _ = hasNext();
    try {
      return parser.parseFrom(otherFields.toByteString());
    } catch (InvalidProtocolBufferException e) {
      throw malformed(e);
    }
  }

  @Override
  public boolean hasNext() {
    try {
      while (!atElement && !atEnd) {
        int tag = in.readTag();
        atEnd = tag == 0;
        atElement = WireFormat.getTagFieldNumber(tag) == listField;
        if (!atEnd && !atElement) {
          keep(tag);
        }
      }
      return atElement;
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private void keep(int tag) throws IOException {
    int field = WireFormat.getTagFieldNumber(tag);
    var out = CodedOutputStream.newInstance(otherFields, Long.SIZE);
    switch (WireFormat.getTagWireType(tag)) {
      case WireFormat.WIRETYPE_VARINT -> out.writeUInt64(field, in.readUInt64());
      case WireFormat.WIRETYPE_LENGTH_DELIMITED -> out.writeBytes(field, in.readBytes());
      default -> in.skipField(tag);
    }
    out.flush();
  }

  @Override
  public E next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    atElement = false;
    try {
      return element.read(in);
    } catch (IOException e) {
      throw malformed(e);
    }
  }

  private static StatusRuntimeException malformed(IOException cause) {
    return Status.DATA_LOSS
        .withDescription("malformed response: " + cause.getMessage())
        .asRuntimeException();
  }

  /** The next {@code length} bytes, which are a {@link ResponseOp}. */
  private record UnreadOperation(CodedInputStream in, int length) implements Operation {
    @Override
    public void print(KvPrinter printer) {
      try {
        int field = WireFormat.getTagFieldNumber(in.readTag());
        int outerLimit = in.pushLimit(in.readRawVarint32());
        switch (field) {
          case ResponseOp.RESPONSE_RANGE_FIELD_NUMBER -> printer.range(range(in), false);
          case ResponseOp.RESPONSE_PUT_FIELD_NUMBER -> printer.put(PutResponse.parseFrom(in));
          case ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER -> printer.delete(delete(in));
          default -> throw new IOException("unexpected operation " + field + " in a transaction");
        }
        in.popLimit(outerLimit);
      } catch (IOException e) {
        throw malformed(e);
      }
    }

    @Override
    public void copyTo(Output out) {
      try {
        var prefix = ByteString.newOutput();
        var coded = CodedOutputStream.newInstance(prefix, Long.SIZE);
        coded.writeTag(TxnResponse.RESPONSES_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        coded.writeUInt32NoTag(length);
        coded.flush();
        out.bytes(prefix.toByteString());
        for (int left = length; left > 0; left -= BUFFER_BYTES) {
          out.bytes(ByteString.copyFrom(in.readRawBytes(Math.min(left, BUFFER_BYTES))));
        }
      } catch (IOException e) {
        throw malformed(e);
      }
    }
  }
}
