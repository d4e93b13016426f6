package dev.keelson.bench;

import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoUtils;
import java.util.Objects;

/** A method under load, over one message type so that one listener serves all methods. */
record Call(boolean isRead, MethodDescriptor<Message, Message> method) {
  static final Call PUT = of(false, KVGrpc.getPutMethod());

  static final Call RANGE = of(true, KVGrpc.getRangeMethod());

  /** A range whose keys are only counted. */
  static final Call COUNTED_RANGE = counted(KVGrpc.getRangeMethod(), KeyCounter.OF_RANGE);

  static final Call RANGE_STREAM = counted(KVGrpc.getRangeStreamMethod(), KeyCounter.OF_STREAM);

  static final Call TXN = of(false, KVGrpc.getTxnMethod());

  static final Call LEASE_GRANT = of(false, LeaseGrpc.getLeaseGrantMethod());

  static final Call LEASE_KEEPALIVE = of(false, LeaseGrpc.getLeaseKeepAliveMethod());

  /** Each message received on it is an event, and counts as a read. */
  static final Call WATCH = of(true, WatchGrpc.getWatchMethod());

  private static Call counted(MethodDescriptor<?, ?> method, KeyCounter counter) {
    var requests = untyped(method.getRequestMarshaller());
    return new Call(true, method.toBuilder(requests, counter).build());
  }

  private static Call of(boolean isRead, MethodDescriptor<?, ?> method) {
    var requests = untyped(method.getRequestMarshaller());
    var responses = untyped(method.getResponseMarshaller());
    return new Call(isRead, method.toBuilder(requests, responses).build());
  }

  private static Marshaller<Message> untyped(Marshaller<?> generated) {
    var prototype = (Message) ((PrototypeMarshaller<?>) generated).getMessagePrototype();
    return ProtoUtils.marshaller(Objects.requireNonNull(prototype));
  }
}
