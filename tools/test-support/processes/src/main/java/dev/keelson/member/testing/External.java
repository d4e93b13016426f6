package dev.keelson.member.testing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.keelson.testing.MissingPrivilege;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * What tests take from the machine and not from this build. A test whose need is missing is
 * skipped, and says what it lacks; {@code .ci/run} installs all of it and lists what was skipped.
 */
public final class External {
  public static final Path ETCD = Path.of("/usr/bin/etcd");
  public static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");
  public static final Path PYTHON = Path.of("/usr/bin/python3");

  /** The etcd that oracles compare with: Debian's, unless {@code -Dkeelson.etcd} names another. */
  public static final Path REFERENCE_ETCD =
      Path.of(System.getProperty("keelson.etcd", ETCD.toString()));

  private External() {}

  public static void needsEtcd() {
    assumeTrue(Files.isExecutable(ETCD), "needs " + ETCD + ": Debian's package etcd-server");
  }

  public static void needsEtcdctl() {
    assumeTrue(Files.isExecutable(ETCDCTL), "needs " + ETCDCTL + ": Debian's package etcd-client");
  }

  /** A client for {@link #PYTHON}. */
  public static void needsPythonEtcd3() {
    assumeTrue(
        Files.isDirectory(Path.of("/usr/lib/python3/dist-packages/etcd3")),
        "needs Debian's package python3-etcd3");
  }

  /** A program that Debian has in a package of the same name. */
  public static void needsProgram(String name) {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin", name)), "needs /usr/bin/" + name);
  }

  /** A server with the protocol of S3: on the path, or where {@code .ci/run} has put it. */
  public static Path needsMinio() {
    String path = System.getenv().getOrDefault("PATH", "");
    var places =
        Stream.concat(
            Stream.of(Path.of(System.getProperty("keelson.root", "."), ".keelson", "minio", "bin")),
            Stream.of(path.split(File.pathSeparator, -1)).map(Path::of));
    var found = places.map(place -> place.resolve("minio")).filter(Files::isExecutable).findFirst();
    assumeTrue(found.isPresent(), "needs minio on the path: conda-forge's package minio-server");
    return found.orElseThrow();
  }

  /**
   * @param mounted whether the test could mount what it needs
   */
  public static void needsMount(boolean mounted) {
    MissingPrivilege.skipUnless(mounted, "needs to mount a tmpfs: root with CAP_SYS_ADMIN");
  }
}
