package dev.keelson.simulation;

import dev.keelson.api.status.EtcdError;
import dev.keelson.api.status.StatusCode;
import dev.keelson.server.api.call.CallContext.Extent;
import dev.keelson.server.api.call.Credentials;
import dev.keelson.server.api.call.StreamHandler;
import dev.keelson.server.api.call.StreamReceiver;
import dev.keelson.server.api.call.StreamSink;
import dev.keelson.storage.mvcc.ReadView;
import java.util.function.Consumer;
import java.util.function.Function;

/** A correct stream whose requests or responses are altered on their way. */
class AlteredStream<Q, R> implements StreamSink<R>, StreamReceiver<Q> {
  final StreamSink<R> client;
  private final StreamReceiver<Q> sound;

  AlteredStream(StreamHandler<Q, R> sound, StreamSink<R> client) {
    this.client = client;
    this.sound = sound.open(this);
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
  public final void send(R response) {
    told(response);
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

  @Override
  public boolean isWritable() {
    return client.isWritable();
  }

  @Override
  public void requestMore(int count) {
    client.requestMore(count);
  }

  @Override
  public void complete() {
    client.complete();
  }

  @Override
  public void fail(StatusCode code, String message) {
    client.fail(code, message);
  }

  @Override
  public void execute(Runnable work) {
    client.execute(work);
  }

  @Override
  public void executeAfter(long millis, Runnable work) {
    client.executeAfter(millis, work);
  }

  @Override
  public <T> void read(
      Extent extent, Function<ReadView, T> read, Consumer<T> then, Consumer<EtcdError> failed) {
    client.read(extent, read, then, failed);
  }

  @Override
  public Credentials credentials() {
    return client.credentials();
  }
}
