package dev.keelson.server.state.quota;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.keelson.api.keys.KeyPattern;
import dev.keelson.api.keys.QuotaPatterns;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyPatternTest {
  @ParameterizedTest
  @CsvSource({
    "/a/, /a/, true, true",
    "/a/, /a/b, false, true",
    "/a/, /a, false, false",
    "/a, /ab, false, true",
    "/*/x, /a/x, true, true",
    "/*/x, /a/b/x, false, false",
    "/a/*, /a/b, true, true",
    "/a/*, /a/b/c, false, true",
    "/r/**/shop/, /r/shop/p, false, true",
    "/r/**/shop/, /r/a/b/shop/p, false, true",
    "/r/**/shop/, /r/a/myshop/p, false, false",
    "/r/**, /r/a/b, true, true",
    "**/b, a/b/b, true, true",
    "/ü/*/, /ü/é/k, false, true",
  })
  void matchesKeysAndPrefixes(String text, String key, boolean whole, boolean prefix) {
    var pattern = KeyPattern.parse(text);

    assertThat(pattern.matches(key.getBytes(UTF_8))).isEqualTo(whole);
    assertThat(pattern.matchesPrefixOf(key.getBytes(UTF_8))).isEqualTo(prefix);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/a*/", "/*a/", "/***/", "/a/**/", "/a/*", "*", "/a\n/"})
  void invalidQuotaPatternIsRejectedWithAnExample(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> QuotaPatterns.parse(text))
        .withMessageContaining("/registry/*/");
  }
}
