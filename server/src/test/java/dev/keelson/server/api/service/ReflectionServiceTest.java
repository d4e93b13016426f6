package dev.keelson.server.api.service;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.port.TestPort;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses the API as grpcurl does, with nothing but what reflection returns. */
@Timeout(180)
@Tag("P-reflection")
class ReflectionServiceTest {
  private final TestPort port = TestPort.start();
  private final Channel channel = port.channel();
  private BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> reflection =
      open("v1");

  @AfterEach
  void close() {
    port.close();
  }

  private BlockingClientCall<ServerReflectionRequest, ServerReflectionResponse> open(
      String version) {
    var method =
        ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
            .setFullMethodName(
                "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo")
            .build();
    return ClientCalls.blockingBidiStreamingCall(channel, method, CallOptions.DEFAULT);
  }

  private ServerReflectionResponse ask(ServerReflectionRequest.Builder request) throws Exception {
    reflection.write(request.build());
    return reflection.read();
  }

  private static ServerReflectionRequest.Builder request() {
    return ServerReflectionRequest.newBuilder();
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1", "v1alpha"})
  void everyServedMethodIsListedAndResolvesWithAllItsImports(String version) throws Exception {
    reflection = open(version);
    var described = new ArrayList<String>();

    for (var listed :
        ask(request().setListServices("")).getListServicesResponse().getServiceList()) {
      for (var service : fileOf(listed.getName()).getServices()) {
        if (service.getFullName().equals(listed.getName())) {
          for (var method : service.getMethods()) {
            described.add(listed.getName() + "/" + method.getName());
          }
        }
      }
    }

    assertThat(described)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(
                    port.services().methods().stream().map(ApiMethod::name),
                    TestPort.MISSING_METHODS.stream())
                .toList());
    reflection.halfClose();
    assertThat(reflection.read()).isNull();
  }

  @Test
  void methodsMessagesAndEnumsOfImportedFilesAreFound() throws Exception {
    assertThat(fileOf("etcdserverpb.KV.Range").findServiceByName("KV")).isNotNull();
    assertThat(fileOf("mvccpb.Event.EventType").findMessageTypeByName("KeyValue")).isNotNull();
  }

  @Test
  void unknownNamesGetAnErrorAndTheStreamContinues() throws Exception {
    int notFound = Status.Code.NOT_FOUND.value();
    assertThat(errorOf(request().setFileContainingSymbol("no.Such"))).isEqualTo(notFound);
    assertThat(errorOf(request().setFileByFilename("no.proto"))).isEqualTo(notFound);
    assertThat(errorOf(request().setAllExtensionNumbersOfType("no.Such"))).isEqualTo(notFound);
    assertThat(errorOf(request().setAllExtensionNumbersOfType("mvccpb.Event"))).isZero();
    assertThat(errorOf(request())).isEqualTo(Status.Code.INVALID_ARGUMENT.value());
  }

  private int errorOf(ServerReflectionRequest.Builder request) throws Exception {
    return ask(request).getErrorResponse().getErrorCode();
  }

  @Test
  void aDynamicClientPutsAndGetsAKey() throws Exception {
    call("etcdserverpb.KV", "Put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");

    assertThat(call("etcdserverpb.KV", "Range", "{\"key\":\"YQ==\"}"))
        .contains("\"value\":\"Yg==\"");
  }

  @Test
  void theHealthServiceListsItsOneStatus() throws Exception {
    assertThat(call("grpc.health.v1.Health", "List", "{}"))
        .isEqualTo("{\"statuses\":{\"\":{\"status\":\"SERVING\"}}}");
  }

  private String call(String service, String name, String json) throws Exception {
    var method =
        fileOf(service)
            .findServiceByName(service.substring(service.lastIndexOf('.') + 1))
            .findMethodByName(name);
    var request = DynamicMessage.newBuilder(method.getInputType());
    JsonFormat.parser().merge(json, request);
    var descriptor =
        MethodDescriptor.newBuilder(
                ProtoUtils.<Message>marshaller(request.getDefaultInstanceForType()),
                ProtoUtils.<Message>marshaller(
                    DynamicMessage.getDefaultInstance(method.getOutputType())))
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(service + "/" + name)
            .build();
    var response =
        ClientCalls.blockingUnaryCall(channel, descriptor, CallOptions.DEFAULT, request.build());
    return JsonFormat.printer().omittingInsignificantWhitespace().print(response);
  }

  /** Links the file from one response, and checks that each part is also available by name. */
  private FileDescriptor fileOf(String symbol) throws Exception {
    var parts =
        ask(request().setFileContainingSymbol(symbol))
            .getFileDescriptorResponse()
            .getFileDescriptorProtoList();
    var files = new HashMap<String, FileDescriptorProto>();
    for (var part : parts) {
      var file = FileDescriptorProto.parseFrom(part);
      files.put(file.getName(), file);
      var byName = ask(request().setFileByFilename(file.getName())).getFileDescriptorResponse();
      assertThat(byName.getFileDescriptorProto(0)).isEqualTo(part);
    }
    return link(FileDescriptorProto.parseFrom(parts.getFirst()), files);
  }

  private static FileDescriptor link(
      FileDescriptorProto file, Map<String, FileDescriptorProto> files) throws Exception {
    var imports = new ArrayList<FileDescriptor>();
    for (var name : file.getDependencyList()) {
      imports.add(link(requireNonNull(files.get(name), name), files));
    }
    return FileDescriptor.buildFrom(file, imports.toArray(FileDescriptor[]::new));
  }
}
