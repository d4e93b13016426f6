package dev.keelson.etcd.bolt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.etcd.bolt.Page.Element;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/**
 * What etcd needs of a tree that no integrity check looks at: without it, a later compaction ends
 * the server.
 */
final class Branches {
  private Branches() {}

  static void check(Path file) throws IOException {
    try (PageSource source = PageSource.open(file)) {
      Page directory = source.page(source.meta().root());
      for (Element bucket : directory.elements()) {
        long root =
            ByteBuffer.wrap(directory.value(bucket)).order(ByteOrder.LITTLE_ENDIAN).getLong();
        check(source, source.page(root));
      }
    }
  }

  private static void check(PageSource source, Page page) throws IOException {
    if (!page.isBranch()) {
      return;
    }
    assertThat(page.count()).isGreaterThanOrEqualTo(2);
    for (Element element : page.elements()) {
      Page child = source.page(element.child());
      assertThat(page.key(element)).isEqualTo(child.key(child.elements().getFirst()));
      check(source, child);
    }
  }
}
