package dev.keelson.nativeimage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import com.oracle.svm.core.annotate.TargetElement;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds, without a native build, the changes that would break the native program. */
class MetadataTest {
  private static final Path ROOT = Path.of(System.getProperty("keelson.root"));
  private static final Path METADATA =
      ROOT.resolve("tools/native/src/main/resources/META-INF/native-image")
          .resolve("dev.keelson/keelson-native/reachability-metadata.json");

  private static Class<?> load(String name) throws ClassNotFoundException {
    return Class.forName(name, false, MetadataTest.class.getClassLoader());
  }

  /** The text values of a field in one section of the metadata. */
  private static List<String> values(String section, String field) throws IOException {
    JsonObject metadata = JsonParser.parseString(Files.readString(METADATA)).getAsJsonObject();
    return metadata.getAsJsonArray(section).asList().stream()
        .map(entry -> entry.getAsJsonObject().get(field))
        .filter(value -> value != null && value.isJsonPrimitive())
        .map(JsonElement::getAsString)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(classes = {KeelsonSubstitutions.class, LibrarySubstitutions.class})
  void everySubstitutedMethodExists(Class<?> group) throws ReflectiveOperationException {
    assertThat(group.getDeclaredClasses()).isNotEmpty();
    for (Class<?> substitution : group.getDeclaredClasses()) {
      Class<?> target = load(substitution.getAnnotation(TargetClass.class).className());
      for (Method method : substitution.getDeclaredMethods()) {
        if (method.isAnnotationPresent(Substitute.class)) {
          assertThat(target.getDeclaredMethod(method.getName(), method.getParameterTypes()))
              .returns(method.getReturnType(), Method::getReturnType);
        }
      }
    }
  }

  @Test
  void jdkHasTheCipherInternalsThatAreUsed() throws ReflectiveOperationException {
    for (Class<?> substitution : CipherSubstitutions.class.getDeclaredClasses()) {
      if (!substitution.isAnnotationPresent(TargetClass.class)) {
        continue;
      }
      Class<?> target = load(substitution.getAnnotation(TargetClass.class).className());
      for (var field : substitution.getDeclaredFields()) {
        var renamed = field.getAnnotation(TargetElement.class);
        assertThat(target).hasDeclaredFields(renamed == null ? field.getName() : renamed.name());
      }
      for (Method method : substitution.getDeclaredMethods()) {
        assertThat(target.getDeclaredMethod(method.getName(), method.getParameterTypes()))
            .returns(method.getReturnType(), Method::getReturnType);
      }
    }
  }

  /** The text form of every message reads the options of its fields. */
  @Test
  void featureCreatesTheAccessorsOfProtobufsOwnMessages() throws ReflectiveOperationException {
    assertThat(KeelsonFeature.MESSAGE_PACKAGES).accepts(FieldOptions.class.getName());

    KeelsonFeature.createAccessorTable(FieldOptions.class);

    var table =
        DescriptorProtos.class.getDeclaredField(
            "internal_static_google_protobuf_FieldOptions_fieldAccessorTable");
    table.setAccessible(true);
    assertThat(table.get(null)).hasFieldOrPropertyWithValue("initialized", true);
  }

  @Test
  void everyRegisteredClassExists() throws IOException, ClassNotFoundException {
    for (String type : values("reflection", "type")) {
      if (!type.endsWith("[]")) {
        assertThat(load(type).getName()).isEqualTo(type);
      }
    }
  }

  @Test
  void everyResourceOfTheProductIsIncluded() throws IOException {
    var resources = new ArrayList<Path>();
    for (String module : List.of("cli", "client", "server", "common/console", "tools/bench")) {
      Path folder = ROOT.resolve(module).resolve("src/main/resources");
      if (Files.exists(folder.resolve("dev"))) {
        try (Stream<Path> files = Files.walk(folder.resolve("dev"))) {
          files.filter(Files::isRegularFile).map(folder::relativize).forEach(resources::add);
        }
      }
    }
    Path console = ROOT.resolve("common/console/src/main/resources/dev/keelson/console");
    Files.readAllLines(console.resolve("libraries.properties")).stream()
        .filter(line -> line.contains("="))
        .forEach(line -> resources.add(Path.of(line.split("=", 2)[1])));
    var globs =
        values("resources", "glob").stream()
            .map(glob -> FileSystems.getDefault().getPathMatcher("glob:" + glob))
            .toList();

    assertThat(resources)
        .isNotEmpty()
        .allMatch(resource -> globs.stream().anyMatch(glob -> glob.matches(resource)));
  }
}
