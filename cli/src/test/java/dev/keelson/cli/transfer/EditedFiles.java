package dev.keelson.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;

/** Files of each format with the mistakes that people make, and what the console reads in them. */
final class EditedFiles {
  private static final List<String> FILES =
      List.of(
          "{'keelson_export':1,'prefix':'/a/','keys':[{'key':'/a/1','value':'café'},"
              + "{'key':'/a/2','value':['x\\n','y']},"
              + "{'key_base64':'L2Ev/w==','lease':'1f','value_base64':'AAE='}]}",
          "{'header':{'revision':2},'kvs':[{'key':'YQ==','version':1,'value':'b25l'},"
              + "{'key':'Yg==','lease':7587880000000000001},{'key':'Yw=='}],'count':3}",
          "[{'key':'app/','flags':0,'value':''},{'key':'app/é','flags':42,'value':'ODA='}]");
  private static final List<String> TYPED =
      List.of(
          ("'enabled' 'true' '0' '1' 0 1.0 -1 null true '' [] {} '/a/1' '\\ud800' 'C:\\dir'"
                  + " 'a\tb' 'vlaue' 'value' 'value_base64' 'lease' 'prefix' 'more' plain ,")
              .split(" ", -1));
  private static final Pattern TOKEN = Pattern.compile("'[^']*'|\\d+");
  private static final Pattern FIELD = Pattern.compile("'\\w+':('[^']*'|\\d+),|[,\\]}]");

  private EditedFiles() {}

  static byte[] any(Random random) {
    String text = FILES.get(random.nextInt(FILES.size()));
    for (int edits = random.nextInt(3); edits > 0; edits--) {
      boolean retypes = random.nextBoolean();
      var places = (retypes ? TOKEN : FIELD).matcher(text).results().toList();
      var place = places.get(random.nextInt(places.size()));
      String typed =
          retypes
              ? TYPED.get(random.nextInt(TYPED.size()))
              : place.group().repeat(2 * random.nextInt(2));
      text = text.substring(0, place.start()) + typed + text.substring(place.end());
    }
    var charsets =
        List.of(
            UTF_8,
            UTF_8,
            StandardCharsets.UTF_16,
            StandardCharsets.UTF_16LE,
            StandardCharsets.ISO_8859_1);
    return text.replace('\'', '"')
        .replace(",", random.nextBoolean() ? ",\r\n" : ", ")
        .getBytes(charsets.get(random.nextInt(charsets.size())));
  }

  /** Returns a line for each file: "refused", or its keys without a lease, in hexadecimal. */
  static List<String> readByThePage(List<Path> files) throws IOException, InterruptedException {
    var command =
        new ArrayList<>(
            List.of(
                "node",
                System.getProperty("keelson.root")
                    + "/common/console/src/test/js/support/read-files.js"));
    files.forEach(file -> command.add(file.toString()));
    Process node;
    try {
      node = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      return Assumptions.abort("needs Node.js");
    }
    String output = new String(node.getInputStream().readAllBytes(), UTF_8);
    assertThat(node.waitFor()).as(output).isZero();
    return output.lines().toList();
  }
}
