package dev.keelson.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.member.testing.External;
import dev.keelson.server.EtcdFlags;
import dev.keelson.server.TestCluster;
import dev.keelson.server.config.ServerCommand;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives each of etcd's settings unusual values, as a flag and in a file. Where Keelson refuses one,
 * the real etcd must not start either. Each commit tries a seeded sample of the refusals.
 */
@Timeout(1800)
@Tag("full")
@Tag("safety")
class EtcdSettingsComparedTest {
  private static final int SAMPLE = Tier.choose(30, Integer.MAX_VALUE);

  private static final List<String> VALUES =
      List.of("", "0", "-1", "1", "0x10", "4294967296", "18446744073709551615", "-1s", "1ms", ",");

  /** With these etcd would contact other machines, or would not run a member. */
  private static final Pattern NOT_TRIED =
      Pattern.compile("discovery.*|config-file|version|help|distributed-tracing-address");

  /** Refused on purpose; docs/reference/flags.md has the reasons. */
  private static final Pattern DIFFERENCES =
      Pattern.compile(
          "(host-whitelist|log-outputs|.*-allowed-(cn|hostname))=,|max-request-bytes=0");

  @TempDir private Path directory;

  private record Setting(String name, String value, boolean inFile) {}

  @Test
  void whateverEtcdStartsWithIsAccepted() throws IOException {
    External.needsEtcd();
    try (var member = new EtcdFlags()) {
      Path work = directory.resolve("work");
      var refused = new ArrayList<Setting>();
      for (var setting : settings()) {
        if (keelson(member, work, setting) instanceof ServerCommand.Refused) {
          refused.add(setting);
        }
      }
      Collections.shuffle(refused, new Random(Seeds.one(EtcdSettingsComparedTest.class)));
      int count = Math.min(refused.size(), SAMPLE);
      assertThat(count).isPositive();

      var differences = new ArrayList<String>();
      for (var setting : refused.subList(0, count)) {
        if (etcdStarts(member, work, setting) && !isUnknownKey(member, work, setting)) {
          differences.add(setting + ": " + keelson(member, work, setting));
        }
      }
      assertThat(String.join("; ", differences)).isEmpty();
    }
  }

  /** etcd ignores keys that it does not know, so it even starts with a mapping as their value. */
  private static boolean isUnknownKey(EtcdFlags member, Path work, Setting setting)
      throws IOException {
    return setting.inFile && etcdStarts(member, work, new Setting(setting.name, "{a: b}", true));
  }

  private static boolean etcdStarts(EtcdFlags member, Path work, Setting setting)
      throws IOException {

    Files.writeString(Files.createDirectory(work).resolve("f"), file(member, work, setting));
    try (var etcd = RealEtcd.start(work, flags(member, work, setting))) {
      boolean serves = RealEtcd.serves(etcd);
      etcd.kill();
      return serves;
    } finally {
      TestCluster.delete(work);
    }
  }

  private static List<Setting> settings() throws IOException {
    var settings = new ArrayList<Setting>();
    try (var in = EtcdFlags.class.getResourceAsStream("/config/etcd-flags.txt")) {
      var text = new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      for (String line : text.lines().toList()) {
        String[] flag = line.substring(2).split("=", 2);
        var values = new ArrayList<>(VALUES);
        values.add(flag[1] + ",");
        for (String value : values.stream().distinct().toList()) {
          if (!NOT_TRIED.matcher(flag[0]).matches()
              && !DIFFERENCES.matcher(flag[0] + "=" + value).matches()) {
            settings.add(new Setting(flag[0], value, false));
            settings.add(new Setting(flag[0], value, true));
          }
        }
      }
    }
    return settings;
  }

  private static ServerCommand keelson(EtcdFlags member, Path work, Setting setting) {
    return ServerCommand.readAsEtcd(
        flags(member, work, setting), Map.of(), _ -> file(member, work, setting));
  }

  private static List<String> flags(EtcdFlags member, Path work, Setting setting) {
    return setting.inFile
        ? List.of("--config-file=f")
        : all(member, work, setting).entrySet().stream()
            .map(entry -> "--" + entry.getKey() + "=" + entry.getValue())
            .toList();
  }

  private static String file(EtcdFlags member, Path work, Setting setting) {
    var yaml = new StringBuilder();
    all(member, work, setting)
        .forEach(
            (key, value) ->
                yaml.append(
                    (value.contains(",") ? "%s: '%s'\n" : "%s: %s\n").formatted(key, value)));
    return yaml.toString();
  }

  private static Map<String, String> all(EtcdFlags member, Path work, Setting setting) {
    var all = new LinkedHashMap<String, String>();
    for (String flag :
        member.of("m", work.resolve("data"), "--heartbeat-interval=10", "--election-timeout=100")) {
      String[] parts = flag.substring(2).split("=", 2);
      all.put(parts[0], parts[1]);
    }
    all.put(setting.name, setting.value);
    return all;
  }
}
