package dev.keelson.server.api.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.backup.BackupsGrpc;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.LeaseGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.WatchGrpc;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.migration.MigrationGrpc;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.timeline.TimelineGrpc;
import dev.keelson.api.v3electionpb.ElectionGrpc;
import dev.keelson.api.v3lockpb.LockGrpc;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.api.port.TestPort;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ClientServicesTest {
  private static final List<ServiceDescriptor> ETCD =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor());

  private static Collection<ApiMethod<?, ?>> declared() {
    try (var port = TestPort.start()) {
      return port.services().methods();
    }
  }

  private static List<String> namesOf(Stream<ServiceDescriptor> services) {
    return services
        .flatMap(service -> service.getMethods().stream())
        .map(MethodDescriptor::getFullMethodName)
        .toList();
  }

  /** And with it the right that it takes: without one it could not be declared. */
  @Test
  void everyMethodOfTheApiIsDeclaredAndNothingElse() {
    var own =
        Stream.of(
            HealthGrpc.getServiceDescriptor(),
            MigrationGrpc.getServiceDescriptor(),
            InspectGrpc.getServiceDescriptor(),
            QuotaGrpc.getServiceDescriptor(),
            BackupsGrpc.getServiceDescriptor(),
            TimelineGrpc.getServiceDescriptor());
    var api = Stream.concat(ETCD.stream(), own);

    var untyped =
        Stream.of(
            "grpc.health.v1.Health/List",
            "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo");

    var ofMembers = TestPort.MISSING_METHODS.stream();

    assertThat(Stream.concat(declared().stream().map(ApiMethod::name), ofMembers))
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(namesOf(api).stream(), untyped).toList());
  }

  @Test
  @Tag("GW1")
  void everyMethodOfEtcdHasAPathButRangeStream() {
    var withPath =
        declared().stream()
            .filter(method -> !method.paths().isEmpty() && !method.name().startsWith("keelson."));

    assertThat(withPath.map(ApiMethod::name))
        .containsExactlyInAnyOrderElementsOf(
            namesOf(ETCD.stream()).stream()
                .filter(name -> !name.equals("etcdserverpb.KV/RangeStream"))
                .toList());
  }

  @Test
  void noPathLeadsToTwoMethods() {
    assertThat(declared().stream().flatMap(method -> method.paths().stream()))
        .doesNotHaveDuplicates();
  }
}
