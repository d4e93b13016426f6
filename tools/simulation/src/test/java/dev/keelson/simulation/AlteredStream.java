package dev.keelson.simulation;

import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;

/** A correct stream whose requests or responses are altered on their way. */
class AlteredStream<Q, R> implements StreamReceiver<Q> {
  final StreamSink<R> client;
  private final StreamReceiver<Q> sound;

  @SuppressWarnings("unchecked")
  AlteredStream(StreamHandler<Q, R> sound, StreamSink<R> client) {
    this.client = client;
    this.sound = sound.open(replacing(client, "send", arguments -> told((R) arguments[0])));
  }

  /** The request that the handler gets instead. */
  Q asked(Q request) {
    return request;
  }

  /** Sends the client another response than the handler's. */
  void told(R response) {
    client.send(response);
  }

  /** Sends a request as if it came from the client. */
  final void ask(Q request) {
    sound.message(request);
  }

  @Override
  public final void message(Q request) {
    sound.message(asked(request));
  }

  @Override
  public void halfClosed() {
    sound.halfClosed();
  }

  @Override
  public void ended() {
    sound.ended();
  }

  @Override
  public void writable() {
    sound.writable();
  }

  /** The same scope, except for one method without a result. */
  @SuppressWarnings("unchecked")
  static <R> StreamSink<R> replacing(StreamSink<R> scope, String name, Consumer<Object[]> instead) {
    return (StreamSink<R>)
        Proxy.newProxyInstance(
            StreamSink.class.getClassLoader(),
            new Class<?>[] {StreamSink.class},
            (_, method, arguments) -> {
              if (method.getName().equals(name)) {
                instead.accept(arguments);
                return null;
              }
              try {
                return method.invoke(scope, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
