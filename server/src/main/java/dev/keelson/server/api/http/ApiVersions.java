package dev.keelson.server.api.http;

import dev.keelson.server.cluster.version.BuildVersion;
import dev.keelson.server.cluster.version.ClusterVersion;

/**
 * The version of the etcd API that this server implements. Clients choose features by it, so it is
 * not Keelson's own version.
 */
public final class ApiVersions {
  /** Reported as etcd's server version; Kubernetes parses it as a semantic version. */
  public static final String SERVER = "3.7.1";

  /** Of the database files that clients save. */
  public static final String STORAGE = "3.7.0";

  private ApiVersions() {}

  /** A version of clusters as a semantic version; empty before there is one. */
  public static String patched(int minor) {
    return minor == 0 ? "" : ClusterVersion.text(minor) + ".0";
  }

  /** Answers GET /version: etcd's fields, then Keelson's own version. */
  public static void answer(HttpQuery query, ClusterVersion cluster) {
    var build = BuildVersion.current();
    String version = patched(cluster.minor());
    query
        .reply()
        .accept(
            HttpReply.json(
                """
                {"etcdserver":"%s","etcdcluster":"%s","storage":"%s",\
                "keelson":"%s","commit":"%s","committed":"%s"}\
                """
                    .formatted(
                        SERVER,
                        cluster.isDecided() ? version : "not_decided",
                        cluster.isDecided() ? version : "unknown",
                        build.version(),
                        build.commit(),
                        build.committed())));
  }
}
