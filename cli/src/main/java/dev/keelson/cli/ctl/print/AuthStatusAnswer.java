package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.AuthStatusResponse;

/** Whether authentication is on. */
public record AuthStatusAnswer(AuthStatusResponse message) implements Answer {
  @Override
  public void simple(Output out) {
    out.line("Authentication Status: " + message.getEnabled());
    out.line("AuthRevision: " + Long.toUnsignedString(message.getAuthRevision()));
  }

  @Override
  public String json() {
    return JsonObject.of(
        json ->
            json.header(message.getHeader())
                .flag("enabled", message.getEnabled())
                .unsigned("authRevision", message.getAuthRevision()));
  }
}
