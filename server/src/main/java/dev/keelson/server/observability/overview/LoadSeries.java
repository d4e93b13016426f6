package dev.keelson.server.observability.overview;

import dev.keelson.api.console.LoadStep;
import dev.keelson.api.console.Series;
import dev.keelson.server.replication.replica.PendingProposals;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * The requests of one member: 15 minutes by the second, and 24 hours by the minute. Steps without
 * requests take no memory. Steps keep histograms, because the percentiles of several members cannot
 * be combined. Confined to one thread.
 */
final class LoadSeries {
  static final int MAX_SECONDS = 24 * 3_600;

  private static final int FINE_SECONDS = 900;
  private static final int MINUTE = 60;

  /** Members close a second just after it has ended, so the newest one may still be missing. */
  private static final int SETTLING_SECONDS = 1;

  private static final double[] BOUNDS = PendingProposals.newDurations().upperBounds();

  private final ArrayDeque<LoadStep> seconds = new ArrayDeque<>();
  private final ArrayDeque<LoadStep> minutes = new ArrayDeque<>();
  private long reads;
  private long[] writes = new long[BOUNDS.length + 1];

  /**
   * Adds what has happened since the last call to a second.
   *
   * @param totalWrites the counts of the histogram of all writes so far
   */
  void sample(long epochSecond, long totalReads, long[] totalWrites) {
    if (totalReads == reads && Arrays.equals(totalWrites, writes)) {
      return;
    }
    var added = new Sum();
    added.reads = totalReads - reads;
    Arrays.setAll(added.writes, i -> totalWrites[i] - writes[i]);
    reads = totalReads;
    writes = totalWrites;
    append(seconds, added.at(epochSecond), FINE_SECONDS + SETTLING_SECONDS);
    append(minutes, added.at(epochSecond - epochSecond % MINUTE), MAX_SECONDS / MINUTE + 1);
  }

  private static void append(ArrayDeque<LoadStep> steps, LoadStep step, int limit) {
    var sum = new Sum();
    sum.add(step);
    if (!steps.isEmpty() && steps.getLast().getEpochSecond() == step.getEpochSecond()) {
      sum.add(steps.removeLast());
    }
    steps.add(sum.at(step.getEpochSecond()));
    if (steps.size() > limit) {
      steps.remove();
    }
  }

  /** The steps that a series of this length needs. */
  List<LoadStep> steps(int length, long nowEpochSecond) {
    long from = nowEpochSecond - length - stepOf(length) - SETTLING_SECONDS;
    return (stepOf(length) == 1 ? seconds : minutes)
        .stream().filter(step -> length > 0 && step.getEpochSecond() >= from).toList();
  }

  private static int stepOf(int length) {
    return length <= FINE_SECONDS ? 1 : MINUTE;
  }

  /**
   * Sums the steps of all members.
   *
   * @param startedEpochSecond when the first of these members started
   */
  static Series merge(
      List<LoadStep> steps, int length, long startedEpochSecond, long nowEpochSecond) {
    int step = stepOf(length);
    long end = nowEpochSecond - SETTLING_SECONDS;
    long begin = Math.max(startedEpochSecond, end - length);
    long start = begin - begin % step;
    var sums = new Sum[begin < end ? (int) Math.ceilDiv(end - start, step) : 0];
    Arrays.setAll(sums, unused -> new Sum());
    for (var one : steps) {
      long index = Math.floorDiv(one.getEpochSecond() - start, step);
      if (index >= 0 && index < sums.length) {
        sums[(int) index].add(one);
      }
    }
    var series = Series.newBuilder().setStartMillis(start * 1_000).setStepSeconds(step);
    for (int i = 0; i < sums.length; i++) {
      long from = start + (long) i * step;
      // The first minute of a member and the present one are incomplete.
      float covered = Math.min(from + step, nowEpochSecond) - Math.max(from, startedEpochSecond);
      series
          .addReadsPerSecond(sums[i].reads / covered)
          .addWritesPerSecond(sums[i].count() / covered)
          .addWriteMedianMillis(sums[i].millisAt(0.5))
          .addWriteP99Millis(sums[i].millisAt(0.99));
    }
    return series.build();
  }

  private static final class Sum {
    long reads;
    final long[] writes = new long[BOUNDS.length + 1];

    void add(LoadStep step) {
      reads += step.getReads();
      for (int i = 0; i < step.getWritesCount(); i++) {
        writes[Math.clamp((long) step.getFirstBucket() + i, 0, BOUNDS.length)] += step.getWrites(i);
      }
    }

    long count() {
      return Arrays.stream(writes).sum();
    }

    LoadStep at(long epochSecond) {
      int from = 0;
      int to = writes.length;
      while (to > 0 && writes[to - 1] == 0) {
        to--;
      }
      while (from < to && writes[from] == 0) {
        from++;
      }
      var step = LoadStep.newBuilder().setEpochSecond(epochSecond).setReads(reads);
      Arrays.stream(writes, from, to).forEach(step::addWrites);
      return step.setFirstBucket(from).build();
    }

    /** Interpolates within the bucket, and rounds to hundredths. */
    float millisAt(double quantile) {
      double rank = quantile * count();
      for (int i = 0; i < writes.length; i++) {
        if (writes[i] > 0 && rank <= writes[i]) {
          double lower = i == 0 ? 0 : BOUNDS[i - 1];
          double upper = BOUNDS[Math.min(i, BOUNDS.length - 1)];
          return Math.round((lower + (upper - lower) * rank / writes[i]) * 100_000) / 100f;
        }
        rank -= writes[i];
      }
      return 0;
    }
  }
}
