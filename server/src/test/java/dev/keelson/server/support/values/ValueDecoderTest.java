package dev.keelson.server.support.values;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import dev.keelson.server.support.values.DecodedValue.Format;
import dev.keelson.testing.Seeds;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

@Tag("safety")
class ValueDecoderTest {
  private static final String PASSWORD = "correct-horse-battery";
  private static final String ENCODED =
      Base64.getEncoder().encodeToString(PASSWORD.getBytes(UTF_8));
  private static final ByteString KEY = text("/key");
  private static final Gson GSON = new GsonBuilder().serializeNulls().create();

  private final ValueDecoder decoder = new ValueDecoder(List.of(text("/vault/")));

  /** What an API server stored, and what kubectl printed for it, without the resource version. */
  record Stored(ByteString key, ByteString value, JsonElement kubectl) {}

  /** The Inspect thread has no share of the memory budget for copies. */
  @Test
  void largeTextIsNotCopied() {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    for (String start : List.of("€", "{\"€")) {
      var value = text(start + "x".repeat(8 << 20));
      long before = threads.getCurrentThreadAllocatedBytes();

      assertThat(decoder.isMasked(KEY, value)).isFalse();
      assertThat(decoder.decode(KEY, value, false).format()).isEqualTo(Format.TEXT);
      assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(value.size());
    }
  }

  @Test
  void everyKindOfObjectReadsAsKubectlPrintsIt() throws IOException {
    int compared = 0;
    var differences = new ArrayList<String>();
    for (var object : objects()) {
      Object yaml = new Yaml().load(decoder.decode(object.key, object.value, true).text());
      var printed = GSON.toJsonTree(yaml).getAsJsonObject();
      var expected = object.kubectl.getAsJsonObject();
      // The API server converts some types from the version in which it stores them.
      if (printed.get("apiVersion").equals(expected.get("apiVersion"))) {
        compare(object.key.toStringUtf8(), printed, expected, differences);
        compared++;
      }
    }
    assertThat(differences).isEmpty();
    assertThat(compared).isGreaterThan(60);
  }

  private static void compare(
      String path, @Nullable JsonElement ours, @Nullable JsonElement kubectl, List<String> found) {
    if (ours instanceof JsonObject left && kubectl instanceof JsonObject right) {
      for (String name : Sets.union(left.keySet(), right.keySet())) {
        compare(path + "." + name, left.get(name), right.get(name), found);
      }
    } else if (!Objects.equals(ours, kubectl)) {
      found.add(path + ": " + ours + " instead of " + kubectl + "\n");
    }
  }

  @Test
  void aDeploymentHasTheLayoutOfKubectl() throws IOException {
    var deployment = object("/registry/deployments/default/rich");

    var decoded = decoder.decode(deployment.key, deployment.value, false);

    assertThat(decoded.description()).isEqualTo("apps/v1 Deployment (protobuf)");
    assertThat(decoded.format()).isEqualTo(DecodedValue.Format.KUBERNETES_PROTOBUF);
    assertThat(decoded.text())
        .startsWith("apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  annotations:\n")
        .contains("    flag: \"true\"\n", "    note: |\n      two\n      lines\n")
        .contains("      containers:\n      - args:\n        - \"\"\n        - -x\n")
        .endsWith("status: {}\n");
  }

  @ParameterizedTest
  @CsvSource({"y", "Y", "n", "N", "yes", "off"})
  void aStringThatKubectlWouldReadAsABooleanIsQuoted(String word) throws UndecodableException {
    var labels = new JsonObject();
    labels.addProperty(word, word);

    assertThat(Rendering.yaml(labels)).isEqualTo("\"%s\": \"%s\"\n".formatted(word, word));
  }

  @Test
  void aSecretIsMaskedUnderAnyKeyAndInAnyEncoding() throws IOException {
    var secret = object("/registry/secrets/default/applied");
    String json = secret.kubectl.toString();
    var cbor =
        ByteString.fromHex("d9d9f7a3")
            .concat(text("DkindFSecretJapiVersionBv1Ddata"))
            .concat(ByteString.fromHex("a1417055"))
            .concat(text(PASSWORD));

    for (var value : List.of(secret.value, text(json), cbor)) {
      for (var key : List.of(secret.key, KEY)) {
        var masked = decoder.decode(key, value, false);
        assertThat(masked.text()).contains("kind: Secret").doesNotContain(PASSWORD, ENCODED);
        assertThat(masked.masked()).isTrue();
        assertThat(decoder.isMasked(key, value)).isTrue();
        assertThat(decoder.decode(key, value, true).text()).contains(PASSWORD);
      }
    }
  }

