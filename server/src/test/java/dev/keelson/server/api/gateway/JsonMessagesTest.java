package dev.keelson.server.api.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.LeaseGrantRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.testing.Seeds;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class JsonMessagesTest {
  private final JsonMessages json = new JsonMessages();

  @Tag("GW2")
  @Test
  void namesAreTakenAsWrittenInTheProtoOrInCamelCase() throws JsonException {
    assertThat(range("{\"range_end\":\"Zm9v\",\"keys_only\":true}"))
        .isEqualTo(range("{\"rangeEnd\":\"Zm9v\",\"keysOnly\":true}"));
    assertThat(grant("{\"ID\":\"7\",\"TTL\":9}").getID()).isEqualTo(7);
  }

  @Tag("GW2")
  @Test
  void unknownFieldsAreIgnoredAndNullIsUnset() throws JsonException {
    assertThat(range("{\"foo\":{\"a\":[1,{}]},\"key\":null,\"limit\":3}"))
        .isEqualTo(RangeRequest.newBuilder().setLimit(3).build());
  }

  @Tag("GW3")
  @ParameterizedTest
  @ValueSource(strings = {"+/8=", "+/8", "-_8=", "-_8"})
  void bytesComeInEitherAlphabetWithOrWithoutPadding(String text) throws JsonException {
    assertThat(range("{\"key\":\"" + text + "\"}").getKey())
        .isEqualTo(ByteString.copyFrom(new byte[] {(byte) 0xfb, (byte) 0xff}));
  }

  @Tag("GW4")
  @ParameterizedTest
  @ValueSource(strings = {"10", "\"10\"", "1e1", "10.0", "\"1e1\"", "100e-1"})
  void integersComeAsTextOrNumber(String text) throws JsonException {
    assertThat(range("{\"limit\":" + text + "}").getLimit()).isEqualTo(10);
  }

  @Tag("GW5")
  @ParameterizedTest
  @ValueSource(strings = {"\"DESCEND\"", "2"})
  void enumsComeByNameOrNumber(String text) throws JsonException {
    assertThat(range("{\"sort_order\":" + text + "}").getSortOrder())
        .isEqualTo(RangeRequest.SortOrder.DESCEND);
  }

  @Tag("GW5")
  @Test
  void namesOfNoEnumValueAreIgnoredAndNumbersPass() throws JsonException {
    assertThat(range("{\"sort_order\":\"NOPE\"}")).isEqualTo(RangeRequest.getDefaultInstance());
    assertThat(range("{\"sort_order\":77}").getSortOrderValue()).isEqualTo(77);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"%%%\"}",
        "{\"key\":\"Zm9v\",\"key\":\"Zm9v\"}",
        "{\"range_end\":\"Zm9v\",\"rangeEnd\":\"Zm9v\"}",
        "{\"limit\":1.5}",
        "{\"limit\":9223372036854775808}",
        "{\"limit\":1e999999999}",
        "{\"limit\":\"\"}",
        "{\"limit\":true}",
        "{\"keys_only\":\"true\"}",
        "{\"key\":1}",
        "{",
        "[]",
        "null",
        "{'key':1}",
        "{\"key\":\"Zm9v\",}",
        "\u0000"
      })
  void whatIsNotTheMessageIsRefused(String text) {
    assertThatThrownBy(() -> range(text)).isInstanceOf(JsonException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {" trailing", "{\"limit\":4}", "}", "\u001a", "\r\n"})
  void whatFollowsTheObjectIsNotRead(String rest) throws JsonException {
    assertThat(range("{\"limit\":3}" + rest).getLimit()).isEqualTo(3);
  }

  /** As editors, Windows and the command base64 leave them. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\ufeff{\"key\":\"Zm9v\",\"sort_order\":\"DESCEND\"}",
        "\r\n{\r\n\t\"key\" : \"Zm9v\",\r\n\t\"sort_order\" : \"DESCEND\"\r\n}\r\n",
        "{\"key\":\"Zm9v\\n\",\"sort_order\":\"descend\"}",
        "{\"key\":\"Zm\\r\\n9v\",\"sortOrder\":\"2\"}",
      })
  void savedFilesAreReadAsTheyWereMeant(String text) throws JsonException {
    assertThat(range(text))
        .isEqualTo(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("foo"))
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
  void anotherEncodingIsNamed(String charset) {
    var text = "{\"key\":\"Zm9v\"}".getBytes(Charset.forName(charset));

    assertThatThrownBy(() -> json.read(text, RangeRequest.newBuilder()))
        .isInstanceOf(JsonException.class)
        .hasMessage("the request is encoded as UTF-16; send JSON as UTF-8");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'key':1}                  | invalid JSON near line 1, column 3
          {"key":"Zm9v",}            | invalid JSON near line 1, column 16
          {"key":Zm9v}               | invalid JSON near line 1, column 8
          {"key":"\\x"}              | invalid JSON near line 1, column 11
          {"limit":01}               | invalid JSON near line 1, column 10
          {"key":"Zm9v"              | the JSON object is incomplete
          nonsense                   | the request must be a JSON object: {...}
          [{"key":"Zm9v"}]           | the request must be a JSON object: {...}
          {"key":"%"}                | field key must be a base64 string, such as "Zm9v" for foo
          {"key":1}                  | field key must be a base64 string, such as "Zm9v" for foo
          {"limit":"many"}           | field limit must be an integer within the range of its type
          {"keys_only":"true"}       | field keys_only must be true or false, without quotes
          """)
  void messagesTellTheCallerWhatIsWrong(String text, String message) {
    assertThatThrownBy(() -> range(text)).isInstanceOf(JsonException.class).hasMessage(message);
  }

  static LongStream seeds() {
    return Seeds.of(JsonMessagesTest.class, 50);
  }

  /** Whatever is broken: the names of the library that read it are of no use to the caller. */
  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noMessageSpeaksOfTheReader(long seed) {
    var random = new Random(seed);
    var whole =
        """
        {"compare":[{"key":"Zm9v","target":"VERSION","version":"0"}],"x":[1,null,{"y":2e1}],
         "success":[{"request_put":{"key":"Zm9v","value":"YmFy","prev_kv":true}}]}\
        """
            .getBytes(UTF_8);
    for (int i = 0; i < 200; i++) {
      byte[] text = Arrays.copyOf(whole, whole.length - random.nextInt(2) * random.nextInt(99));
      for (int changes = random.nextInt(3); changes >= 0; changes--) {
        text[random.nextInt(text.length)] =
            random.nextBoolean() ? (byte) random.nextInt() : whole[random.nextInt(whole.length)];
      }
      try {
        json.read(text, TxnRequest.newBuilder());
      } catch (JsonException e) {
        assertThat(e.getMessage())
            .as(new String(text, UTF_8))
            .isNotBlank()
            .doesNotContainPattern("(?i)gson|reader|strictness|lenient|http|BEGIN_|Expected|null");
      }
    }
  }

  @Tag("GW6")
  @Test
  void twoMembersOfOneOneofAreRefused() {
    var text = "{\"success\":[{\"request_put\":{},\"requestRange\":{}}]}";
    assertThatThrownBy(() -> json.read(text.getBytes(UTF_8), TxnRequest.newBuilder()))
        .isInstanceOf(JsonException.class);
  }

  @Test
  @Tag("JV-depth")
  void depthIsBounded() {
    var text = "{\"success\":[{\"request_txn\":".repeat(10_000);
    assertThatThrownBy(() -> json.read(text.getBytes(UTF_8), TxnRequest.newBuilder()))
        .isInstanceOf(JsonException.class);
  }

  @Test
  void whatIsPrintedReadsBackTheSame() throws JsonException {
    var put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k\u00e4se"))
            .setLease(Long.MIN_VALUE)
            .setPrevKv(true)
            .build();
    var text = json.print(put);
    var back = PutRequest.newBuilder();
    json.read(text.getBytes(UTF_8), back);

    assertThat(text).contains("\"lease\":\"-9223372036854775808\"", "\"prev_kv\":true");
    assertThat(back.build()).isEqualTo(put);
  }

  private RangeRequest range(String text) throws JsonException {
    var builder = RangeRequest.newBuilder();
    json.read(text.getBytes(UTF_8), builder);
    return builder.build();
  }

  private LeaseGrantRequest grant(String text) throws JsonException {
    var builder = LeaseGrantRequest.newBuilder();
    json.read(text.getBytes(UTF_8), builder);
    return builder.build();
  }
}
