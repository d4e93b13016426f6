package dev.keelson.tls;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Servers whose certificates were verified before, by the same authorities. Their verdict is kept
 * in a file of the user, as reaching it takes longer than the rest of a command. It holds for the
 * same bytes alone: those of the file of authorities, of the whole chain, and of the host's name.
 *
 * <p>A file that others might have written is not believed. Not thread-safe.
 */
final class KnownServers {
  /** More are forgotten, the oldest first. */
  static final int MAX_SERVERS = 100;

  private static final int MAX_BYTES = 4 << 20;

  /** Another Java may judge otherwise. */
  private static final String JUDGE = "1 " + Runtime.version();

  private static final Set<PosixFilePermission> OWN = PosixFilePermissions.fromString("rwx------");
  private static final int OTHERS_WRITE = 0_022;

  private final Path directory;
  private final Path file;
  private final byte[] authorities;
  private final InstantSource clock;
  private final Map<String, Server> servers = new LinkedHashMap<>();

  /** A chain in DER, and when it was valid. */
  private record Server(long from, long until, List<byte[]> chain) {}

  private KnownServers(Path directory, byte[] authorities, InstantSource clock) {
    this.directory = directory;
    // Only a name: the content is compared.
    this.file = directory.resolve("tls-" + Integer.toHexString(Arrays.hashCode(authorities)));
    this.authorities = authorities;
    this.clock = clock;
  }

  /**
   * Reads what is known of the servers of these authorities.
   *
   * @param home the user's
   * @param authorities the content of their file
   */
  static KnownServers read(Path home, byte[] authorities, InstantSource clock) {
    Path directory = home.resolve(".cache").resolve("keelson");
    var known = new KnownServers(directory, authorities, clock);
    try {
      known.read();
    } catch (IOException | UnsupportedOperationException e) {
      known.servers.clear(); // they are verified again
    }
    return known;
  }

  private void read() throws IOException {
    if (!Files.exists(file) || !isOwn(directory) || !isOwn(file)) {
      return;
    }
    try (var in = new DataInputStream(Files.newInputStream(file))) {
      if (!in.readUTF().equals(JUDGE) || !Arrays.equals(bytes(in), authorities)) {
        return;
      }
      for (int left = in.readInt(); left > 0; left--) {
        String host = in.readUTF();
        long from = in.readLong();
        long until = in.readLong();
        var chain = new ArrayList<byte[]>();
        for (int more = in.readInt(); more > 0; more--) {
          chain.add(bytes(in));
        }
        servers.put(host, new Server(from, until, chain));
      }
    }
  }

  private static byte[] bytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > MAX_BYTES) {
      throw new IOException("damaged");
    }
    byte[] bytes = in.readNBytes(length);
    if (bytes.length < length) {
      throw new IOException("cut off");
    }
    return bytes;
  }

  /** Whether it belongs to the user of this process, and nobody else may write it. */
  private static boolean isOwn(Path path) throws IOException {
    var attributes = Files.readAttributes(path, "unix:uid,mode");
    Object user = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    return user.equals(attributes.get("uid"))
        && attributes.get("mode") instanceof Integer mode
        && (mode & OTHERS_WRITE) == 0;
  }

  /** Whether any server of these authorities is known, so that their file can be used. */
  boolean any() {
    return !servers.isEmpty();
  }

  /** Whether this host has shown the same chain before, and all of it is valid still. */
  boolean knows(String host, byte[][] chain) {
    Server known = servers.get(host);
    long now = clock.instant().getEpochSecond();
    return known != null
        && known.from() <= now
        && now < known.until()
        && Arrays.deepEquals(known.chain().toArray(), chain);
  }

  /**
   * Remembers a chain that was found to be valid now. Where that is impossible, nothing happens.
   */
  void add(String host, byte[][] chain, Instant until) {
    servers.remove(host);
    long now = clock.instant().getEpochSecond();
    servers.put(host, new Server(now, until.getEpochSecond(), List.of(chain)));
    if (servers.size() > MAX_SERVERS) {
      servers.remove(servers.keySet().iterator().next());
    }
    try {
      write();
    } catch (IOException | UnsupportedOperationException e) {
      // The next command verifies it again.
    }
  }

  private void write() throws IOException {
    var content = new ByteArrayOutputStream();
    var out = new DataOutputStream(content);
    out.writeUTF(JUDGE);
    write(out, authorities);
    out.writeInt(servers.size());
    for (var entry : servers.entrySet()) {
      Server server = entry.getValue();
      out.writeUTF(entry.getKey());
      out.writeLong(server.from());
      out.writeLong(server.until());
      out.writeInt(server.chain().size());
      for (byte[] certificate : server.chain()) {
        write(out, certificate);
      }
    }
    var attribute = PosixFilePermissions.asFileAttribute(OWN);
    Files.createDirectories(directory, attribute);
    // Others may read it meanwhile: they see the old content or the new one.
    Path next = file.resolveSibling(file.getFileName() + "." + ProcessHandle.current().pid());
    Files.deleteIfExists(next);
    Files.createFile(next, attribute);
    Files.write(next, content.toByteArray());
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static void write(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeInt(bytes.length);
    out.write(bytes);
  }
}
