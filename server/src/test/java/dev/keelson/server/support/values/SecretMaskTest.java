package dev.keelson.server.support.values;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("safety")
class SecretMaskTest {
  private static final ByteString KEY = copyFromUtf8("/key");
  private static final String SECRET = "'apiVersion':'v1','kind':'Secret'";

  private final ValueDecoder decoder = new ValueDecoder(List.of());

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{" + SECRET + ",'metadata':{'annotations':{'kapp.k14s.io/original':'hunter2'}}}",
        "{" + SECRET + ",'metadata':{'labels':{'a':'hunter2'}}}",
        "{" + SECRET + ",'metadata':{'name':{'a':'hunter2'},'other':'hunter2'}}",
        "{" + SECRET + ",'metadata':{'ownerReferences':[{'note':'hunter2'}]}}",
        "{" + SECRET + ",'metadata':'hunter2','spec':{'name':'hunter2'},'Data':['hunter2']}",
        "{" + SECRET + ",'metadata/name':'hunter2','data':['hunter2']}",
        "{'apiVersion':'v1','kind':'\\u0053ecret','stringData':{'p':'hunter2'}}",
        "{'apiVersion':'v1','kind':'List','items':[{" + SECRET + ",'data':{'p':'hunter2'}}]}",
        "{'apiVersion':'v1','kind':'SecretList','items':[{'data':{'p':'hunter2'}}]}",
        "[{" + SECRET + ",'stringData':{'p':'hunter2'}}]"
      })
  void passwordIsMaskedAnywhereInJson(String json) {
    assertMasked(copyFromUtf8(json.replace('\'', '"')));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "apiVersion: v1\nkind: Secret\nstringData:\n  p: hunter2\n",
        "data:\r\n  p: hunter2\r\nkind: 'Secret' # db\r\napiVersion: v1",
        "kind: Secret\nmetadata:\n  annotations:\n    copy: hunter2",
        "kind: Service\n---\n\"kind\" : \"Secret\"\n\"data\": {p: hunter2}",
        "kind: List\nitems:\n- kind: Secret\n  data:\n    p: hunter2",
        "kind: SecretList\nitems:\n- data:\n    p: hunter2",
        "kind: # of the object\n  !!str &k Secret\ndata:\n  p: hunter2",
        "kind: >-\n  Secret\ndata:\n  p: hunter2",
        "{apiVersion: v1, kind: Secret, data: {p: hunter2}}",
        "--- {\"kind\":\"Secret\",\"data\":{\"p\":\"hunter2\"}}",
        "\uFEFFkind: Secret\nname: {{ .Release.Name }}\nstringData:\n  p: hunter2"
      })
  void passwordIsMaskedAnywhereInYaml(String yaml) {
    assertMasked(copyFromUtf8(yaml));
    assertThat(decoder.isMasked(KEY, ByteString.copyFrom(yaml, StandardCharsets.UTF_16LE)))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kind: Gateway\ncertificateRefs:\n- kind: Secret\n  name: db\nmetadata: {}",
        "kind: SecretStore\ndata: {}",
        "kind: ExternalSecret\ndata: {}",
        "data: this kind of Secret"
      })
  void otherYamlIsNotMasked(String yaml) {
    assertThat(decoder.isMasked(KEY, copyFromUtf8(yaml))).isFalse();
    assertThat(decoder.decode(KEY, copyFromUtf8(yaml), false).text()).isEqualTo(yaml);
  }

  @Test
  void aLargeBinaryValueIsNotCopiedToLookForSecrets() {
    var zeros = ByteString.copyFrom(new byte[32 << 20]);
    var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    assertThat(decoder.isMasked(KEY, zeros)).isFalse();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(zeros.size() / 2);
  }

  @Test
  void passwordIsMaskedInAnnotationsAndUnknownFieldsOfProtobuf() {
    var annotation = text(1, "kapp.k14s.io/original").concat(text(2, "hunter2"));
    var metadata = text(1, "db").concat(field(12, annotation)).concat(text(99, "hunter2"));
    var value =
        copyFromUtf8("k8s\0")
            .concat(field(1, text(1, "v1").concat(text(2, "Secret"))))
            .concat(field(2, field(1, metadata).concat(text(99, "hunter2"))));

    assertMasked(value);
    assertThat(decoder.decode(KEY, value, false).text())
        .contains("name: db", "kapp.k14s.io/original: <masked>");
  }

  @Test
  void identityAndFieldNamesRemain() {
    String json =
        "{%s,'type':'Opaque','data':{'p':'eA=='},'metadata':{'namespace':'a','finalizers':['f'],"
            + "'ownerReferences':[{'kind':'Job'}]}}";
    var value = copyFromUtf8(json.replace("%s", SECRET).replace('\'', '"'));

    assertThat(decoder.decode(KEY, value, false).text())
        .contains("type: Opaque", "p: <masked>", "namespace: a", "- f", "- kind: Job");
  }

  @Test
  void referenceToASecretIsNotMasked() {
    var value = copyFromUtf8(("{'ref':{" + SECRET + ",'name':'db'}}").replace('\'', '"'));

    assertThat(decoder.isMasked(KEY, value)).isFalse();
  }

  private void assertMasked(ByteString value) {
    for (var syntax : ValueDecoder.Syntax.values()) {
      assertThat(decoder.decode(KEY, value, false, syntax).toString()).doesNotContain("hunter2");
    }
    assertThat(decoder.isMasked(KEY, value)).isTrue();
    assertThat(decoder.decode(KEY, value, true).text()).contains("hunter2");
  }

  private static ByteString text(int number, String text) {
    return field(number, copyFromUtf8(text));
  }

  private static ByteString field(int number, ByteString content) {
    var field = UnknownFieldSet.Field.newBuilder().addLengthDelimited(content).build();
    return UnknownFieldSet.newBuilder().addField(number, field).build().toByteString();
  }
}
