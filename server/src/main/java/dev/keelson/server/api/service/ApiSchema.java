package dev.keelson.server.api.service;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.ApiMethod;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.ExtensionNumberResponse;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ListServiceResponse;
import io.grpc.reflection.v1.ServerReflectionProto;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The protobuf files of the client API, indexed for server reflection. Immutable. */
final class ApiSchema {
  private final ListServiceResponse services;

  /** By file name: the file, followed by everything that it imports. */
  private final Map<String, FileDescriptorResponse> files = new HashMap<>();

  private final Map<String, GenericDescriptor> symbols = new HashMap<>();

  @SuppressWarnings("deprecation") // older clients know only v1alpha
  ApiSchema(Collection<ApiMethod<?, ?>> methods) {
    add(HealthSchema.FILE); // first, to take the place of grpc-java's copy
    add(ServerReflectionProto.getDescriptor());
    add(io.grpc.reflection.v1alpha.ServerReflectionProto.getDescriptor());
    for (var method : methods) {
      if (method.descriptor().getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier schema) {
        add(schema.getFileDescriptor());
      }
    }
    var list = ListServiceResponse.newBuilder();
    methods.stream()
        .map(method -> requireNonNull(method.descriptor().getServiceName()))
        .distinct()
        .sorted()
        .forEach(name -> list.addServiceBuilder().setName(name));
    services = list.build();
  }

  private void add(FileDescriptor file) {
    if (files.containsKey(file.getName())) {
      return;
    }
    var response = FileDescriptorResponse.newBuilder();
    for (var part : withImports(file, new LinkedHashSet<>())) {
      response.addFileDescriptorProto(part.toProto().toByteString());
    }
    files.put(file.getName(), response.build());
    file.getDependencies().forEach(this::add);
    addSymbols(file.getServices());
    file.getServices().forEach(service -> addSymbols(service.getMethods()));
    addTypes(file.getMessageTypes(), file.getEnumTypes());
  }

  private static Set<FileDescriptor> withImports(FileDescriptor file, Set<FileDescriptor> found) {
    if (found.add(file)) {
      file.getDependencies().forEach(imported -> withImports(imported, found));
    }
    return found;
  }

  private void addTypes(List<Descriptor> messages, List<EnumDescriptor> enums) {
    addSymbols(messages);
    addSymbols(enums);
    enums.forEach(type -> addSymbols(type.getValues()));
    for (var message : messages) {
      addSymbols(message.getFields());
      addSymbols(message.getOneofs());
      addTypes(message.getNestedTypes(), message.getEnumTypes());
    }
  }

  private void addSymbols(List<? extends GenericDescriptor> descriptors) {
    descriptors.forEach(descriptor -> symbols.put(descriptor.getFullName(), descriptor));
  }

  /** Responds to an encoded ServerReflectionRequest. The API declares no extensions. */
  Message respond(ByteString encoded) throws InvalidProtocolBufferException {
    var request = ServerReflectionRequest.parseFrom(encoded);
    var response =
        ServerReflectionResponse.newBuilder()
            .setValidHost(request.getHost())
            .setOriginalRequest(request);
    var completed =
        switch (request.getMessageRequestCase()) {
          case LIST_SERVICES -> response.setListServicesResponse(services);
          case FILE_BY_FILENAME -> file(response, request.getFileByFilename());
          case FILE_CONTAINING_SYMBOL -> fileOf(response, request.getFileContainingSymbol());
          case FILE_CONTAINING_EXTENSION -> notFound(response, "extension");
          case ALL_EXTENSION_NUMBERS_OF_TYPE ->
              extensionsOf(response, request.getAllExtensionNumbersOfType());
          case MESSAGEREQUEST_NOT_SET ->
              error(response, StatusCode.INVALID_ARGUMENT, "the reflection request is empty");
        };
    return completed.build();
  }

  private ServerReflectionResponse.Builder file(
      ServerReflectionResponse.Builder response, String name) {
    @Nullable FileDescriptorResponse file = files.get(name);
    return file == null ? notFound(response, "file") : response.setFileDescriptorResponse(file);
  }

  private ServerReflectionResponse.Builder fileOf(
      ServerReflectionResponse.Builder response, String name) {
    @Nullable GenericDescriptor symbol = symbols.get(name);
    return symbol == null
        ? notFound(response, "symbol")
        : file(response, symbol.getFile().getName());
  }

  private ServerReflectionResponse.Builder extensionsOf(
      ServerReflectionResponse.Builder response, String type) {
    return symbols.get(type) instanceof Descriptor
        ? response.setAllExtensionNumbersResponse(
            ExtensionNumberResponse.newBuilder().setBaseTypeName(type))
        : notFound(response, "message type");
  }

  private static ServerReflectionResponse.Builder notFound(
      ServerReflectionResponse.Builder response, String kind) {
    return error(response, StatusCode.NOT_FOUND, kind + " not found");
  }

  private static ServerReflectionResponse.Builder error(
      ServerReflectionResponse.Builder response, StatusCode code, String message) {
    return response.setErrorResponse(
        ErrorResponse.newBuilder().setErrorCode(code.number()).setErrorMessage(message));
  }
}
