package dev.keelson.chaos;

import dev.keelson.server.config.FlagSuggestion;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * The values of an option by their names. picocli lists the names in the help, and parses them.
 *
 * @param <T> the type of the values
 */
public abstract class Names<T> implements ITypeConverter<T>, Iterable<String> {
  private final String what;
  private final List<T> values;
  private final List<String> names;

  protected Names(String what, List<T> values, Function<T, String> name) {
    this.what = what;
    this.values = values;
    this.names = values.stream().map(name).toList();
  }

  /** The error message for a name that is none of the known ones. */
  public static String unknown(String what, String name, Collection<String> known) {
    String nearest =
        FlagSuggestion.nearest(name, known)
            .or(
                () ->
                    known.stream().filter(one -> !name.isEmpty() && one.contains(name)).findFirst())
            .map(one -> "; did you mean '" + one + "'?")
            .orElse(".");
    return "unknown %s '%s'%s Choose from: %s"
        .formatted(what, name, nearest, String.join(", ", known));
  }

  @Override
  public T convert(String name) {
    int index = names.indexOf(name.strip());
    if (index < 0) {
      throw new TypeConversionException(unknown(what, name, names));
    }
    return values.get(index);
  }

  @Override
  public Iterator<String> iterator() {
    return names.iterator();
  }
}
