package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.DowngradeResponse;

/**
 * A step of a downgrade.
 *
 * @param step {@code validate}, {@code enable} or {@code cancel}
 */
public record DowngradeAnswer(String step, DowngradeResponse message) implements Answer {
  @Override
  public void simple(Output out) {
    out.line("Downgrade " + step + " success, cluster version " + message.getVersion());
  }

  @Override
  public String json() {
    return JsonObject.of(
        json -> json.header(message.getHeader()).text("version", message.getVersion()));
  }
}
