package dev.keelson.system.manual;

import dev.keelson.machine.net.ReservedPort;
import dev.keelson.member.testing.Members;
import dev.keelson.member.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The machines of a page, all on loopback. Each has a directory as its file system, 10.0.0.N
 * becomes 127.0.1.N, and etcd's ports become reserved ones.
 */
final class Site implements AutoCloseable {
  private static final Pattern PORT = Pattern.compile("(?<=:)\\d?23(?:79|80|81)\\b");
  private static final Pattern DIRECTORY = Pattern.compile("(?<=^|[\\s=])/(?:etc|var/lib)/");

  private final Path root;
  private final Map<String, Integer> ports = new HashMap<>();
  private final List<ReservedPort> reserved = new ArrayList<>();
  private final List<TestProcess> processes = new ArrayList<>();

  Site(Path root) throws IOException {
    this.root = root;
    Files.createDirectories(bin());
    Files.createSymbolicLink(bin().resolve("keelson"), Members.launcher());
    // "scp FILE HOST:" copies to the home directory of that machine.
    Path scp = bin().resolve("scp");
    Files.writeString(scp, "#!/bin/sh\nexec cp \"$1\" '" + root + "'/\"${2%:}/home/\"\n");
    Files.setPosixFilePermissions(scp, PosixFilePermissions.fromString("rwx------"));
  }

  Path bin() {
    return root.resolve("bin");
  }

  /** A machine with this address in the manual. */
  Terminal machine(String address) throws IOException {
    return new Terminal(this, root.resolve(localize(address, root)));
  }

  /** Uses the ports of {@code keelson up --port-base=base} for those of its default. */
  void usePortBase(int base) {
    ports.putAll(Map.of("2379", base, "22379", base + 20_000, "32379", base + 30_000));
  }

  /** Replaces the hosts, ports and directories in a text of the manual, and nothing else. */
  String localize(String text, Path machine) {
    String local =
        PORT.matcher(text.replace("10.0.0.", "127.0.1."))
            .replaceAll(port -> ports.computeIfAbsent(port.group(), _ -> reserve()).toString());
    return DIRECTORY
        .matcher(local)
        .replaceAll(machine + "$0")
        .replace("/mnt/", root + "/mnt/")
        .replace("/usr/bin/keelson", bin() + "/keelson");
  }

  private int reserve() {
    reserved.add(ReservedPort.any());
    return reserved.getLast().number();
  }

  TestProcess start(String script, Map<String, String> variables, Path directory) {
    Path log = root.resolve("command-" + processes.size() + ".log");
    var all = new HashMap<>(Members.launcherVariables());
    all.putAll(variables);
    var process = new TestProcess(List.of("bash", "-c", script), all, directory, log);
    processes.add(process);
    process.start();
    return process;
  }

  @Override
  public void close() {
    processes.reversed().forEach(TestProcess::close);
    reserved.forEach(ReservedPort::close);
  }
}
