package dev.keelson.member.testing;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A cluster of member processes on loopback, whose data and logs are deleted when it is closed. Not
 * thread-safe.
 */
public final class ProcessCluster implements AutoCloseable {
  private final ClusterLayout layout;
  private final Program program;
  private final List<MemberProcess> members = new ArrayList<>();

  private ProcessCluster(ClusterLayout layout, Program program) {
    this.layout = layout;
    this.program = program;
    layout.members().forEach(this::add);
  }

  /** Starts this many members with these flags; returns when all of them serve. */
  public static ProcessCluster start(Program program, int size, List<String> flags) {
    ProcessCluster cluster = prepare(program, size, flags);
    try {
      cluster.startAll();
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Prepares a cluster without starting it. */
  public static ProcessCluster prepare(Program program, int size, List<String> flags) {
    return new ProcessCluster(ClusterLayout.of(size, flags), program);
  }

  /** Adds a learner and starts it, without waiting. */
  public MemberProcess addLearner() {
    MemberProcess learner = prepareJoining();
    members.get(0).addLearner(learner.spec().peerUrl());
    learner.start();
    return learner;
  }

  /** One more member, which can be started once it was added to the cluster. */
  public MemberProcess prepareJoining() {
    return add(layout.join());
  }

  public void startAll() {
    members.stream().filter(m -> !m.isAlive()).forEach(MemberProcess::start);
    members.forEach(MemberProcess::awaitServing);
  }

  public List<MemberProcess> members() {
    return List.copyOf(members);
  }

  public MemberProcess member(int index) {
    return members.get(index);
  }

  public List<String> endpoints() {
    return members.stream().map(MemberProcess::endpoint).toList();
  }

  /** A directory for a test's own files, deleted with the cluster. */
  public Path scratch() {
    return layout.root();
  }

  /** A running member that takes itself for the leader, if there is one. */
  public Optional<MemberProcess> leader() {
    return members.stream().filter(MemberProcess::leads).findFirst();
  }

  /** The last output of every member, for the message of a failure. */
  public String logs() {
    return members.stream().map(MemberProcess::logTail).collect(Collectors.joining("\n"));
  }

  @Override
  public void close() {
    members.forEach(MemberProcess::close);
    layout.close();
  }

  private MemberProcess add(MemberSpec spec) {
    var member = new MemberProcess(program, spec, layout.root().resolve(spec.name() + ".log"));
    members.add(member);
    return member;
  }
}
