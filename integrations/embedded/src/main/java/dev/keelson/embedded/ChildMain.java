package dev.keelson.embedded;

import java.io.EOFException;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.reflect.InvocationTargetException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The main class of a {@link ChildProcess}. It runs the parent's calls, one at a time. */
final class ChildMain {
  /** A call of {@link Members}, whose parameters are all member numbers. */
  record Call(String method, List<Object> arguments) implements Serializable {}

  private @Nullable Members members;

  private ChildMain() {}

  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    var responses = new ObjectOutputStream(System.out);
    responses.flush();
    System.setOut(System.err);
    var child = new ChildMain();
    try (var requests = new ObjectInputStream(System.in)) {
      while (true) {
        responses.writeObject(child.respond(requests.readObject()));
        responses.reset();
        responses.flush();
      }
    } catch (EOFException e) {
      // The parent has closed the cluster or exited.
    } finally {
      child.close();
    }
    System.exit(0);
  }

  private @Nullable Object respond(Object request) throws ReflectiveOperationException {
    try {
      if (request instanceof Call call) {
        var types = Collections.nCopies(call.arguments().size(), int.class);
        return Members.class
            .getMethod(call.method(), types.toArray(Class<?>[]::new))
            .invoke(members, call.arguments().toArray());
      }
      members = LocalMembers.create((ClusterSettings) request);
      return null;
    } catch (InvocationTargetException e) {
      return withoutCause(e.getTargetException());
    } catch (RuntimeException e) {
      return withoutCause(e);
    }
  }

  /** A cause can be of a server class, which the parent cannot load. */
  private static RuntimeException withoutCause(Throwable failure) {
    String message = String.valueOf(failure.getMessage());
    if (failure instanceof IllegalArgumentException) {
      return new IllegalArgumentException(message);
    }
    if (failure instanceof IndexOutOfBoundsException) {
      return new IndexOutOfBoundsException(message);
    }
    return new EmbeddedException(
        failure instanceof EmbeddedException ? message : failure.toString());
  }

  private void close() {
    if (members != null) {
      members.close();
    }
  }
}
