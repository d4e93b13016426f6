package dev.keelson.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transactions as users type them. */
class TxnReaderTest {
  @Test
  void aComparisonHasATargetAKeyAnOperatorAndAValue() throws CtlException {
    var compare = TxnReader.comparison("  val(\"a \\\"b\\\"\")  !=  \"\\xff\\n\"  ");

    assertThat(compare.getTarget()).isEqualTo(CompareTarget.VALUE);
    assertThat(compare.getResult()).isEqualTo(CompareResult.NOT_EQUAL);
    assertThat(compare.getKey()).isEqualTo(ByteString.copyFromUtf8("a \"b\""));
    assertThat(compare.getValue()).isEqualTo(ByteString.copyFrom(new byte[] {(byte) 0xff, '\n'}));
  }

  @Test
  void aLeaseIsComparedByItsId() throws CtlException {
    assertThat(TxnReader.comparison("lease(\"a\") = \"ff\"").getLease()).isEqualTo(255);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          mod(a) = 0         | expected a form such as mod("key") = "0"
          mod("a") = "x"     | expected a number
          mod("a") ~~ "0"    | the operator must be =, !=, < or >
          size("a") = "0"    | unknown target size
          val("a") = "\\q"   | unknown escape sequence
          """)
  void aMalformedComparisonIsShownWithTheReason(String line, String reason) {
    assertThatThrownBy(() -> TxnReader.comparison(line))
        .isInstanceOfSatisfying(
            CtlException.class, e -> assertThat(e.exitCode()).isEqualTo(CtlException.BAD_INPUT))
        .hasMessageEndingWith("(" + reason + ")");
  }

  @Test
  void requestsAreWrittenLikeCommands() throws CtlException {
    var put = TxnReader.operation("put 'a b' \"two\\nlines\" --prev-kv").getRequestPut();
    var get = TxnReader.operation("get --prefix a --limit=3").getRequestRange();
    var del = TxnReader.operation("del a").getRequestDeleteRange();

    assertThat(put.getKey().toStringUtf8()).isEqualTo("a b");
    assertThat(put.getValue().toStringUtf8()).isEqualTo("two\nlines");
    assertThat(put.getPrevKv()).isTrue();
    assertThat(get.getRangeEnd().toStringUtf8()).isEqualTo("b");
    assertThat(get.getLimit()).isEqualTo(3);
    assertThat(del.getKey().toStringUtf8()).isEqualTo("a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          watch a     | invalid txn request: watch a (expected get, put or del)
          put a       | invalid txn request: put a (no value)
          put "a b    | malformed text: put "a b (missing closing quote)
          put a "\\u" | malformed text: put a "\\u" (unknown escape sequence)
          """)
  void aMalformedRequestIsShownWithTheReason(String line, String message) {
    assertThatThrownBy(() -> TxnReader.operation(line)).hasMessage(message);
  }
}
