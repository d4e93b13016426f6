package dev.keelson.nativeimage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.graalvm.nativeimage.hosted.Feature.BeforeAnalysisAccess;

/** Finds classes of the program while it is built. */
final class ImageClasses {
  private static final String SUFFIX = ".class";

  private final BeforeAnalysisAccess access;
  private final List<String> names;

  ImageClasses(BeforeAnalysisAccess access) {
    this.access = access;
    this.names =
        access.getApplicationClassPath().stream()
            .filter(Files::isRegularFile)
            .flatMap(jar -> classNames(jar).stream())
            .toList();
  }

  private static List<String> classNames(Path jar) {
    try (var zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .map(ZipEntry::getName)
          .filter(name -> name.endsWith(SUFFIX) && !name.contains("-"))
          .map(name -> name.substring(0, name.length() - SUFFIX.length()).replace('/', '.'))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read " + jar, e);
    }
  }

  /** Visits the matching classes of the class path. A pattern without a match fails the build. */
  void named(Predicate<String> pattern, Consumer<Class<?>> action) {
    var matches = names.stream().filter(pattern).toList();
    if (matches.isEmpty()) {
      throw new IllegalStateException("a pattern matches no class; a library may have changed");
    }
    matches.forEach(name -> action.accept(load(name)));
  }

  /** Visits each subtype once the builder finds that the program uses it. */
  void reachableSubtypes(String base, Consumer<Class<?>> action) {
    access.registerSubtypeReachabilityHandler(
        (_, type) -> {
          try {
            action.accept(type);
          } catch (NoClassDefFoundError e) {
            // The class needs an optional library that is absent, so it cannot be used.
          }
        },
        load(base));
  }

  private Class<?> load(String name) {
    Class<?> type = access.findClassByName(name);
    if (type == null) {
      throw new IllegalStateException("cannot load " + name + "; a library may have changed");
    }
    return type;
  }
}
