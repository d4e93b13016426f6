package dev.keelson.client;

import java.util.concurrent.CompletableFuture;

/** The first phase of closing a client, in which its connections are still open. */
public final class Releases {
  private Releases() {}

  /** Returns what {@link KeelsonClient#close} waits for, without its time limit. */
  public static CompletableFuture<Void> start(KeelsonClient client) {
    return client.coordination().calls().background().releaseAll();
  }
}
