package dev.keelson.client.matrix;

import java.nio.file.Path;
import java.util.List;

/** A cluster for the fault matrix. All faults hit its first member. */
interface Store extends AutoCloseable {
  List<String> endpoints();

  void pause();

  /** Cuts the member off from its peers, but not from its clients. */
  void isolate();

  void kill();

  void start();

  /**
   * Replaces the data of a killed cluster of one member with a snapshot.
   *
   * @param bump added to the revision
   */
  void restore(Path snapshot, String peerUrl, long bump) throws Exception;

  @Override
  void close();
}
