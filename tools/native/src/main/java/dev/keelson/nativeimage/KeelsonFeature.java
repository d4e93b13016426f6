package dev.keelson.nativeimage;

import com.google.protobuf.GeneratedMessage;
import com.google.protobuf.Internal;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.graalvm.nativeimage.hosted.Feature;
import org.graalvm.nativeimage.hosted.RuntimeJNIAccess;
import org.graalvm.nativeimage.hosted.RuntimeReflection;

/**
 * Registers whole kinds of classes that are used by reflection or from C, so that a new message,
 * handler or option needs no new metadata. Single classes are in reachability-metadata.json.
 */
public final class KeelsonFeature implements Feature {
  /** The packages of protobuf messages, which are initialized at build time. */
  static final Predicate<String> MESSAGE_PACKAGES =
      matching(
          "(com\\.google\\.protobuf|dev\\.keelson\\.api\\.\\w+"
              + "|io\\.grpc\\.(health|reflection)\\.v1\\w*)\\.[\\w$]+");

  private static final Predicate<String> USES_FIELD_UPDATERS =
      matching(
          "(io\\.(netty|grpc|opentelemetry)|com\\.google\\.common|org\\.HdrHistogram|dev)\\..*");

  /** Classes that look up the offsets of their own fields. */
  private static final Predicate<String> USES_FIELD_OFFSETS =
      matching(
          ".*\\.jctools\\.queues\\..*(Field|Fields|Ref|Node)|io\\.netty\\.util\\.internal\\.RefCnt"
              + "|com\\.google\\.common\\.util\\.concurrent\\.A\\w+FutureState(\\$Waiter)?");

  /** Classes whose objects RocksDB creates or calls in C++. */
  private static final Predicate<String> ROCKSDB_JNI =
      matching(
          "org\\.rocksdb\\.(Status.*|RocksDBException|ColumnFamily(Handle|Descriptor)|\\w+MetaData"
              + "|TableProperties|HistogramData|InfoLogLevel|\\w+Info|WriteBatch\\$SavePoint"
              + "|RocksObject|RocksCallbackObject)");

  @Override
  public String getDescription() {
    return "Registers the classes that Keelson and its libraries use by reflection or from C";
  }

  @Override
  public void beforeAnalysis(BeforeAnalysisAccess access) {
    var classes = new ImageClasses(access);
    classes.named(MESSAGE_PACKAGES, KeelsonFeature::createAccessorTable);
    classes.reachableSubtypes("java.lang.Object", KeelsonFeature::registerUpdatedFields);
    // Netty reads the annotations of a handler's methods, and creates channels by their class.
    classes.reachableSubtypes(
        "io.netty.channel.ChannelHandler", RuntimeReflection::registerAllMethods);
    classes.reachableSubtypes(
        "io.netty.channel.Channel", type -> RuntimeReflection.register(type.getConstructors()));
    classes.named(
        matching("software\\.amazon\\.awssdk\\.services\\..*(Credentials|Token)ProviderFactory"),
        KeelsonFeature::registerMembers);
    classes.named(
        matching("dev\\.keelson\\.(bench|conformance)\\..*"), KeelsonFeature::registerIfCommand);

    classes.named(ROCKSDB_JNI, KeelsonFeature::registerForJni);
    classes.reachableSubtypes("org.rocksdb.RocksCallbackObject", KeelsonFeature::registerForJni);
    classes.named(
        matching("io\\.netty\\.internal\\.tcnative\\..*"),
        type -> {
          registerForJni(type);
          if (Modifier.isAbstract(type.getModifiers())) {
            classes.reachableSubtypes(type.getName(), KeelsonFeature::registerForJni);
          }
        });
  }

  private static Predicate<String> matching(String regex) {
    return Pattern.compile(regex).asMatchPredicate();
  }

  /**
   * For descriptors, JSON and toString, protobuf looks up all accessors of a message by reflection.
   * If that is done now, the program contains the result and needs no metadata for it.
   */
  static void createAccessorTable(Class<?> type) {
    if (GeneratedMessage.class.isAssignableFrom(type)
        && !Modifier.isAbstract(type.getModifiers())) {
      var _ = Internal.getDefaultInstance(type.asSubclass(GeneratedMessage.class)).getAllFields();
    }
  }

  private static void registerUpdatedFields(Class<?> type) {
    String name = type.getName();
    if (type.isHidden() || !USES_FIELD_UPDATERS.test(name) || name.startsWith("dev.keelson.api.")) {
      return;
    }
    boolean all = USES_FIELD_OFFSETS.test(name);
    for (Field field : type.getDeclaredFields()) {
      int modifiers = field.getModifiers();
      if (!Modifier.isStatic(modifiers) && (all || Modifier.isVolatile(modifiers))) {
        RuntimeReflection.register(field);
      }
    }
  }

  private static void registerIfCommand(Class<?> type) {
    if (Stream.of(
                new AnnotatedElement[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
            .flatMap(Arrays::stream)
            .flatMap(element -> Arrays.stream(element.getAnnotations()))
            .anyMatch(annotation -> isPicocli(annotation.annotationType()))
        || Arrays.stream(type.getInterfaces())
            .anyMatch(parent -> isPicocli(parent) || parent == Iterable.class)) {
      registerMembers(type);
    }
  }

  private static boolean isPicocli(Class<?> type) {
    return type.getName().startsWith("picocli.");
  }

  private static void registerMembers(Class<?> type) {
    RuntimeReflection.register(type);
    RuntimeReflection.register(type.getDeclaredFields());
    RuntimeReflection.register(type.getDeclaredMethods());
    RuntimeReflection.register(type.getDeclaredConstructors());
  }

  private static void registerForJni(Class<?> type) {
    RuntimeJNIAccess.register(type);
    RuntimeReflection.register(type.arrayType()); // for NewObjectArray
    RuntimeJNIAccess.register(type.getDeclaredFields());
    RuntimeJNIAccess.register(type.getDeclaredMethods());
    RuntimeJNIAccess.register(type.getDeclaredConstructors());
  }
}
