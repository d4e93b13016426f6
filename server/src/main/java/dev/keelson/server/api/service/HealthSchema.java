package dev.keelson.server.api.service;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthProto;

/** gRPC's health.proto with the List method, which grpc-java's copy lacks. Built on first use. */
final class HealthSchema {
  private static final String LIST_MESSAGES =
      """
      message_type { name: "HealthListRequest" }
      message_type {
        name: "HealthListResponse"
        field {
          name: "statuses" number: 1 label: LABEL_REPEATED type: TYPE_MESSAGE
          type_name: ".grpc.health.v1.HealthListResponse.StatusesEntry"
        }
        nested_type {
          name: "StatusesEntry"
          options { map_entry: true }
          field { name: "key" number: 1 label: LABEL_OPTIONAL type: TYPE_STRING }
          field {
            name: "value" number: 2 label: LABEL_OPTIONAL type: TYPE_MESSAGE
            type_name: ".grpc.health.v1.HealthCheckResponse"
          }
        }
      }
      """;

  static final FileDescriptor FILE = withList();

  private HealthSchema() {}

  private static FileDescriptor withList() {
    FileDescriptorProto.Builder file = HealthProto.getDescriptor().toProto().toBuilder();
    file.getServiceBuilder(0)
        .addMethodBuilder()
        .setName("List")
        .setInputType(".grpc.health.v1.HealthListRequest")
        .setOutputType(".grpc.health.v1.HealthListResponse");
    try {
      TextFormat.merge(LIST_MESSAGES, file);
      return FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]);
    } catch (TextFormat.ParseException | DescriptorValidationException e) {
      throw new IllegalStateException("failed to add List to gRPC's health service", e);
    }
  }

  /** A HealthListResponse with one service. */
  static Message listOf(String service, HealthCheckResponse status) {
    var response = FILE.findMessageTypeByName("HealthListResponse");
    var statuses = response.findFieldByName("statuses");
    var entry = statuses.getMessageType();
    return DynamicMessage.newBuilder(response)
        .addRepeatedField(
            statuses,
            DynamicMessage.newBuilder(entry)
                .setField(entry.findFieldByName("key"), service)
                .setField(entry.findFieldByName("value"), status)
                .build())
        .build();
  }
}
