package dev.keelson.simulation;

import dev.keelson.server.replication.snapshot.OutgoingSnapshots;
import dev.keelson.server.replication.transport.RepairRequest;
import dev.keelson.server.replication.transport.SnapshotFetch;
import dev.keelson.server.replication.transport.TransferListener;
import dev.keelson.storage.mvcc.engine.EngineException;
import dev.keelson.storage.mvcc.engine.EngineFactory;
import dev.keelson.storage.mvcc.engine.Family;
import dev.keelson.storage.mvcc.engine.KvEngine;
import dev.keelson.storage.snapshot.Chunk;
import dev.keelson.storage.snapshot.SnapshotSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Bad blocks, read errors and lost stores beside intact WALs. They cost no member its ID (I40). */
final class BadStores {
  private static final Path STATE = Path.of("/data/member/state");
  private static final int CHUNK_BYTES = 4 << 10;

  private final World world;
  private final Map<SimulatedMember, Block> blocks = new LinkedHashMap<>();
  private final Set<SimulatedMember> withoutStore = new LinkedHashSet<>();
  private boolean hasStruck;

  /**
   * Holds every so many of the keys.
   *
   * @param until when its read errors end; a corrupt block has none
   */
  private record Block(Path store, int share, int choice, OptionalLong until) {
    EngineException failure() {
      return until.isPresent()
          ? EngineException.unreadable("failed to read 000001.sst: Input/output error")
          : EngineException.damaged("block checksum mismatch in 000001.sst");
    }
  }

  BadStores(World world) {
    this.world = world;
  }

  void strike(SimulatedMember victim, Fault fault) {
    if (victim.life().isEmpty() || !(hasStruck || world.reserveDataLoss())) {
      return;
    }
    hasStruck = true;
    switch (fault.choice() % 5) {
      case 0 -> loseStore(victim, fault.durationNanos());
      case 1 -> addBlock(victim, fault.choice(), OptionalLong.of(now() + fault.durationNanos()));
      default -> addBlock(victim, fault.choice(), OptionalLong.empty());
    }
  }

  /** Corrupts a block, which a call then reads. */
  void corrupt(SimulatedMember victim) {
    addBlock(victim, 0, OptionalLong.empty());
    notice(victim);
  }

  private void addBlock(SimulatedMember victim, int choice, OptionalLong until) {
    if (victim.life().isPresent() && !has(victim)) {
      int share = 1 << (1 + choice / 5 % 6);
      blocks.put(victim, new Block(liveStore(victim), share, choice, until));

      world.count(until.isPresent() ? "stores with read errors" : "corrupt blocks");
      world.log("%s has a bad block: %s", victim.name(), blocks.get(victim));
    }
  }