  @Test
  void aTruncatedSecretIsMaskedAsAWhole() throws IOException {
    var secret = object("/registry/secrets/default/applied").value;
    var truncated = secret.substring(0, secret.size() - 20);

    assertThat(decoder.decode(KEY, truncated, false).format()).isEqualTo(Format.HIDDEN);
    assertThat(decoder.isMasked(KEY, truncated)).isTrue();
    assertThat(decoder.decode(KEY, truncated, true).format()).isEqualTo(Format.BINARY);
  }

  @ParameterizedTest
  @CsvSource({"/vault/a, password", "/registry/secrets/a, password", "/registry/secrets/a, [1]"})
  void anyValueUnderAMaskedPrefixIsHidden(String key, String value) {
    assertThat(decoder.decode(text(key), text(value), false).text()).isEqualTo("<masked>\n");
    assertThat(decoder.isMasked(text(key), text(value))).isTrue();
    assertThat(decoder.decode(text(key), text(value), true).masked()).isFalse();
  }

  @Test
  void anEncryptedValueNamesItsProviderAndKey() {
    var value = text("k8s:enc:aescbc:v1:key1:").concat(ByteString.fromHex("ff003a"));

    assertThat(decoder.decode(text("/registry/secrets/a/b"), value, false).text())
        .isEqualTo("provider: aescbc v1\nkey: key1\n");
  }

  @Test
  void jsonKeepsItsOrderAndItsNumbers() {
    var decoded = decode(text("{\"b\":12345678901234567890.10,\"a\":[null,\"<\"]}"));

    assertThat(decoded.text())
        .isEqualTo(
            "{\n  \"b\": 12345678901234567890.10,\n  \"a\": [\n    null,\n    \"<\"\n  ]\n}\n");
    assertThat(decoded.format()).isEqualTo(DecodedValue.Format.JSON);
  }

  /** Examples from RFC 8949, appendix A. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "831bffffffffffffffff3903e7f93e00 | [18446744073709551615,-1000,1.5]",
        "9f018202039f0405ffff | [1,[2,3],[4,5]]",
        "bf6346756ef563416d7421ff | {\"Fun\":true,\"Amt\":-2}",
        "817f657374726561646d696e67ff | [\"streaming\"]",
        "82d64161f6 | [\"YQ==\",null]"
      })
  void cborIsShownAsJson(String hex, String json) {
    assertThat(decode(ByteString.fromHex(hex)).text().replaceAll("\\s", "")).isEqualTo(json);
  }

  @Test
  void otherValuesAreTextOrHex() {
    assertThat(decode(text("grüße\n")).text()).isEqualTo("grüße\n");
    assertThat(decode(text("{\"a\":1,}")).note()).contains("not valid JSON");
    assertThat(decode(ByteString.fromHex("00ff41")).text())
        .matches("00000000  00 ff 41 +\\.\\.A\n");
  }

  @Test
  void aValueThatWouldTakeMuchMemoryStaysUndecoded() {
    assertThat(decode(text("[".repeat(100_000))).note()).contains("100 levels");
    assertThat(decode(text("[" + "0,".repeat(200_000) + "0]")).note()).contains("200000 elements");
    assertThat(decode(text("[".repeat(99) + "0,".repeat(50_000) + "0" + "]".repeat(99))).note())
        .contains("deeply nested");
    assertThat(decode(ByteString.fromHex("d9d9f79b7fffffffffffffff")).note()).contains("CBOR");
  }

  @Test
  void corruptValuesNeverFailAndAreSearchedOnlyIfTheyAreShown() throws IOException {
    long seed = Seeds.one(ValueDecoderTest.class);
    var random = new Random(seed);
    var objects = objects();
    for (int round = 0; round < 2_000; round++) {
      var object = objects.get(random.nextInt(objects.size()));
      byte[] bytes = object.value.toByteArray();
      for (int flips = random.nextInt(4); flips >= 0; flips--) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      }
      var value = ByteString.copyFrom(bytes);

      assertThat(decoder.isMasked(object.key, value))
          .as("seed %d, round %d", seed, round)
          .isEqualTo(decoder.decode(object.key, value, false).masked());
    }
  }

  private DecodedValue decode(ByteString value) {
    return decoder.decode(KEY, value, false);
  }

  static Stored object(String key) throws IOException {
    return objects().stream().filter(one -> one.key.equals(text(key))).findAny().orElseThrow();
  }

  static List<Stored> objects() throws IOException {
    var resource = ValueDecoderTest.class.getResourceAsStream("kubernetes-1.34.3.jsonl.gz");
    try (var in = new GZIPInputStream(requireNonNull(resource))) {
      return new String(in.readAllBytes(), UTF_8)
          .lines()
          .map(line -> JsonParser.parseString(line).getAsJsonObject())
          .map(
              line ->
                  new Stored(
                      text(line.get("key").getAsString()),
                      ByteString.copyFrom(
                          Base64.getDecoder().decode(line.get("stored").getAsString())),
                      line.get("kubectl")))
          .toList();
    }
  }

  private static ByteString text(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
