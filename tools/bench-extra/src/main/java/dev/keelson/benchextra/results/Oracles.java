package dev.keelson.benchextra.results;

import static dev.keelson.bench.suite.Store.quoted;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;

/**
 * Runs the fault comparison or the damage test on one store. Both tools write lines of a number and
 * a title, and the numbers of each title are added up.
 *
 * @param etcd the quoted path of the program
 * @param keelson the quoted path of the native program
 */
record Oracles(Shell shell, String etcd, String keelson) {
  static final String CASES = "cases";
  static final String OPERATOR = "needed an operator";
  static final String LOST_WRITES = "lost writes";

  private static final String CHECK_PROGRAMS =
      "PATH=$PATH:/usr/sbin bash -c 'hash go cargo ip nft haproxy'"
          + " && /usr/bin/python3 -c 'import grpc'";

  /** Without the store and the seed. */
  static String command(Step step, boolean smoke) {
    return step == Step.FAULTS
        ? "./dev faults --rounds=1" + (smoke ? " --sample --long=3s --warmup=0s" : "")
        : "tools/build/compare-damage.sh -Dkeelson.cases=" + (smoke ? 2 : 12);
  }

  /** Reports a missing program before the measurement instead of in the middle of it. */
  static void requirePrograms(Shell shell, List<Step> steps)
      throws IOException, InterruptedException {
    if (steps.contains(Step.FAULTS)) {
      shell.output(CHECK_PROGRAMS);
    }
    if (steps.contains(Step.DAMAGE)) {
      shell.output("cc --version");
    }
  }

  /** Adds the totals even if the tool fails, because they may include lost writes. */
  void measure(Step step, boolean smoke, int round, String store, Run.Found found)
      throws IOException, InterruptedException {
    boolean isEtcd = store.equals(Subjects.ETCD);
    Path logs = Files.createDirectories(shell.root().resolve(".keelson/results"));
    String name = "%s-%d-%s-".formatted(step, round, isEtcd ? "etcd" : "native");
    Path log = logs.resolve(name + "1.log");
    for (int attempt = 2; Files.exists(log); attempt++) {
      log = logs.resolve(name + attempt + ".log");
    }
    Path totals = Path.of(log + ".totals");
    Files.deleteIfExists(totals);
    String file = quoted(totals.toString());
    String command =
        step == Step.FAULTS
            ? "%s --dir=/var/tmp --seed=%d --etcd=%s --keelson=%s --totals=%s"
                .formatted(
                    command(step, smoke), round, isEtcd ? etcd : "", isEtcd ? "" : keelson, file)
            : "NATIVE_PROGRAM=%s %s -Dkeelson.seed=%d -Dkeelson.totals=%s%s"
                .formatted(
                    keelson,
                    command(step, smoke),
                    1_000 * round,
                    file,
                    isEtcd ? " -Dkeelson.chaos.program=etcd -Dkeelson.etcd=" + etcd : "");
    try {
      shell.output("(%s) >%s 2>&1".formatted(command, quoted(log.toString())));
    } catch (IOException e) {
      if (Files.exists(totals)) {
        read(totals, found);
      }
      throw new IOException(
          "a case failed or was not measured; see " + shell.root().relativize(log), e);
    }
    read(totals, found);
  }

  private static void read(Path totals, Run.Found found) throws IOException {
    var sums = new TreeMap<String, Double>();
    for (String line : Files.readAllLines(totals)) {
      String[] fields = line.split(" ", 2);
      sums.merge(fields[1], Double.parseDouble(fields[0]), Double::sum);
    }
    sums.forEach(found::add);
  }
}
