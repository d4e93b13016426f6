package dev.keelson.server.config;

import java.util.Optional;

/** Builds the settings of tracing. As in etcd, they count only where it is switched on. */
record TracingBuilder(TypedSettings typed) {
  private static final int MILLION = 1_000_000;
  private static final String SCHEME = "http://";

  Optional<ServerConfig.Tracing> tracing() throws ConfigException {
    if (!typed.isOn(Flag.ENABLE_DISTRIBUTED_TRACING)) {
      return Optional.empty();
    }
    String service = typed.stripped(Flag.DISTRIBUTED_TRACING_SERVICE_NAME);
    if (service.isEmpty()) {
      throw typed.refuse(Flag.DISTRIBUTED_TRACING_SERVICE_NAME, "must not be empty");
    }
    return Optional.of(
        new ServerConfig.Tracing(
            address(),
            service,
            typed.stripped(Flag.DISTRIBUTED_TRACING_INSTANCE_ID),
            (int) typed.number(Flag.DISTRIBUTED_TRACING_SAMPLING_RATE, 0, MILLION)));
  }

  /** Programs name their collector by a URL too, so a scheme may stand before the address. */
  private String address() throws ConfigException {
    String text = typed.stripped(Flag.DISTRIBUTED_TRACING_ADDRESS);
    var url = url(text.contains("://") ? text : SCHEME + text);
    if (!url.scheme().equals("http") || url.port() == 0) {
      throw refuse(
          "must have the form host:port; TLS connections to the collector are not supported");
    }
    return url.toString().substring(SCHEME.length());
  }

  private MemberUrl url(String text) throws ConfigException {
    try {
      return MemberUrl.parse(text);
    } catch (ConfigException e) {
      throw refuse(e.line());
    }
  }

  private ConfigException refuse(String reason) {
    return typed.refuse(Flag.DISTRIBUTED_TRACING_ADDRESS, reason);
  }
}
