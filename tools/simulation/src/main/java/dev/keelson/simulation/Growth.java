package dev.keelson.simulation;

import dev.keelson.api.etcdserverpb.ClusterGrpc;
import dev.keelson.api.etcdserverpb.MemberAddRequest;
import dev.keelson.api.etcdserverpb.MemberAddResponse;
import dev.keelson.server.cluster.Member;
import dev.keelson.server.cluster.MemberTable;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Grows a cluster from one member, as kubeadm does: the founder's flags name only itself. */
final class Growth {
  private static final long STEP_NANOS = 300_000_000;

  private final World world;
  private final int size;
  private final List<String> urls = new ArrayList<>();
  private boolean growing;

  Growth(World world, int size) {
    this.world = world;
    this.size = size;
  }

  /** Returns false if the cluster has several members, or has begun to grow already. */
  boolean begin() {
    if (growing || world.members().size() > 1) {
      return false;
    }
    growing = true;
    for (int added = 1; added < size; added++) {
      urls.add(world.nextUrl());
    }
    step();
    return true;
  }

  boolean isIdle() {
    return !growing;
  }

  private void step() {
    world.members().getFirst().life().ifPresent(this::stepAt);
    if (growing) {
      world.timeline().plan(STEP_NANOS, World.CLIENTS, this::step);
    }
  }

  private void stepAt(MemberLife founder) {
    var table = founder.core().store().members().table();
    var waiting = table.members().stream().filter(member -> !member.isStarted()).findFirst();
    if (waiting.isPresent()) {
      start(waiting.get(), table);
    } else if (table.members().size() < size) {
      // A repeated request is refused, because its URL is taken.
      var request = MemberAddRequest.newBuilder().addPeerURLs(urls.get(table.members().size() - 1));
      new SimulatedCall<MemberAddResponse>(world, founder, _ -> {})
          .begin(ClusterGrpc.getMemberAddMethod(), request.build());
    } else {
      growing = false;
    }
  }

  private void start(Member added, MemberTable table) {
    if (world.find(added.id()).filter(SimulatedMember::hasEntered).isPresent()) {
      return;
    }
    var others = new TreeMap<String, String>();
    table.members().stream()
        .filter(member -> member.id() != added.id())
        .forEach(member -> others.put(member.nameOrId(), member.peerUrls().getFirst()));
    world.join(added.id(), added.peerUrls().getFirst(), others);
  }
}
