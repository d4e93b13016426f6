package dev.keelson.server.api.inspect;

import static dev.keelson.server.api.inspect.BrowsedStore.bytes;
import static dev.keelson.server.api.inspect.BrowsedStore.text;
import static dev.keelson.server.api.inspect.BrowsedStore.wire;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChangesResponse;
import dev.keelson.api.inspect.Child;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.ChildrenResponse;
import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.inspect.SearchRequest;
import dev.keelson.api.inspect.SearchResponse;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.inspect.Version;
import dev.keelson.api.inspect.VersionsRequest;
import dev.keelson.api.inspect.VersionsResponse;
import dev.keelson.api.status.EtcdError;
import dev.keelson.machine.testing.SimulatedDisk;
import dev.keelson.server.state.auth.AuthState;
import dev.keelson.server.state.auth.Permission;
import dev.keelson.server.state.auth.TestStates;
import dev.keelson.server.support.values.ValueDecoder;
import dev.keelson.storage.mvcc.KeyRange;
import dev.keelson.storage.mvcc.WriteTxn;
import dev.keelson.storage.mvcc.engine.EngineConfig;
import dev.keelson.storage.mvcc.engine.MemoryEngine;
import dev.keelson.storage.mvcc.engine.RocksEngine;
import dev.keelson.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares Inspect's calls with a list of all changes, under random permissions and budgets. */
@Tag("safety")
class InspectModelTest {
  private static final String LETTERS = "aaA///.0\0\1\377";
  private static final String MASKED = "A";
  private static final ValueDecoder DECODER = new ValueDecoder(List.of(wire(MASKED)));

  private record Event(String key, String value, Version version) {
    long revision() {
      return version.getRevision();
    }

    boolean deleted() {
      return version.getDeleted();
    }
  }

  /** An empty end means no end. */
  private record Grant(String from, String to) {}

  private final List<Event> events = new ArrayList<>();
  private List<Grant> grants = List.of();
  private long newest = 1;
  private long compacted;

  @SuppressWarnings("NullAway.Init") // set for each seed
  private Random random;

  @SuppressWarnings("NullAway.Init") // set for each seed
  private BrowsedStore store;

