package dev.keelson.server.bootstrap;

import dev.keelson.server.Machine;
import dev.keelson.server.replication.transport.MemberTransport;
import dev.keelson.server.replication.transport.PeerFilter;
import dev.keelson.server.replication.transport.PeerListener;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.KvEngine;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Objects;

/** Machines with a deliberate bug, which show that a scenario would notice that bug. */
final class PlantedBugs {
  private PlantedBugs() {}

  /** Mutant 69: the member sends and accepts snapshots without checking their blocks. */
  static Machine verifiesNoBlocks(Machine own) {
    var engines =
        new EngineFactory() {
          @Override
          public KvEngine open(Path directory) {
            return replacing(KvEngine.class, own.engines().open(directory), "verify", () -> {});
          }

          @Override
          public KvEngine openReadOnly(Path directory) {
            return replacing(
                KvEngine.class, own.engines().openReadOnly(directory), "verify", () -> {});
          }

          @Override
          public boolean isData(String fileName) {
            return own.engines().isData(fileName);
          }
        };
    return new Machine(own.tuning(), own.workers(), own.disk(), engines, own.space(), own.peers());
  }

  /** Mutant 70: the member stops for any peer that rejects it. */
  static Machine obeysEveryPeer(Machine own, Runnable stop) {
    var peers =
        new PeerFilter() {
          @Override
          public MemberTransport outgoing(long self, MemberTransport transport) {
            return transport;
          }

          @Override
          public PeerListener incoming(long self, PeerListener listener) {
            return replacing(
                PeerListener.class, listener, "onExpelled", () -> Thread.startVirtualThread(stop));
          }
        };
    return new Machine(own.tuning(), own.workers(), own.disk(), own.engines(), own.space(), peers);
  }

  private static <T> T replacing(Class<T> type, T real, String name, Runnable instead) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              if (method.getName().equals(name)) {
                instead.run();
                return null;
              }
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
              }
            }));
  }
}
