package dev.keelson.server.api.inspect;

import static dev.keelson.server.api.inspect.BrowsedStore.bytes;
import static dev.keelson.server.api.inspect.BrowsedStore.text;
import static dev.keelson.server.api.inspect.BrowsedStore.wire;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.inspect.SearchRequest;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.machine.testing.ManualClock;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.raft.Bytes;
import dev.keelson.server.support.values.Frames;
import dev.keelson.server.support.values.ValueDecoder;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The limits of one call, with more data than they allow. */
class InspectLimitsTest {
  private static final ValueDecoder DECODER = new ValueDecoder(List.of());
  private static final String LONG_TEXT = "€".repeat(100_000);
  private static BrowsedStore store;

  @BeforeAll
  static void fill() {
    store = new BrowsedStore(MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")));
    store.write(
        txn -> {
          txn.put(bytes("/text"), Bytes.wrap(LONG_TEXT.getBytes(UTF_8)), 0);
          for (int i = 0; i < 21_000; i++) {
            txn.put(bytes((i < 100 ? "/a/" : i < 600 ? "/b/" : "/c/") + i), bytes("xy"), 0);
          }
        });
  }

  @AfterAll
  static void close() {
    store.close();
  }

  @Test
  void budgetEndsAfter50MillisecondsOr16Mebibytes() {
    var clock = new ManualClock();
    var ofTime = new Budget(clock);
    var ofBytes = new Budget(clock);
    clock.advance(49_999_999);
    ofBytes.spend((16 << 20) - 1);
    assertThat(ofBytes.isSpent()).isFalse();
    ofBytes.spend(1);
    assertThat(ofBytes.isSpent()).isTrue();
    assertThat(ofTime.isSpent()).isFalse();
    clock.advance(1);
    assertThat(ofTime.isSpent()).isTrue();
  }

  @Test
  void levelIsListedWithoutVisitingTheKeysBelowIt() {
    var request = ChildrenRequest.newBuilder().setPrefix(wire("/")).build();

    var level = store.call(6, 1000, on -> ChildList.read(request, on));

    assertThat(level.getChildrenList())
        .map(child -> text(child.getKey()))
        .containsExactly("/a/", "/b/", "/c/", "/text");
    assertThat(level.getCursor().size()).isZero();
  }

  @Test
  void countsAreExactUntilTheCallHasCounted20000Keys() {
    var request = ChildrenRequest.newBuilder().setPrefix(wire("/")).setWithCounts(true).build();

    assertThat(store.call(on -> ChildList.read(request, on)).getChildrenList())
        .map(child -> child.getKeys() + (child.getAtLeast() ? "+ " : " ") + child.getValueBytes())
        .containsExactly("100 200", "500 1000", "19200+ 38400", "0 0");
  }

  @Test
  void largerLimitsAreReduced() {
    var children = ChildrenRequest.newBuilder().setPrefix(wire("/c/")).setLimit(5000).build();
    var search = SearchRequest.newBuilder().setText(wire("/c/")).setLimit(5000).build();

    assertThat(store.call(on -> ChildList.read(children, on)).getChildrenCount()).isEqualTo(200);
    assertThat(store.call(on -> new TextSearch(search, on, DECODER).read()).getHitsCount())
        .isEqualTo(100);
  }

  @Test
  void largeRevisionIsCountedAcrossCalls() {
    var first = store.call(on -> ChangeList.read(ChangesRequest.getDefaultInstance(), on));
    var next = ChangesRequest.newBuilder().setCursor(first.getCursor()).build();
    var second = store.call(on -> ChangeList.read(next, on));

    assertThat(first.getRevisions(0).getKeysCount()).isEqualTo(10);
    assertThat(first.getRevisions(0).getPuts()).isEqualTo(20_000);
    assertThat(second.getRevisions(0).getPuts()).isEqualTo(1_001);
    assertThat(second.getCursor().size()).isZero();
  }

  @Test
  void longValueIsCutBetweenCharacters() {
    var request = ValueRequest.newBuilder().setKey(wire("/text"));
    var reader = new ValueReader(DECODER, false);

    var first = store.call(on -> reader.read(request.build(), on));
    var second =
        store.call(on -> reader.read(request.setOffset(first.getNextOffset()).build(), on));

    assertThat(first.getContent().size()).isEqualTo((256 << 10) - 1);
    assertThat(first.getContent().toStringUtf8() + second.getContent().toStringUtf8())
        .isEqualTo(LONG_TEXT);
    assertThat(second.getNextOffset()).isZero();
  }

  @Test
  void searchReadsCompressedValuesAndCountsTheirContent() {
    var secret = Frames.stored(wire("kind: Secret\ndata:\n  p: needle"));
    var large = Frames.deflated(wire("x".repeat(1 << 20) + "needle"));
    try (var compressed =
        new BrowsedStore(MemoryEngine.open(new SimulatedDisk(1), Path.of("/state")))) {
      compressed.write(
          txn -> {
            txn.put(bytes("/a"), Bytes.wrap(secret.toByteArray()), 0);
            for (int i = 0; i < 20; i++) {
              txn.put(bytes("/b" + i), Bytes.wrap(large.toByteArray()), 0);
            }
          });
      var inValues = Cursor.newBuilder().setInValues(true).build().toByteString();
      var search = SearchRequest.newBuilder().setText(wire("needle")).setCursor(inValues).build();

      var found = compressed.call(1000, 16 << 20, on -> new TextSearch(search, on, DECODER).read());

      assertThat(found.getValuesMasked()).isOne();
      assertThat(found.getHitsList())
          .hasSize(16)
          .allMatch(hit -> text(hit.getExcerpt()).endsWith("xneedle"));
    }
  }

  @Test
  void invalidFieldsAreNamed() {
    var cursor = ChildrenRequest.newBuilder().setCursor(ByteString.fromHex("ff")).build();
    var limit = ChangesRequest.newBuilder().setLimit(-1).build();
    var offset = ValueRequest.newBuilder().setKey(wire("/a/1")).setOffset(3).build();
    var search = SearchRequest.getDefaultInstance();

    assertThatThrownBy(() -> store.call(on -> ChildList.read(cursor, on)))
        .hasMessageStartingWith("invalid cursor");
    assertThatThrownBy(() -> store.call(on -> ChangeList.read(limit, on)))
        .hasMessage("limit must not be negative");
    assertThatThrownBy(() -> store.call(on -> new ValueReader(DECODER, false).read(offset, on)))
        .hasMessage("offset must be between 0 and 2");
    assertThatThrownBy(() -> store.call(on -> new TextSearch(search, on, DECODER)))
        .hasMessageContaining("1 to 1024 bytes");
  }
}