  /** A second loss could leave no intact store, and a new member no peer that knows its disk. */
  private void loseStore(SimulatedMember victim, long downNanos) {
    var table = victim.life().orElseThrow().core().store().members().table();
    if (table.voters().size() < 3
        || world.settings().load().changeNanos() > 0
        || !withoutStore.isEmpty()
        || table.find(victim.id()).filter(self -> self.incarnation() != 0).isEmpty()) {
      return;
    }
    var store = liveStore(victim);
    victim.kill(downNanos);
    try {
      victim.disk().plant(STATE.resolve("CURRENT"), new byte[] {1});
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    withoutStore.add(victim);
    world.count("stores lost");
    world.log("%s cannot open %s", victim.name(), store);
  }

  private static Path liveStore(SimulatedMember member) {
    return member.life().orElseThrow().core().storeDirectory();
  }

  /** A process has started on a store. */
  void started(SimulatedMember member) {
    if (withoutStore.remove(member)) {
      world.count("stores replaced during a start");
    }
  }

  /** Whether a start may wait for an intact peer. */
  boolean mayWait(SimulatedMember member) {
    return withoutStore.contains(member) || blocks.containsKey(member);
  }

  boolean hasStruck() {
    return hasStruck;
  }

  /** Whether the running member's store has a bad block. */
  boolean has(SimulatedMember member) {
    var block = blocks.get(member);
    if (block != null && member.life().isPresent() && !block.store.equals(liveStore(member))) {
      world.count("stores with a bad block that were replaced");
      blocks.remove(member);
    }
    return active(member) != null;
  }

  private @Nullable Block active(SimulatedMember member) {
    var block = blocks.get(member);
    return block != null && now() < block.until.orElse(Long.MAX_VALUE) ? block : null;
  }

  /**
   * One bad store among three or more must be repaired. With more, the only intact one may lack
   * entries, so the blocks become readable again.
   */
  void heal(List<SimulatedMember> core) {
    var bad = core.stream().filter(this::has).toList();
    boolean isRepairable =
        bad.size() + withoutStore.size() == 1
            && core.size() >= 3
            && core.size() == world.members().size()
            && world.settings().load().changeNanos() == 0
            && core.stream().noneMatch(SimulatedMember::isDamaged);
    if (isRepairable) {
      bad.forEach(this::notice);
    } else {
      blocks.replaceAll(
          (_, block) -> new Block(block.store, block.share, block.choice, OptionalLong.of(0)));
    }
  }

  private void notice(SimulatedMember member) {
    var block = active(member);
    if (block != null) {
      member.life().ifPresent(life -> life.plan(0, () -> life.readFailed(block.failure())));
    }
  }

  /** Whether the member has no bad block left; a restart may have forgotten a report. */
  boolean isRepaired(SimulatedMember member) {
    boolean isBad = has(member);
    if (isBad) {
      notice(member);
    }
    return !isBad && member.life().filter(life -> life.core().doubtsStore()).isEmpty();
  }

  /** The engines of a member's processes. */
  EngineFactory on(SimulatedMember member, EngineFactory sound) {
    return new EngineFactory() {
      @Override
      public KvEngine open(Path directory) {
        return new FlawedEngine(sound.open(directory), new StoreFlaw(member, directory));
      }

      @Override
      public KvEngine openReadOnly(Path directory) {
        return sound.openReadOnly(directory);
      }

      @Override
      public boolean isData(String fileName) {
        return sound.isData(fileName);
      }
    };
  }

  private final class StoreFlaw implements FlawedEngine.Flaw {
    private final SimulatedMember member;
    private final Path directory;

    StoreFlaw(SimulatedMember member, Path directory) {
      this.member = member;
      this.directory = directory;
    }

    private @Nullable Block block() {
      var block = blocks.isEmpty() ? null : active(member);
      return block != null && block.store.equals(directory) && !world.monitor().isLooking()
          ? block
          : null;
    }

    @Override
    public void read(Family family, byte[] key) {
      var block = block();
      if (block != null
          && family != Family.META
          && Math.floorMod(Arrays.hashCode(key) + block.choice, block.share) == 0) {
        world.count("reads of a bad block");
        throw block.failure();
      }
    }

    @Override
    public void readAll() {
      var block = block();
      if (block != null) {
        throw block.failure();
      }
    }
  }

  /** Transfers a snapshot from this peer, without a delay. */
  void fetch(SnapshotFetch fetch, Optional<MemberLife> peer) throws IOException {
    var source = new AtomicReference<@Nullable SnapshotSource>();
    var request =
        new RepairRequest() {
          @Override
          public void send(SnapshotSource snapshot, TransferListener listener) {
            source.set(snapshot);
          }

          @Override
          public void refuse(String reason) {}
        };
    var life =
        peer.filter(one -> !one.isSuspended()).orElseThrow(() -> new IOException("no response"));
    life.enter(
        () -> {
          life.router().onRepairRequest(fetch.self().memberId(), request);
          life.runNow(OutgoingSnapshots.WORKER);
        });
    var snapshot = source.get();
    if (snapshot == null) {
      throw new IOException("the peer failed to create a snapshot");
    }
    var chunks = new ArrayList<Chunk>();
    life.enter(() -> read(snapshot, chunks));
    var next = fetch.sink().begin(life.id(), snapshot.manifest().encode());
    for (var chunk : chunks) {
      if (chunk.position().fileIndex() >= next.fileIndex()) {
        fetch.sink().accept(chunk);
      }
    }
    world.count("stores fetched for a repair");
  }

  /** A transfer that breaks off lacks its last chunks. */
  private void read(SnapshotSource snapshot, List<Chunk> chunks) {
    var manifest = snapshot.manifest();
    try {
      for (var at = manifest.first(); !manifest.isEnd(at); ) {
        chunks.add(snapshot.chunk(at, CHUNK_BYTES));
        at = manifest.after(at, chunks.getLast().bytes().length());
      }
    } catch (IOException e) {
      world.count("repairs whose source failed");
    }
    snapshot.close();
  }

  private long now() {
    return world.timeline().now();
  }
}
