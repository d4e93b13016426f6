package dev.keelson.server.state.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.machine.testing.SeededRandom;
import dev.keelson.server.state.auth.PasswordWorker.Claim;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PasswordWorkerTest {
  private final Passwords passwords = new Passwords(4, new SeededRandom(1));
  private final ManualWorker worker = new ManualWorker();
  private final PasswordWorker passwordWorker =
      new PasswordWorker(
          passwords,
          cause -> {
            throw new AssertionError(cause);
          },
          worker);
  private final String hash = passwords.hash("secret");

  @Test
  void equalClaimsAreAnsweredByOneComputation() {
    var right = new ArrayList<Boolean>();
    var wrong = new ArrayList<Boolean>();
    for (int i = 0; i < 1_000; i++) {
      passwordWorker.check(new Claim("ann", "secret", hash), right::add);
      passwordWorker.check(new Claim("ann", "guess", hash), wrong::add);
    }

    assertThat(worker.runAll()).isEqualTo(2);
    assertThat(right).hasSize(1_000).containsOnly(true);
    assertThat(wrong).hasSize(1_000).containsOnly(false);
  }

  @Test
  void claimsThatDifferAreCheckedOneByOneInTheirOrder() {
    var answers = new ArrayList<String>();
    var otherHash = passwords.hash("secret");
    passwordWorker.check(new Claim("ann", "secret", hash), right -> answers.add("ann " + right));
    passwordWorker.check(new Claim("ben", "secret", hash), right -> answers.add("ben " + right));
    passwordWorker.check(
        new Claim("ann", "secret", otherHash), right -> answers.add("changed " + right));
    passwordWorker.check(new Claim("cid", "secret", ""), right -> answers.add("nobody " + right));

    assertThat(worker.runAll()).isEqualTo(4);
    assertThat(answers).isEqualTo(List.of("ann true", "ben true", "changed true", "nobody false"));
  }

  @Test
  void whoeverLeavesIsNotAnsweredAndAnAbandonedPasswordIsNotWorkedOn() {
    var answers = new ArrayList<String>();
    var first = passwordWorker.check(new Claim("ann", "secret", hash), _ -> answers.add("first"));
    passwordWorker.check(new Claim("ann", "secret", hash), _ -> answers.add("second"));
    var alone = passwordWorker.check(new Claim("ben", "secret", hash), _ -> answers.add("alone"));
    var made = passwordWorker.hash("new", _ -> answers.add("made"));

    first.leave();
    alone.leave();
    made.leave();

    assertThat(worker.runAll()).isEqualTo(1);
    assertThat(answers).isEqualTo(List.of("second"));
    first.leave();
    assertThat(worker.hasWork()).isFalse();
  }

  @Test
  void everyNewHashHasASaltOfItsOwn() {
    var hashes = new ArrayList<String>();
    passwordWorker.hash("secret", hashes::add);
    passwordWorker.hash("secret", hashes::add);

    assertThat(worker.runAll()).isEqualTo(2);
    assertThat(hashes).doesNotHaveDuplicates().allMatch(made -> passwords.matches("secret", made));
  }

  @Test
  void aClaimKeepsItsPasswordToItself() {
    assertThat(new Claim("ann", "secret", hash).toString()).isEqualTo("Claim[ann]");
  }
}
