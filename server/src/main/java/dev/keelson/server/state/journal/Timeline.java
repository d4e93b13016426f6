package dev.keelson.server.state.journal;

import dev.keelson.api.journal.JournalHead;
import dev.keelson.api.journal.JournalHead.Correction;
import dev.keelson.api.journal.JournalHead.Jump;
import java.util.ArrayList;
import java.util.Comparator;

/**
 * Turns the times in commands into times that never decrease with the revision.
 *
 * <p>An earlier time is normally raised to the previous one. After a clock was set far ahead, that
 * would stop the journal's time until the future arrives. So if a confirmed time falls within an
 * earlier jump, the jump is taken to be an error, and the notes since then are corrected down.
 */
final class Timeline {
  private static final long JUMP_MILLIS = 3_600_000;
  private static final int MAX_JUMPS = 8;
  private static final int MAX_CORRECTIONS = 32;

  /** The start of 2020. A machine without a hardware clock reports earlier times after a boot. */
  private static final long EARLIEST_CORRECTION_MILLIS = 1_577_836_800_000L;

  private final JournalHead.Builder head;
  private final Runnable headChanged;
  private long lastMillis;

  Timeline(JournalHead.Builder head, long lastMillis, Runnable headChanged) {
    this.head = head;
    this.lastMillis = lastMillis;
    this.headChanged = headChanged;
  }

  /** Returns the time for the note of the next revision. */
  long next(long revision, long proposedMillis, boolean confirmed) {
    if (proposedMillis - lastMillis > JUMP_MILLIS) {
      jumpTo(proposedMillis);
    } else if (confirmed && lastMillis - proposedMillis > JUMP_MILLIS && corrects(proposedMillis)) {
      correctTo(revision, proposedMillis);
    }
    lastMillis = Math.max(lastMillis, proposedMillis);
    return lastMillis;
  }

  /** Drops the corrections of notes that no longer exist. */
  void trimmedBefore(long revision) {
    while (head.getCorrectionsCount() > 0 && head.getCorrections(0).getRevision() <= revision) {
      head.removeCorrections(0);
      headChanged.run();
    }
  }

  private void jumpTo(long millis) {
    var jumps = new ArrayList<>(head.getJumpsList());
    jumps.add(Jump.newBuilder().setFromMillis(lastMillis).setToMillis(millis).build());
    jumps.sort(Comparator.comparingLong(jump -> jump.getFromMillis() - jump.getToMillis()));
    head.clearJumps().addAllJumps(jumps.subList(0, Math.min(jumps.size(), MAX_JUMPS)));
    headChanged.run();
  }

  private boolean corrects(long millis) {
    return millis >= EARLIEST_CORRECTION_MILLIS
        && head.getCorrectionsCount() < MAX_CORRECTIONS
        && head.getJumpsList().stream()
            .anyMatch(
                jump ->
                    jump.getFromMillis() <= millis && jump.getToMillis() - millis > JUMP_MILLIS);
  }

  private void correctTo(long revision, long millis) {
    var earlier =
        head.getJumpsList().stream().filter(jump -> jump.getToMillis() <= millis).toList();
    head.clearJumps().addAllJumps(earlier);
    head.addCorrections(Correction.newBuilder().setRevision(revision).setMillis(millis));
    lastMillis = millis;
    headChanged.run();
  }
}
