package dev.keelson.server.api.port;

import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.api.http.ConsoleFiles;
import dev.keelson.server.api.http.ConsoleRoute;
import dev.keelson.server.api.http.HealthEndpoint;
import dev.keelson.server.api.http.HealthReads;
import dev.keelson.server.api.http.HttpEndpoint;
import dev.keelson.server.api.http.HttpRoutes;
import dev.keelson.server.api.http.HttpService;
import dev.keelson.server.api.http.ProbeEndpoint;
import dev.keelson.server.api.service.ServiceDependencies;
import dev.keelson.server.config.HttpPolicy;
import java.util.HashMap;
import java.util.Map;

/** What each kind of listener serves over HTTP. */
record PortRoutes(
    ClientPortConfig config,
    ServiceDependencies dependencies,
    HttpService gateway,
    ConsoleFiles console) {
  private static final String GRPC_ALONE =
      "This port serves only gRPC. HTTP is served on --listen-client-http-urls.\n";

  HttpRoutes of(Listener listener) {
    return switch (listener.serves()) {
      case EVERYTHING, HTTP ->
          everything()
              .with(
                  new ConsoleRoute(
                      console, config.http(), listener.isLocal(), this::isAuthEnabled));
      case GRPC -> HttpRoutes.none(GRPC_ALONE);
      case MONITORING ->
          new HttpRoutes(monitoring(), Map.of(), HttpPolicy.OPEN, dependencies.joined());
    };
  }

  private HttpRoutes everything() {
    var endpoints = monitoring();
    endpoints.put("/version", query -> ApiVersions.answer(query, dependencies.version().get()));
    Map<String, HttpService> services =
        config.http().gateway() ? Map.of("/v3/", gateway, "/v3beta/", gateway) : Map.of();
    return new HttpRoutes(endpoints, services, config.http(), dependencies.joined());
  }

  private Map<String, HttpEndpoint> monitoring() {
    var reads =
        new HealthReads(
            dependencies.replica(),
            dependencies.views(),
            dependencies.alarms(),
            dependencies.failure(),
            dependencies.monitoring().standstill(),
            dependencies.joined());
    var endpoints = new HashMap<>(ProbeEndpoint.routes(reads));
    endpoints.put(
        "/health",
        new HealthEndpoint(reads, dependencies.monitoring().health(), this::hasCertificateProblem));
    endpoints.put("/metrics", dependencies.monitoring().endpoint());
    return endpoints;
  }

  private boolean isAuthEnabled() {
    return dependencies.auth().published().current().enabled();
  }

  private boolean hasCertificateProblem() {
    return config.security().flatMap(security -> security.problem().get()).isPresent();
  }
}
