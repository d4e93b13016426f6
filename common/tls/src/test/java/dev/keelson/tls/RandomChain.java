package dev.keelson.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Generates a chain that is valid except for a few random changes. */
final class RandomChain {
  private static final String[] KEYS =
      words("EC-256 EC-256 EC-256 EC-256 RSA-1024 RSA-2048 EC-384 EC-521 Ed25519-255");

  /** Without IPv4-mapped addresses, on which Go versions differ; see {@link GoRulesTest}. */
  private static final String[] NAMES =
      words(
          "DNS:a.store.test DNS:A.Store.Test DNS:*.store.test DNS:store.test DNS:b.other.test"
              + " DNS:a*.store.test DNS:*.*.test DNS:* DNS:a.store.test. DNS:.store.test DNS:"
              + " DNS:db_1 DNS:127.0.0.1 DNS:caf\u00e9.test DNS:*.test DNS:bookstore.test"
              + " IP:127.0.0.1 IP:10.1.2.3 IP:::1 IP:::2 IP:1.2.3.4/5.6.7.8"
              + " email:u@store.test email:u@a.Store.test email:\"u\"@store.test email:u..v@x.test"
              + " email:nobody URI:spiffe://store.test/ns/a URI:https://u@a.store.test:1/?q#f"
              + " URI:urn:uuid:1 URI:https://10.1.2.3/ URI:https://[::1]/ URI:x://a..b URI:/a%zz"
              + " URI:x://a:b URI::a dirName:leaf");

  private static final String[] CONSTRAINTS =
      words(
          "DNS:store.test DNS:.store.test DNS:STORE.test DNS:a.store.test DNS:b.store.test DNS:test"
              + " DNS: DNS:other.test DNS:store.test. IP:127.0.0.0/255.0.0.0 IP:0.0.0.0/0.0.0.0"
              + " IP:10.0.0.0/255.128.0.0 IP:::/:: IP:10.0.0.0/255.0.255.0 email:store.test"
              + " email:.store.test email:u@STORE.test email:U@store.test URI:store.test"
              + " URI:.store.test URI:10.1.2.3 dirName:other");
  private static final String[] HOSTS =
      words(
          "a.store.test A.STORE.test a.store.test. x.a.store.test store.test db_1 ::1 127.0.0.1"
              + " ::ffff:127.0.0.1 leaf ab.store.test");
  private static final String[] USAGES = {
    Draft.SERVER, Draft.CLIENT, "2.5.29.37.0", "1.3.6.1.5.5.7.3.3", "2.16.840.1.113730.4.1"
  };
  private static final String[] POLICIES = words("2.5.29.32.0 1.2.3.1 1.2.3.2");
  private static final String[] EXTENSIONS =
      words(
          "1.2.3.4 2.5.29.14 2.5.29.15 2.5.29.17 2.5.29.18 2.5.29.19 2.5.29.30 2.5.29.31"
              + " 2.5.29.32 2.5.29.35 2.5.29.37 2.5.29.54 1.3.6.1.5.5.7.1.1");

  private final Random random;

  /** The leaf first, the root last. */
  private final List<Draft> drafts = new ArrayList<>();

  private final List<byte[]> trusted = new ArrayList<>();
  private final List<byte[]> others = new ArrayList<>();

