package dev.keelson.cli.ctl;

import dev.keelson.server.api.http.ApiVersions;

/** {@code version} of etcdctl and etcdutl: the one whose commands these are. */
final class VersionCommand implements LocalCommand {
  @Override
  public String name() {
    return "version";
  }

  @Override
  public String summary() {
    return "print the version";
  }

  @Override
  public int run(Arguments arguments, Session session) {
    session.out().line(session.call().program().text() + " version: " + ApiVersions.SERVER);
    int patch = ApiVersions.SERVER.lastIndexOf('.');
    session.out().line("API version: " + ApiVersions.SERVER.substring(0, patch));
    return 0;
  }
}
