package dev.keelson.member.testing;

import java.nio.file.Path;
import java.util.Map;

/** One member as a process that can be started, killed, paused and restarted with its data. */
public final class MemberProcess extends TestProcess {
  private volatile Program program;
  private volatile MemberSpec spec;

  public MemberProcess(Program program, MemberSpec spec, Path log) {
    this(program, spec, Map.of(), log);
  }

  /**
   * @param variables for its process
   */
  public MemberProcess(Program program, MemberSpec spec, Map<String, String> variables, Path log) {
    super(program.command(spec.arguments()), variables, log);
    this.program = program;
    this.spec = spec;
  }

  public MemberSpec spec() {
    return spec;
  }

  public String endpoint() {
    return spec.endpoint();
  }

  /** Changes the member's flags from the next start on. */
  public void respecify(MemberSpec next) {
    spec = next;
    command(program.command(next.arguments()));
  }

  /** Changes the member's program from the next start on. */
  public void become(Program next) {
    program = next;
    command(next.command(spec.arguments()));
  }

  /** Returns when the member answers a linearizable read, for which it must know a leader. */
  public void awaitServing() {
    // A joining member completes a read that has waited for it, even if it is then a learner.
    for (int read = 0; read < 2; read++) {
      await("does not serve", () -> !isAlive() || MemberCalls.serves(endpoint()));
    }
    if (!isAlive()) {
      throw new IllegalStateException(spec.name() + " ended while starting\n" + logTail());
    }
  }

  /** Whether it runs and takes itself for the leader. */
  public boolean leads() {
    return isAlive() && !isPaused() && MemberCalls.leads(endpoint());
  }

  /** Has this member add another one to the cluster, as a learner. */
  void addLearner(String peerUrl) {
    MemberCalls.addLearner(endpoint(), peerUrl);
  }
}