  static LongStream seeds() {
    return Seeds.of(InspectModelTest.class, 8);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void callsAgreeWithTheModel(long seed, @TempDir Path directory) {
    random = new Random(seed);
    var engine =
        seed % 8 == 7
            ? RocksEngine.open(directory, EngineConfig.small())
            : MemoryEngine.open(new SimulatedDisk(seed), Path.of("/state"));
    try (var opened = new BrowsedStore(engine)) {
      store = opened;
      for (int round = 0; round < 40; round++) {
        change();
        signIn();
        checkChildren(word(0, 2));
        checkSearch(word(0, 1));
        checkChanges(word(0, 1));
        checkKey(events.isEmpty() ? "a" : events.get(random.nextInt(events.size())).key());
      }
    }
  }

  private String word(int min, int max) {
    var word = new StringBuilder();
    for (int left = random.nextInt(min, max + 1); left > 0; left--) {
      word.append(LETTERS.charAt(random.nextInt(LETTERS.length())));
    }
    return word.toString();
  }

  private void change() {
    for (int left = random.nextInt(8); left > 0; left--) {
      int before = events.size();
      store.write(random.nextInt(5) == 0 ? this::delete : this::put);
      newest += events.size() > before ? 1 : 0;
    }
    if (random.nextInt(8) == 0 && compacted < newest) {
      compacted = random.nextLong(compacted, newest) + 1;
      store.compact(compacted);
    }
    store.store.compactor().step(random.nextInt(1, 60));
  }

  private void put(WriteTxn txn) {
    var live = at(newest);
    for (String key : random.ints(3).mapToObj(_ -> word(1, 4)).distinct().toList()) {
      String value = word(0, 5) + "-".repeat(random.nextInt(3) == 0 ? random.nextInt(135) : 0);
      long lease = random.nextInt(3) * 1000L;
      var old = Optional.ofNullable(live.get(key)).filter(e -> !e.deleted()).map(Event::version);
      var version =
          Version.newBuilder()
              .setRevision(newest + 1)
              .setCreateRevision(old.map(Version::getCreateRevision).orElse(newest + 1))
              .setVersion(old.map(Version::getVersion).orElse(0L) + 1)
              .setLease(lease)
              .setValueBytes(value.length());
      events.add(new Event(key, value, version.build()));
      txn.put(bytes(key), bytes(value), lease);
    }
  }

  private void delete(WriteTxn txn) {
    String from = word(1, 2);
    String to = from + "\377";
    var version = Version.newBuilder().setRevision(newest + 1).setDeleted(true).build();
    at(newest).subMap(from, to).values().stream()
        .filter(event -> !event.deleted())
        .forEach(event -> events.add(new Event(event.key(), "", version)));
    txn.deleteRange(new KeyRange.HalfOpen(bytes(from), bytes(to)));
  }

  /** The last event of each key up to a revision. */
  private SortedMap<String, Event> at(long revision) {
    var state = new TreeMap<String, Event>();
    events.stream().filter(e -> e.revision() <= revision).forEach(e -> state.put(e.key(), e));
    return state;
  }

  private void signIn() {
    if (random.nextBoolean()) {
      grants = List.of(new Grant("\0", ""));
      store.session = AuthState.INITIAL.anonymous();
      return;
    }
    grants = new ArrayList<>();
    var permissions = new ArrayList<Permission>();
    permissions.add(new Permission(Permission.Kind.WRITE, bytes("\0"), bytes("\0")));
    for (int left = random.nextInt(5); left > 0; left--) {
      String from = word(1, 3);
      String to = word(1, 3);
      boolean open = random.nextInt(5) == 0;
      boolean single = to.compareTo(from) <= 0;
      grants.add(new Grant(from, open ? "" : single ? from + "\0" : to));
      String end = open ? "\0" : single ? "" : to;
      permissions.add(new Permission(Permission.Kind.READ, bytes(from), bytes(end)));
    }
    store.session = TestStates.sessionWith(permissions);
  }

  private boolean mayRead(String key) {
    return grants.stream()
        .anyMatch(
            g -> g.from().compareTo(key) <= 0 && (g.to().isEmpty() || key.compareTo(g.to()) < 0));
  }

  private boolean mayReadSome(String prefix) {
    return mayRead(prefix) || grants.stream().anyMatch(grant -> grant.from().startsWith(prefix));
  }

  private boolean isVisible(Event event, String prefix) {
    return event.key().startsWith(prefix) && mayRead(event.key());
  }

  /** Follows the cursors, with budgets that often allow only one step. */
  private <R> List<R> pages(
      BiFunction<ByteString, Inspection, R> handler, Function<R, ByteString> cursorOf) {
    var pages = new ArrayList<R>();
    do {
      var cursor = pages.isEmpty() ? ByteString.EMPTY : cursorOf.apply(pages.getLast());
      requireOnlyReadableKeys(cursor);
      long steps = random.nextBoolean() ? random.nextInt(4) : 1000;
      pages.add(store.call(steps, random.nextInt(400), on -> handler.apply(cursor, on)));
      assertThat(pages.size()).as("calls").isLessThan(5_000);
    } while (!cursorOf.apply(pages.getLast()).isEmpty());
    return pages;
  }

  private void requireOnlyReadableKeys(ByteString cursor) {
    try {
      String key = text(Cursor.parseFrom(cursor).getKey());
      assertThat(key.isEmpty() || mayRead(key)).as("the cursor's key is readable").isTrue();
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  /** Whether the call must be refused, after checking that it is. */
  private boolean isRefused(boolean expected, EtcdError error, Function<Inspection, ?> handler) {
    if (expected) {
      assertThatThrownBy(() -> store.call(handler)).hasMessage(error.message());
    }
    return expected;
  }

  private long anyRevision() {
    return random.nextBoolean() ? 0 : random.nextLong(Math.max(1, compacted - 5), newest + 2);
  }

  private void checkChildren(String prefix) {
    var request =
        ChildrenRequest.newBuilder()
            .setPrefix(wire(prefix))
            .setRevision(anyRevision())
            .setWithDeleted(random.nextBoolean())
            .setWithCounts(random.nextBoolean())
            .setLimit(random.nextInt(1, 6));
    long revision = request.getRevision() == 0 ? newest : request.getRevision();
    Function<Inspection, ?> once = on -> ChildList.read(request.build(), on);
    if (isRefused(!mayReadSome(prefix), EtcdError.PERMISSION_DENIED, once)
        || isRefused(revision > newest, EtcdError.FUTURE_REV, once)
        || isRefused(revision < compacted, EtcdError.COMPACTED, once)) {
      return;
    }
    var expected = new TreeMap<String, Child.Builder>();
    for (var event : at(revision).values()) {
      boolean listed =
          !event.deleted() || (request.getWithDeleted() && event.revision() >= compacted);
      if (listed && isVisible(event, prefix)) {
        int slash = event.key().indexOf('/', prefix.length());
        String name = slash < 0 ? event.key() : event.key().substring(0, slash + 1);
        var child =
            expected.computeIfAbsent(
                name, _ -> Child.newBuilder().setKey(wire(name)).setDeleted(true));
        child.setIsPrefix(slash >= 0).setDeleted(child.getDeleted() && event.deleted());
        if (slash < 0) {
          child.setVersion(event.version());
        } else if (request.getWithCounts() && !event.deleted()) {
          child.setKeys(child.getKeys() + 1);
          child.setValueBytes(child.getValueBytes() + event.value().length());
        }
      }
    }
    var pages =
        pages(
            (cursor, on) -> ChildList.read(request.setCursor(cursor).build(), on),
            ChildrenResponse::getCursor);
    assertThat(pages).allMatch(page -> page.getChildrenCount() <= request.getLimit());
    assertThat(pages.stream().flatMap(page -> page.getChildrenList().stream()).toList())
        .isEqualTo(expected.values().stream().map(Child.Builder::build).toList());
  }

  private void checkKey(String key) {
    long asked = anyRevision();
    long revision = asked == 0 ? newest : asked;
    var versions = VersionsRequest.newBuilder().setKey(wire(key)).setMaxRevision(asked).setLimit(2);
    var raw =
        ValueRequest.newBuilder()
            .setKey(wire(key))
            .setRevision(asked)
            .setRendering(ValueRequest.Rendering.RAW)
            .build();
    boolean reveal = random.nextBoolean();
    Function<Inspection, ValueResponse> value =
        on -> new ValueReader(DECODER, reveal).read(raw, on);
    if (isRefused(!mayRead(key), EtcdError.PERMISSION_DENIED, value)) {
      isRefused(true, EtcdError.PERMISSION_DENIED, on -> VersionList.read(versions.build(), on));
      return;
    }
    var base = at(compacted).get(key);
    var kept =
        events.reversed().stream()
            .filter(e -> e.key().equals(key) && e.revision() <= revision)
            .filter(e -> e.revision() >= compacted || (e.equals(base) && !e.deleted()))
            .toList();
    var pages =
        pages(
            (cursor, on) -> VersionList.read(versions.setCursor(cursor).build(), on),
            VersionsResponse::getCursor);
    assertThat(pages.stream().flatMap(page -> page.getVersionsList().stream()).toList())
        .isEqualTo(kept.stream().map(Event::version).toList());
    if (isRefused(revision > newest, EtcdError.FUTURE_REV, value)
        || isRefused(revision < compacted && kept.isEmpty(), EtcdError.COMPACTED, value)) {
      return;
    }
    var live = Optional.ofNullable(at(revision).get(key)).filter(event -> !event.deleted());
    var response = store.call(value);
    assertThat(response.getVersion())
        .isEqualTo(live.map(Event::version).orElse(Version.getDefaultInstance()));
    assertThat(text(response.getContent()))
        .isEqualTo(
            live.filter(_ -> reveal || !key.startsWith(MASKED)).map(Event::value).orElse(""));
  }

  private void checkSearch(String prefix) {
    String wanted = word(1, 2);
    var request =
        SearchRequest.newBuilder()
            .setPrefix(wire(prefix))
            .setText(wire(wanted))
            .setMatchCase(random.nextBoolean())
            .setKeysOnly(random.nextInt(4) == 0)
            .setLimit(random.nextInt(1, 6));
    BiFunction<ByteString, Inspection, SearchResponse> search =
        (cursor, on) -> new TextSearch(request.setCursor(cursor).build(), on, DECODER).read();
    if (isRefused(
        !mayReadSome(prefix),
        EtcdError.PERMISSION_DENIED,
        on -> search.apply(ByteString.EMPTY, on))) {
      return;
    }
    Function<String, String> fold = s -> request.getMatchCase() ? s : s.toLowerCase(Locale.ROOT);
    var live =
        at(newest).values().stream().filter(e -> !e.deleted() && isVisible(e, prefix)).toList();
    var expected = new ArrayList<String>();
    var inValues = new ArrayList<String>();
    for (var event : live) {
      int at = fold.apply(event.value()).indexOf(fold.apply(wanted));
      if (fold.apply(event.key()).contains(fold.apply(wanted))) {
        expected.add(event.key() + ":");
      } else if (at >= 0 && !request.getKeysOnly() && !event.key().startsWith(MASKED)) {
        int end = Math.min(event.value().length(), at + wanted.length() + 48);
        inValues.add(event.key() + ":" + event.value().substring(at, end));
      }
    }
    expected.addAll(inValues);
    var pages = pages(search, SearchResponse::getCursor);
    assertThat(pages).allMatch(page -> page.getHitsCount() <= request.getLimit());
    assertThat(pages.stream().mapToLong(SearchResponse::getKeysExamined).sum())
        .isEqualTo(live.size());
    assertThat(pages.stream().flatMap(page -> page.getHitsList().stream()))
        .map(
            hit ->
                text(hit.getKey()) + ":" + text(hit.getExcerpt().substring(hit.getExcerptOffset())))
        .isEqualTo(expected);
  }

  private void checkChanges(String prefix) {
    var request =
        ChangesRequest.newBuilder()
            .setPrefix(wire(prefix))
            .setMinRevision(anyRevision())
            .setMaxRevision(anyRevision())
            .setKeysPerRevision(1000)
            .setLimit(random.nextInt(1, 6));
    if (isRefused(
        !mayReadSome(prefix),
        EtcdError.PERMISSION_DENIED,
        on -> ChangeList.read(request.build(), on))) {
      return;
    }
    long min = Math.max(2, request.getMinRevision());
    long max = request.getMaxRevision() == 0 ? newest : request.getMaxRevision();
    var expected =
        events.stream()
            .filter(e -> e.revision() >= Math.max(min, compacted) && e.revision() <= max)
            .filter(e -> isVisible(e, prefix))
            .sorted(Comparator.comparingLong(Event::revision).reversed())
            .map(
                e ->
                    List.<Object>of(
                        e.revision(),
                        e.key(),
                        e.deleted(),
                        e.version().getVersion(),
                        e.version().getValueBytes()))
            .toList();
    var pages =
        pages(
            (cursor, on) -> ChangeList.read(request.setCursor(cursor).build(), on),
            ChangesResponse::getCursor);
    var actual = new ArrayList<List<Object>>();
    for (var page : pages) {
      assertThat(page.getRevisionsCount()).isLessThanOrEqualTo(request.getLimit());
      for (var row : page.getRevisionsList()) {
        assertThat(row.getPuts() + row.getDeletes()).isEqualTo(row.getKeysCount()).isPositive();
        for (var key : row.getKeysList()) {
          actual.add(
              List.of(
                  row.getRevision(),
                  text(key.getKey()),
                  key.getDeleted(),
                  key.getVersion(),
                  key.getValueBytes()));
        }
      }
    }
    assertThat(actual).isEqualTo(expected);
    assertThat(pages.getLast().getCompacted()).isEqualTo(min < compacted && min <= max);
  }
}
