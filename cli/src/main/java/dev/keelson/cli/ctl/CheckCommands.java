package dev.keelson.cli.ctl;

import dev.keelson.api.etcdserverpb.CompactionRequest;
import dev.keelson.api.etcdserverpb.DefragmentRequest;
import dev.keelson.api.etcdserverpb.DeleteRangeRequest;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.MaintenanceGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.cli.ctl.PutLoad.Result;
import dev.keelson.cli.ctl.PutLoad.Size;
import dev.keelson.cli.ctl.print.RawText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** The group {@code check}: puts load on a cluster and judges how it copes. */
final class CheckCommands {
  /** Of the whole load; answers may take their time under it. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final Duration TIME = Duration.ofSeconds(60);
  private static final double LEAST_SHARE = 0.9;
  private static final double SLOWEST_SECONDS = 0.5;
  private static final double MOST_DEVIATION_SECONDS = 0.1;
  private static final int MIB = 1 << 20;

  private CheckCommands() {}

  /**
   * How much load there is.
   *
   * @param rate puts a second, of {@code check perf}
   * @param keys of {@code check datascale}
   */
  private record Load(int rate, int keys, int clients) {
    static Load named(String name) throws CtlException {
      return switch (name) {
        case "s", "small" -> new Load(150, 10_000, 50);
        case "m", "medium" -> new Load(1_000, 100_000, 200);
        case "l", "large" -> new Load(8_000, 1_000_000, 500);
        case "xl", "xLarge" -> new Load(15_000, 3_000_000, 1_000);
        default -> throw new CtlException(CtlException.BAD_FEATURE, "unknown load option " + name);
      };
    }
  }

  static List<CtlCommand> all() {
    return List.of(
        new Definition(
            "check perf",
            "",
            "check write throughput and latency for 60 seconds",
            flags("/etcdctl-check-perf/"),
            Definition.ANY,
            CheckCommands::speed),
        new Definition(
            "check datascale",
            "",
            "measure a member's memory use for a given number of keys",
            flags("/etcdctl-check-datascale/"),
            Definition.ANY,
            CheckCommands::memory));
  }

  private static List<Flag> flags(String prefix) {
    return List.of(
        Flag.text("load", "s", "workload size: s, m, l or xl"),
        Flag.text("prefix", prefix, "prefix of the test keys, which are deleted afterwards"),
        Flag.on("auto-compact", "compact the history after the test"),
        Flag.on("auto-defrag", "defragment the members after the test"));
  }

