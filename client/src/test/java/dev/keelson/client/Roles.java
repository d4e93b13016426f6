package dev.keelson.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.keelson.api.authpb.Permission;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthRoleAddRequest;
import dev.keelson.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.status.StatusCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/** Enables authentication, and runs scenarios with the permissions that the manual lists. */
public final class Roles implements AutoCloseable {
  public static final String USER = "service";
  public static final String PASSWORD = "secret";
  public static final Duration LONG = Duration.ofMinutes(2);

  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  private final List<String> endpoints;
  private final KeelsonClient root;
  private int scenes;

  /** Uses a feature, and throws if it does not work. */
  @FunctionalInterface
  public interface Scenario {
    void run(Scene scene) throws Exception;
  }

  /**
   * The tests of a row.
   *
   * @param released the narrowest role with which {@code basics} worked in the first release that
   *     had them, in the manual's notation. Never widen it
   * @param extras uses the optional permissions
   */
  public record Case(String released, Scenario basics, Scenario extras) {
    public Case(String released, Scenario basics) {
      this(released, basics, scene -> {});
    }
  }

  private record Grant(String type, String name) {
    @Override
    public String toString() {
      return type + " " + name;
    }
  }

  public Roles(List<String> endpoints) {
    this.endpoints = endpoints;
    this.root = builder("root").build();
    var raw = root.raw();
    for (String name : List.of("root", USER)) {
      var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD);
      var role = AuthRoleAddRequest.newBuilder().setName(name);
      var grant = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name);
      raw.change(AuthGrpc.getUserAddMethod(), user.build()).join();
      raw.change(AuthGrpc.getRoleAddMethod(), role.build()).join();
      raw.change(AuthGrpc.getUserGrantRoleMethod(), grant.build()).join();
    }
    raw.change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()).join();
  }

  private ClientBuilder builder(String user) {
    return KeelsonClient.builder()
        .endpoints(endpoints)
        .credentials(user, PASSWORD)
        .callTimeout(LONG);
  }

  /** A client with the role root, and without a namespace. */
  public KeelsonClient root() {
    return root;
  }

  /** A new namespace, in which the user has only these permissions. */
  public Scene scene(String permissions) {
    return new Scene(parse(permissions));
  }

  /** The tests of the table in the section "Permissions" of a page. Every row needs a case. */
  public Stream<DynamicTest> tests(String page, Map<String, Case> cases) throws IOException {
    List<String[]> rows =
        Files.readAllLines(Path.of(System.getProperty("keelson.root"), page)).stream()
            .dropWhile(line -> !line.equals("## Permissions"))
            .dropWhile(line -> !line.startsWith("|"))
            .takeWhile(line -> line.startsWith("|"))
            .skip(2)
            .map(line -> line.split("\\|", -1))
            .toList();
    var tests = new ArrayList<DynamicTest>();
    assertThat(rows).map(row -> row[1].strip()).containsExactlyInAnyOrderElementsOf(cases.keySet());
    for (String[] row : rows) {
      String name = row[1].strip();
      Case tested = requireNonNull(cases.get(name));
      addTests(tests, name, tested, parse(row[2]), parse(row[3]));
    }
    return tests.stream();
  }

  private void addTests(
      List<DynamicTest> tests, String row, Case tested, Set<Grant> required, Set<Grant> optional) {
    var all = new LinkedHashSet<>(required);
    all.addAll(optional);
    Scenario everything =
        scene -> {
          tested.basics.run(scene);
          tested.extras.run(scene);
          // A feature that needs no permission still has to make a call.
          assertThat(all.isEmpty() ? 0 : scene.denials()).as("calls: permission denied").isZero();
        };
    tests.add(test(row + " with all permissions", all, everything));
    for (Set<Grant> role : new LinkedHashSet<>(List.of(required, parse(tested.released)))) {
      if (!role.equals(all)) {
        tests.add(test(row + " with only " + role, role, tested.basics));
      }
    }
    for (Grant missing : all) {
      var rest = new LinkedHashSet<>(required.contains(missing) ? required : all);
      rest.remove(missing);
      Scenario denied = required.contains(missing) ? tested.basics : everything;
      tests.add(
          test(
              row + " needs " + missing,
              rest,
              scene ->
                  assertThatThrownBy(() -> denied.run(scene))
                      .hasStackTraceContaining("permission denied")));
    }
  }

  private DynamicTest test(String name, Set<Grant> role, Scenario scenario) {
    return dynamicTest(
        name,
        () -> {
          try (var scene = new Scene(role)) {
            scenario.run(scene);
          } catch (Exception | AssertionError e) {
            throw new AssertionError(name, e); // the report shows only the test's index
          }
        });
  }

  /** Reads text such as "`readwrite` on `a/` and `b`, `write` on `c/`". */
  private static Set<Grant> parse(String text) {
    var grants = new LinkedHashSet<Grant>();
    List<String> types = List.of();
    for (String word : CODE.matcher(text).results().map(found -> found.group(1)).toList()) {
      switch (word) {
        case "read", "write" -> types = List.of(word);
        case "readwrite" -> types = List.of("read", "write");
        default -> types.forEach(type -> grants.add(new Grant(type, word)));
      }
    }
    return grants;
  }

  public static ConditionFactory await() {
    return Awaitility.await().pollInSameThread().pollInterval(Duration.ofMillis(5)).atMost(LONG);
  }

  @Override
  public void close() {
    root.close();
  }

  /** A namespace and the user's permissions in it. Counts the calls that are denied. */
  public final class Scene implements ClientObserver, AutoCloseable {
    public final String namespace = "t" + ++scenes + "/";
    public final KeelsonClient admin = root.namespace(namespace);
    private final Map<String, String> granted = new HashMap<>();
    private final AtomicInteger denials = new AtomicInteger();
    private @Nullable KeelsonClient client;

    private Scene(Set<Grant> role) {
      role.forEach(this::grant);
    }

    public List<String> endpoints() {
      return endpoints;
    }

    public KeelsonClient client() {
      if (client == null) {
        client = builder(USER).namespace(namespace).addObserver(this).build();
      }
      return client;
    }

    public void grant(String permissions) {
      parse(permissions).forEach(this::grant);
    }

    /** A grant replaces an earlier one for the same range. */
    private void grant(Grant grant) {
      String type = granted.merge(grant.name, grant.type, (a, b) -> a.equals(b) ? a : "readwrite");
      String key = namespace + grant.name;
      var range = key.endsWith("/") ? KeyRange.prefix(key) : KeyRange.single(key);
      var permission =
          Permission.newBuilder()
              .setPermType(Permission.Type.valueOf(type.toUpperCase(Locale.ROOT)))
              .setKey(range.key().toByteString())
              .setRangeEnd(range.end().toByteString());
      var request = AuthRoleGrantPermissionRequest.newBuilder().setName(USER).setPerm(permission);
      root.raw().change(AuthGrpc.getRoleGrantPermissionMethod(), request.build()).join();
    }

    public int denials() {
      return denials.get();
    }

    /** For work that is retried in the background: fails as soon as a call has been denied. */
    public void awaitUndenied(Callable<Boolean> condition) {
      await().failFast("permission denied", () -> denials() > 0).until(condition);
    }

    public List<KeyValue> stored(String prefix) {
      return admin.kv().run(Get.prefix(prefix)).keyValues();
    }

    @Override
    public Observation callStarted(String method) {
      return report -> denials.addAndGet(report.code() == StatusCode.PERMISSION_DENIED ? 1 : 0);
    }

    @Override
    public void close() {
      if (client != null) {
        client.close();
      }
    }
  }
}