  private RandomChain(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  static ChainCase generate(long seed) {
    return new RandomChain(seed).generate();
  }

  private ChainCase generate() {
    var leaf = new Draft("leaf", pick(KEYS));
    drafts.add(leaf.with(Draft.NAMES, false, Draft.names("DNS:a.store.test", "IP:127.0.0.1")));
    for (int left = pick(0, 1, 1, 1, 2, 2, 2, 3, 3, 4); left > 0; left--) {
      var ca = Draft.ca("ca" + left);
      ca.keys = Draft.keys("ca" + left, pick(KEYS));
      drafts.add(ca);
    }
    // Names and policies matter only in combination, so some chains concentrate on them.
    switch (random.nextInt(6)) {
      case 0, 1 -> {
        changeNames(leaf);
        constrain(drafts.get(drafts.size() - 1 - random.nextInt((drafts.size() + 1) / 2)));
      }
      case 2 -> drafts.forEach(this::addPolicies);
      default -> change(anyDraft());
    }
    while (random.nextInt(3) == 0) {
      change(anyDraft());
    }
    byte[] signedLeaf = leaf.signedBy(issuerOf(0));
    IntStream.range(1, drafts.size()).forEach(this::addCa);
    if (drafts.size() == 1 || random.nextInt(30) == 0) {
      trusted.add(signedLeaf);
    }
    if (trusted.isEmpty() || random.nextInt(4) == 0) {
      trusted.add(Draft.ca("unrelated").selfSigned());
    }
    Collections.shuffle(trusted, random);
    Collections.shuffle(others, random);
    var chain = new ArrayList<>(others.subList(0, Math.min(others.size(), 7)));
    chain.add(0, signedLeaf);
    String host = random.nextInt(4) == 0 ? pick(HOSTS) : pick("a.store.test", "127.0.0.1");
    return new ChainCase(trusted, chain, leaf.keys, host);
  }

  private Draft issuerOf(int index) {
    return drafts.get(Math.min(index + 1, drafts.size() - 1));
  }

  private void addCa(int index) {
    var ca = drafts.get(index);
    var pool = index == drafts.size() - 1 ? trusted : others;
    byte[] signed = ca.signedBy(issuerOf(index));
    int variation = random.nextInt(24);
    if (variation > 0) {
      pool.add(signed);
    }
    switch (variation) {
      case 1, 2, 3 -> { // renewed with the same key
        var twin = ca.copy();
        twin.until = Instant.now().plus(Duration.ofDays(9));
        change(twin);
        pool.add(twin.signedBy(issuerOf(index)));
      }
      case 4 -> { // renewed with another key
        var twin = ca.copy();
        twin.keys = Draft.keys("twin", "EC-256");
        pool.add(twin.signedBy(index == drafts.size() - 1 ? twin : issuerOf(index)));
      }
      case 5, 6 -> { // cross-signed in both directions
        var other = Draft.ca("cross");
        var crossed = ca.copy();
        change(pick(other, crossed));
        others.addAll(List.of(crossed.signedBy(other), other.signedBy(ca)));
        trusted.add(pick(other, Draft.ca("unrelated")).selfSigned());
      }
      case 7 -> trusted.add(signed);
      case 8, 9 -> others.add(signed);
      case 10 -> pool.set(pool.size() - 1, withFlippedBit(signed));
      default -> {}
    }
  }

  /** Changes the signature, which matters for every certificate except a trusted one. */
  private static byte[] withFlippedBit(byte[] der) {
    byte[] changed = der.clone();
    changed[changed.length - 9] ^= 1;
    return changed;
  }

  private void change(Draft draft) {
    switch (random.nextInt(16)) {
      case 0 -> draft.expired();
      case 1 -> draft.from = Instant.now().plus(Duration.ofDays(1));
      case 2, 3 ->
          draft.with(
              Draft.KEY_USAGE,
              random.nextBoolean(),
              Der.bits(new byte[] {pick(0x80, 0x30, 0x04, 0x86, 0x08, 0).byteValue()}));
      case 4, 5 -> draft.usages(some(() -> pick(USAGES)).toArray(String[]::new));
      case 6, 7 ->
          draft.with(
              Draft.BASIC_CONSTRAINTS,
              random.nextBoolean(),
              Der.sequence(
                  pick(Der.yes(), Der.yes(), Der.yes(), new byte[0]),
                  Der.integer(random.nextInt(3))));
      case 8 -> draft.extensions.remove(pick(Draft.BASIC_CONSTRAINTS, Draft.NAMES));
      case 9 -> draft.hash = pick(words("SHA1 SHA224 SHA384 SHA512 PSS32 PSS24"));
      case 10 -> changeSubject(draft);
      case 11 -> changeNames(draft);
      case 12 -> constrain(draft);
      case 13 ->
          draft.with(
              pick(EXTENSIONS),
              random.nextBoolean(),
              pick(Der.sequence(), Der.nothing(), Der.octets(new byte[] {1}), Der.integer(0)));
      case 14 -> draft.version = pick(1, 1, 2);
      default -> draft.serial = pick(0, -1, Integer.MAX_VALUE);
    }
  }

  private void changeSubject(Draft draft) {
    byte[] value =
        pick(
            Der.element(0x13, "printable".getBytes(ISO_8859_1)),
            Der.element(0x13, "not_printable".getBytes(ISO_8859_1)),
            Der.element(0x14, "caf\u00e9".getBytes(ISO_8859_1)),
            Der.element(0x0c, "caf\u00e9".getBytes(ISO_8859_1)),
            Der.element(0x1e, "wide".getBytes(UTF_16BE)),
            Der.element(0x1e, new byte[] {0, 0, 'u'}));
    byte[] named = Der.sequence(Der.set(Der.sequence(CommonName.IDENTIFIER, value)));
    draft.subject = pick(Der.sequence(), Der.sequence(), named, named, anyDraft().subject);
  }

  private void changeNames(Draft draft) {
    var names = new ArrayList<>(some(() -> pick(NAMES)));
    if (random.nextBoolean()) {
      names.add(pick("DNS:a.store.test", "DNS:*.store.test", "IP:127.0.0.1"));
    }
    draft.with(Draft.NAMES, random.nextBoolean(), Draft.names(names.toArray(String[]::new)));
  }

  private void constrain(Draft draft) {
    var lists = new ArrayList<byte[]>();
    for (int which : pick(List.of(0), List.of(1), List.of(0, 1))) {
      lists.add(Draft.subtrees(which, some(() -> pick(CONSTRAINTS)).toArray(String[]::new)));
    }
    draft.with(Draft.NAME_CONSTRAINTS, random.nextBoolean(), Der.sequence(lists));
  }

  private void addPolicies(Draft draft) {
    if (random.nextInt(8) > 0) {
      var policies = some(() -> pick(POLICIES)).stream().distinct();
      draft.with(
          "2.5.29.32",
          random.nextBoolean(),
          Der.sequence(policies.map(one -> Der.sequence(Der.oid(one))).toList()));
    }
    if (random.nextInt(3) == 0) {
      byte[] from = Der.oid(pick("1.2.3.1", pick(POLICIES)));
      byte[] to = Der.oid(pick("1.2.3.2", pick(POLICIES)));
      draft.with("2.5.29.33", true, Der.sequence(Der.sequence(from, to)));
    }
    if (random.nextBoolean()) {
      byte[] explicit = Der.element(0x80, new byte[] {(byte) random.nextInt(3)});
      byte[] mapping = pick(Der.element(0x81, new byte[] {(byte) random.nextInt(2)}), new byte[0]);
      draft.with("2.5.29.36", true, Der.sequence(explicit, mapping));
    }
    if (random.nextInt(4) == 0) {
      draft.with("2.5.29.54", true, Der.integer(random.nextInt(2)));
    }
  }

  private Draft anyDraft() {
    return drafts.get(random.nextInt(drafts.size()));
  }

  private <T> List<T> some(Supplier<T> source) {
    return IntStream.range(0, pick(0, 1, 1, 1, 2, 2, 3)).mapToObj(i -> source.get()).toList();
  }

  @SafeVarargs
  private <T> T pick(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String[] words(String text) {
    return text.split(" ", -1);
  }
}
