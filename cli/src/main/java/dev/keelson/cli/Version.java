package dev.keelson.cli;

import dev.keelson.server.api.http.ApiVersions;
import dev.keelson.server.cluster.version.BuildVersion;

/** The text of {@code keelson version}. */
final class Version {
  private Version() {}

  /** The version for the log. */
  static String line() {
    var build = BuildVersion.current();
    return "version=%s commit=%s committed=%s java=%s"
        .formatted(build.version(), build.commit(), build.committed(), Runtime.version());
  }

  /** The text of {@code etcd --version}; installers look for its first line. */
  static String ofEtcd() {
    return "etcd Version: " + ApiVersions.SERVER + "\n" + text();
  }

  static String text() {
    var build = BuildVersion.current();
    String builder = System.getProperty("keelson.native.builder");
    return """
    keelson %s
    commit %s of %s
    etcd API 3.7
    java %s%s\
    """
        .formatted(
            build.version(),
            build.commit(),
            build.committed(),
            Runtime.version(),
            builder == null ? "" : "\nnative program built by " + builder);
  }
}