  private static int speed(Arguments arguments, Session session) throws CtlException {
    Load load = Load.named(arguments.text("load"));
    String prefix = arguments.text("prefix");
    try (var patient = session.with(session.settings().within(PATIENCE))) {
      requireNone(prefix, patient);
      var puts = new PutLoad(patient.client().raw(), prefix, new Size(256, 1_024), load.clients());
      session.terminal().announceInput("writing test keys for " + TIME.toSeconds() + " s");
      Result result;
      try (var _ = new Cleanup(prefix, arguments, patient)) {
        result = puts.during(TIME, load.rate());
      }
      return judge(result, load.rate(), session) ? 0 : CtlException.FAILED;
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  private static void requireNone(String prefix, Session session) throws CtlException {
    KeySpan keys = KeySpan.prefix(RawText.bytes(prefix));
    var first = RangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).setLimit(1);
    var found = session.read(KVGrpc.getRangeMethod(), first.build());
    if (found.getKvsCount() > 0) {
      String program = session.call().program().text();
      throw new CtlException(
          CtlException.BAD_INPUT,
          "prefix \""
              + prefix
              + "\" has keys. Delete with '"
              + program
              + " del --prefix "
              + prefix
              + "' first");
    }
  }

  static boolean judge(Result result, int rate, Session session) {
    var out = session.out();
    boolean good = tellErrors(result, session);
    long perSecond = (long) result.rate() + 1;
    boolean fast = result.rate() / rate > LEAST_SHARE;
    out.line(
        (fast ? "PASS: Throughput is " : "FAIL: Throughput too low: ") + perSecond + " writes/s");
    boolean steady = result.slowest() <= SLOWEST_SECONDS;
    out.line(
        (steady ? "PASS: Slowest request took " : "Slowest request took too long: ")
            + seconds(result.slowest()));
    boolean even = result.deviation() <= MOST_DEVIATION_SECONDS;
    out.line((even ? "PASS: Stddev is " : "Stddev too high: ") + seconds(result.deviation()));
    good &= fast && steady && even;
    out.line(good ? "PASS" : "FAIL");
    return good;
  }

  private static boolean tellErrors(Result result, Session session) {
    if (result.errors().isEmpty()) {
      return true;
    }
    session.out().line("FAIL: too many errors");
    result
        .errors()
        .forEach((why, count) -> session.out().line("FAIL: ERROR(" + why + ") -> " + count));
    return false;
  }

  private static String seconds(double seconds) {
    return String.format(Locale.ROOT, "%fs", seconds);
  }

  private static int memory(Arguments arguments, Session session) throws CtlException {
    Load load = Load.named(arguments.text("load"));
    String prefix = arguments.text("prefix");
    var meter = new MemoryMeter(session.settings());
    try (var patient = session.with(session.settings().within(PATIENCE))) {
      requireNone(prefix, patient);
      double before = meter.residentBytes("before");
      session
          .out()
          .line(
              "Start data scale check for work load ["
                  + load.keys()
                  + " key-value pairs, 1024 bytes per key-value, "
                  + load.clients()
                  + " concurrent clients].");
      session.out().flush();
      var puts = new PutLoad(patient.client().raw(), prefix, new Size(512, 512), load.clients());
      Result result;
      double after;
      try (var _ = new Cleanup(prefix, arguments, patient)) {
        result = puts.of(load.keys());
        after = meter.residentBytes("after");
      }
      if (!tellErrors(result, session)) {
        return CtlException.FAILED;
      }
      String used = String.format(Locale.ROOT, "%.2f", (after - before) / MIB);
      session.out().line("PASS: Approximate system memory used : " + used + " MB.");
      return 0;
    } catch (InterruptedException e) {
      throw CtlException.interrupted();
    }
  }

  /** Deletes what was put, also when a signal ends the command. */
  private static final class Cleanup implements AutoCloseable {
    private final KeySpan keys;
    private final Arguments arguments;
    private final Session session;
    private boolean done;

    Cleanup(String prefix, Arguments arguments, Session session) {
      this.keys = KeySpan.prefix(RawText.bytes(prefix));
      this.arguments = arguments;
      this.session = session;
      Runtime.getRuntime().addShutdownHook(new Thread(this::closeAtEnd, "cleanup"));
    }

    private void closeAtEnd() {
      try {
        close();
      } catch (CtlException e) {
        session.terminal().say("Error: " + e.line());
      }
    }

    @Override
    public synchronized void close() throws CtlException {
      if (done) {
        return;
      }
      done = true;
      var all = DeleteRangeRequest.newBuilder().setKey(keys.key()).setRangeEnd(keys.end()).build();
      var deleted = session.change(KVGrpc.getDeleteRangeMethod(), all);
      if (arguments.isOn("auto-compact")) {
        compact(deleted.getHeader().getRevision());
      }
      if (arguments.isOn("auto-defrag")) {
        for (String endpoint : session.settings().endpoints()) {
          defragment(endpoint);
        }
      }
    }

    private void compact(long revision) throws CtlException {
      session.out().line("Compacting with revision " + revision);
      var request = CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
      var _ = session.change(KVGrpc.getCompactMethod(), request);
      session.out().line("Compacted with revision " + revision);
    }

    private void defragment(String endpoint) throws CtlException {
      session.out().line("Defragmenting \"" + endpoint + "\"");
      try (var one = session.at(List.of(endpoint))) {
        var request = DefragmentRequest.getDefaultInstance();
        var _ = one.change(MaintenanceGrpc.getDefragmentMethod(), request);
      }
      session.out().line("Defragmented \"" + endpoint + "\"");
    }
  }
}
