package dev.keelson.conformance.differential;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.etcdserverpb.AuthUserListRequest;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.status.EtcdError;
import dev.keelson.conformance.EmbeddedMembers;
import dev.keelson.conformance.differential.RandomTokens.Meaning;
import dev.keelson.conformance.differential.RandomTokens.Token;
import dev.keelson.conformance.store.Store;
import dev.keelson.member.testing.External;
import dev.keelson.member.testing.ProcessCluster;
import dev.keelson.member.testing.Program;
import dev.keelson.testing.Seeds;
import dev.keelson.testing.Tier;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Presents generated tokens to Keelson and to etcd, and compares both with a model of etcd 3.7.
 * Keelson always gets every token. An older etcd gets only the usual ones.
 */
@Tag("full")
@Tag("safety")
@Tag("AU31")
@Tag("AU32")
class TokensComparedTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final String SERVED = "served";

  /** The revision of users and roles after {@link #enableAuth}. */
  private static final long REVISION = 5;

  @TempDir private Path directory;

  private record Results(String read, String write, String administration) {}

  static Stream<Arguments> runs() {
    return Seeds.of(TokensComparedTest.class, 1)
        .boxed()
        .flatMap(
            seed ->
                Stream.of(
                    Arguments.of(seed, "HS256", Tier.choose(200, 1_000)),
                    Arguments.of(seed, "PS256", Tier.choose(40, 200)),
                    Arguments.of(seed, "ES512", Tier.choose(15, 50))));
  }

  @ParameterizedTest(name = "seed {0}, {1}")
  @MethodSource("runs")
  void tokensMeanWhatTheyMeanInEtcd(long seed, String method, int count) throws Exception {
    External.needsEtcd();
    var signer = TokenSigner.create(method, directory);
    var generator =
        new RandomTokens(new Random(seed), signer, Instant.now().getEpochSecond(), REVISION);
    var tokens = new ArrayList<Token>(method.equals("HS256") ? generator.eachValue() : List.of());
    for (int i = 0; i < count; i++) {
      tokens.add(generator.next());
    }

    var flags = List.of("--bcrypt-cost=4", signer.flag());
    try (var reference = ProcessCluster.start(new Program.Etcd(External.REFERENCE_ETCD), 1, flags);
        var etcd = Store.connect(reference.endpoints().getFirst())) {
      boolean isOld = etcd.status().getVersion().matches("3\\.[0-6]\\..*");
      var suitable = tokens.stream().filter(token -> token.usual() || !isOld).toList();
      assertModel("etcd", etcd, suitable, TokensComparedTest::ofEtcd);
    }
    try (var subject = new EmbeddedMembers(directory).start(1, flags);
        var keelson = Store.connect(subject.endpoints().getFirst())) {
      assertModel("Keelson", keelson, tokens, TokensComparedTest::ofKeelson);
    }
  }

  private static void assertModel(
      String name, Store store, List<Token> tokens, Function<Set<Meaning>, Results> model) {
    enableAuth(store);
    var differences = new ArrayList<String>();
    int served = 0;
    for (var token : tokens) {
      var actual = present(store.withToken(token.text()));
      var expected = model.apply(token.meanings());
      served += actual.read.equals(SERVED) ? 1 : 0;
      if (!actual.equals(expected)) {
        differences.add("%s instead of %s for %s%n".formatted(actual, expected, token));
      }
    }
    System.out.printf(
        "%s: %d tokens, %d served, %d unlike the model%n",
        name, tokens.size(), served, differences.size());
    assertThat(differences).as("differences between %s and the model", name).isEmpty();
  }

  /**
   * etcd differs from Keelson in three ways. It rejects a revision above its own, but only for
   * reads. On x86-64, it converts a negative revision to a very high one. It treats a time that
   * overflows as past.
   */
  private static Results ofEtcd(Set<Meaning> token) {
    var others = EnumSet.copyOf(token);
    boolean isHigh = others.removeAll(Set.of(Meaning.FUTURE_REVISION, Meaning.NEGATIVE_REVISION));
    others.remove(Meaning.STARTS_AFTER_OVERFLOW);
    if (others.contains(Meaning.EXPIRES_AFTER_OVERFLOW)) {
      others.add(Meaning.INVALID);
    }
    var results = ofKeelson(others);
    return isHigh && results.read.equals(SERVED)
        ? new Results(EtcdError.AUTH_OLD_REVISION.message(), SERVED, SERVED)
        : results;
  }

  private static Results ofKeelson(Set<Meaning> token) {
    if (token.contains(Meaning.INVALID)
        || token.contains(Meaning.MALFORMED)
        || token.contains(Meaning.STARTS_AFTER_OVERFLOW)) {
      String invalid = EtcdError.INVALID_AUTH_TOKEN.message();
      return new Results(invalid, invalid, invalid);
    }
    String administration = SERVED;
    if (token.contains(Meaning.EMPTY_USER)) {
      administration = EtcdError.USER_EMPTY.message();
    } else if (token.contains(Meaning.UNKNOWN_USER)) {
      administration = EtcdError.USER_NOT_FOUND.message();
    } else if (token.contains(Meaning.USER_WITHOUT_ROLES)) {
      administration = EtcdError.PERMISSION_DENIED.message();
    }
    String keys = administration.equals(SERVED) ? SERVED : EtcdError.PERMISSION_DENIED.message();
    if (token.contains(Meaning.ZERO_REVISION)) {
      keys = EtcdError.USER_EMPTY.message();
    } else if (token.contains(Meaning.OLD_REVISION) || token.contains(Meaning.NEGATIVE_REVISION)) {
      keys = EtcdError.AUTH_OLD_REVISION.message();
    }
    return new Results(keys, keys, administration);
  }

  private static Results present(Store store) {
    return new Results(
        result(() -> store.range(RangeRequest.newBuilder().setKey(KEY).setSerializable(true))),
        result(() -> store.put(PutRequest.newBuilder().setKey(KEY))),
        result(() -> store.auth().userList(AuthUserListRequest.getDefaultInstance())));
  }

  private static String result(Runnable call) {
    try {
      call.run();
      return SERVED;
    } catch (StatusRuntimeException e) {
      return requireNonNullElse(e.getStatus().getDescription(), e.toString());
    }
  }

  private static void enableAuth(Store store) {
    for (String user : List.of("root", RandomTokens.ODD_USER)) {
      store.auth().userAdd(AuthUserAddRequest.newBuilder().setName(user).setPassword("p").build());
    }
    store.auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("root").build());
    var grant = AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root");
    store.auth().userGrantRole(grant.build());
    store.auth().authEnable(AuthEnableRequest.getDefaultInstance());
  }
}
