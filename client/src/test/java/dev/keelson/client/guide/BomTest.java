package dev.keelson.client.guide;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The recommended dependencies of other projects are those that this build uses. */
class BomTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Pattern VERSION = Pattern.compile("<([\\w-]+\\.version)>([^<]+)</\\1>");

  @Test
  void theBomHasTheVersionsThatTheBuildUses() throws IOException {
    Map<String, String> told = versions("integrations/bom/pom.xml");

    assertThat(told).containsOnlyKeys("grpc.version", "netty.version", "protobuf.version");
    assertThat(versions("pom.xml")).containsAllEntriesOf(told);
  }

  private static Map<String, String> versions(String pom) throws IOException {
    var versions = new TreeMap<String, String>();
    VERSION
        .matcher(Files.readString(ROOT.resolve(pom)))
        .results()
        .forEach(found -> versions.put(found.group(1), found.group(2)));
    return versions;
  }
}
