package dev.keelson.conformance;

import static dev.keelson.conformance.Tag.FRESH_MEMBER;
import static dev.keelson.conformance.Tag.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.authpb.UserAddOptions;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.conformance.store.Store;
import dev.keelson.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The cases over TLS, on three members, with authentication on. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("AU22")
@Tag("AU27")
@Tag("full")
@Tag("safety")
class SecureConformanceTest {
  private static final String CHEAP_PASSWORDS = "--bcrypt-cost=4";
  private static final String ROOT = "root";

  private final List<EmbeddedCluster> clusters = new ArrayList<>();
  private Optional<EmbeddedMembers> members = Optional.empty();

  @BeforeAll
  void makeCertificates(@TempDir Path scratch) {
    var certificates = SharedCertificates.in(scratch.resolve("certificates"));
    members = Optional.of(new EmbeddedMembers(scratch, Optional.of(certificates)));
  }

  @AfterAll
  void stopClusters() {
    clusters.forEach(EmbeddedCluster::close);
  }

  /** Each caller is the user whom its certificate names. */
  @TestFactory
  Stream<DynamicTest> everyCaseHoldsForRootByItsCertificate() {
    EmbeddedCluster cluster = start(List.of(CHEAP_PASSWORDS));
    switchOn(cluster.endpoint(0));
    MemberFactory signedIn =
        flags -> {
          var member = factory().start(flags);
          switchOn(member.endpoint());
          return member;
        };
    return run(cluster, signedIn, one -> !one.is(USERS));
  }

  /** Certificates are demanded, but name nobody: the cases sign in by passwords. */
  @TestFactory
  Stream<DynamicTest> everyCaseAboutUsersHoldsBehindCertificates() {
    List<String> nameless = List.of(CHEAP_PASSWORDS, "--client-cert-auth=false");
    MemberFactory factory =
        flags -> factory().start(Stream.concat(nameless.stream(), flags.stream()).toList());
    return run(start(nameless), factory, one -> one.is(USERS));
  }

  private EmbeddedMembers factory() {
    return members.orElseThrow();
  }

  private EmbeddedCluster start(List<String> flags) {
    clusters.add(factory().start(3, SideBySide.withASteadyLeader(flags)));
    return clusters.getLast();
  }

  private Stream<DynamicTest> run(
      EmbeddedCluster cluster, MemberFactory factory, Predicate<Case> chosen) {
    var root = factory().certificates().orElseThrow().root();
    return SideBySide.tests(
        Environment.own(cluster.endpoints()).with(factory).over(root),
        "secure",
        // Cases that start members of their own are slow, and also run without TLS.
        SideBySide.sample(getClass(), one -> !one.is(FRESH_MEMBER) || one.is(USERS))
            .filter(chosen)
            .toList(),
        (one, outcome) -> assertThat(outcome).as(one.toString()).isEqualTo(new Outcome.Passed()));
  }

  /** Authentication, with a user who has no password. */
  private void switchOn(String endpoint) {
    var root = factory().certificates().map(SharedCertificates::root);
    try (Store store = Store.connect(endpoint, root)) {
      var noPassword = UserAddOptions.newBuilder().setNoPassword(true);
      var _ =
          store
              .auth()
              .userAdd(
                  AuthUserAddRequest.newBuilder().setName(ROOT).setOptions(noPassword).build());
      var _ =
          store
              .auth()
              .userGrantRole(
                  AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
      var _ = store.auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }
  }
}
