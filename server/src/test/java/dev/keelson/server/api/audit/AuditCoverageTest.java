package dev.keelson.server.api.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.keelson.api.etcdserverpb.WatchRequest;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.port.TestPort;
import dev.keelson.server.state.auth.Client;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Walks every method that the API declares, so that a new one cannot escape the audit log. */
class AuditCoverageTest {
  static final List<ApiMethod<?, ?>> METHODS = declared();

  private static final String SECRET = "top-secret";

  /** Logged if they read under an audited prefix. */
  private static final Set<String> READS =
      Set.of(
          "KV/Range",
          "KV/RangeStream",
          "Watch/Watch",
          "Election/Leader",
          "Election/Observe",
          "Inspect/Children",
          "Inspect/Versions",
          "Inspect/Value",
          "Inspect/Search",
          "Inspect/Changes");

  /** Logged only if they fail. A method belongs here only if it changes and reveals no value. */
  private static final Set<String> QUIET =
      Set.of(
          "Lease/LeaseKeepAlive",
          "Lease/LeaseTimeToLive",
          "Lease/LeaseLeases",
          "Cluster/MemberList",
          "Maintenance/Status",
          "Auth/AuthStatus",
          "Health/Check",
          "Health/List",
          "Health/Watch",
          "ServerReflection/ServerReflectionInfo",
          "Migration/GetState",
          "Quota/List",
          "Timeline/Current",
          "Inspect/Revision",
          "Inspect/Usage",
          "Inspect/Clients",
          "Inspect/Cluster",
          "Inspect/Watchers",
          "Inspect/Leases",
          "Inspect/Rights");

  private static List<ApiMethod<?, ?>> declared() {
    try (var port = TestPort.start()) {
      return List.copyOf(port.services().methods());
    }
  }

  @Test
  void everyMethodIsLoggedUnlessItIsAKnownReadAndNoLineHasASecret() {
    for (var method : METHODS) {
      String name = method.name().substring(method.name().lastIndexOf('.') + 1);
      boolean quiet = QUIET.contains(name);

      assertThat(linesOf(method, "/other/", Status.OK))
          .as(name)
          .hasSize(quiet || READS.contains(name) ? 0 : 1);
      assertThat(linesOf(method, "/audited/", Status.OK))
          .as(name)
          .hasSize(quiet ? 0 : 1)
          .noneMatch(line -> line.contains(SECRET));
      assertThat(linesOf(method, "/other/", Status.PERMISSION_DENIED))
          .as(name)
          .hasSize(1)
          .noneMatch(line -> line.contains(SECRET));
    }
  }

  private static List<String> linesOf(ApiMethod<?, ?> method, String prefix, Status status) {
    var lines = new CopyOnWriteArrayList<String>();
    var done = new CompletableFuture<Void>();
    Object request = filled(method.descriptor().getRequestMarshaller());
    Object response = filled(method.descriptor().getResponseMarshaller());
    if (request instanceof WatchRequest watch) {
      request = fill(watch.getCreateRequest().toBuilder(), 0);
    }
    try (var audit =
        new AuditLog(
            line -> {
              var text = new String(line, UTF_8);
              if (text.contains("marker")) {
                done.complete(null);
              } else {
                lines.add(text);
              }
            },
            List.of(prefix),
            "m",
            () -> 0,
            (_, bug) -> done.completeExceptionally(bug))) {
      audit.ended(method.name(), () -> Client.LOCAL, request, response, status);
      audit.ended("marker", () -> Client.LOCAL, "", "", Status.OK);
      done.join();
    }
    return lines;
  }

  private static Object filled(Marshaller<?> marshaller) {
    return marshaller instanceof PrototypeMarshaller<?> known
            && known.getMessagePrototype() instanceof Message prototype
        ? fill(prototype.newBuilderForType(), 0)
        : "";
  }

  /** Sets every field. Of a oneof, the last field wins, unless there is a put. */
  private static Message fill(Message.Builder builder, int depth) {
    for (var field : builder.getDescriptorForType().getFields()) {
      boolean nested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      var oneof = field.getContainingOneof();
      boolean hasPut =
          oneof != null
              && builder.hasOneof(oneof)
              && builder.getOneofFieldDescriptor(oneof).getName().endsWith("_put");
      if ((nested && depth == 3) || hasPut) {
        continue;
      }
      var value = nested ? fill(builder.newBuilderForField(field), depth + 1) : valueFor(field);
      if (field.isRepeated()) {
        builder.addRepeatedField(field, value);
      } else {
        builder.setField(field, value);
      }
    }
    return builder.build();
  }

  private static Object valueFor(FieldDescriptor field) {
    boolean secret =
        field.getName().toLowerCase(Locale.ROOT).matches(".*(value|password|token|text|blob).*");
    String text = secret ? SECRET : "/audited/key";
    return switch (field.getJavaType()) {
      case STRING -> text;
      case BYTE_STRING -> ByteString.copyFromUtf8(text);
      case ENUM -> field.getEnumType().getValues().getLast();
      case BOOLEAN -> true;
      case INT -> 1;
      case LONG -> 1L;
      case FLOAT -> 1f;
      case DOUBLE -> 1d;
      case MESSAGE -> throw new IllegalArgumentException(field.getFullName());
    };
  }
}
