package dev.keelson.cli.ctl;

import dev.keelson.api.keys.QuotaPatterns;
import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaDeleteResponse;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaListResponse;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.quota.QuotaStatus;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.HeaderAnswer;
import dev.keelson.cli.ctl.print.QuotaAnswer;
import dev.keelson.client.AccessDeniedException;
import dev.keelson.client.NotFoundException;
import dev.keelson.client.UnsupportedException;
import dev.keelson.server.config.FlagSuggestion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The group {@code quota}. */
final class QuotaCommands {
  private static final String BYTES = "bytes";
  private static final String KEYS = "keys";
  private static final String WRITE_RATE = "write-rate";
  private static final String READ_RATE = "read-rate";
  private static final String WARN_ONLY = "warn-only";
  private static final String LIMIT = "limit";
  private static final int SHOWN_PREFIXES = 10;
  private static final int POLL_MILLIS = 200;
  private static final int MAX_POLLS = 300;

  private QuotaCommands() {}

  static List<CtlCommand> all() {
    var formats = List.of(Format.SIMPLE, Format.JSON);
    return List.of(
        new Definition(
            "quota set",
            "PATTERN",
            "create or replace the quota of a prefix, or of each prefix that matches '/a/*/'",
            List.of(
                Flag.text(BYTES, "", "limit the size of live keys and values, such as 1GiB"),
                Flag.text(KEYS, "", "limit the number of live keys, such as 500000"),
                Flag.text(WRITE_RATE, "", "limit the writes per second on each member"),
                Flag.text(
                    READ_RATE, "", "limit the bytes read per second on each member, such as 50MiB"),
                Flag.on(WARN_ONLY, "report violations in metrics and logs, but reject nothing")),
            formats,
            QuotaCommands::set),
        new Definition(
            "quota list",
            "",
            "list the quotas and the usage of their prefixes",
            List.of(
                Flag.number(
                    LIMIT,
                    SHOWN_PREFIXES,
                    "show only this many of each quota's fullest prefixes; 0 for all")),
            formats,
            QuotaCommands::list),
        new Definition(
            "quota delete",
            "PATTERN",
            "delete a quota; no key is deleted",
            List.of(),
            formats,
            QuotaCommands::delete));
  }

  private static int set(Arguments arguments, Session session) throws CtlException {
    var rule = ruleOf(arguments);
    var before = withPattern(rule.getPattern(), fetch(session, 1));
    var request = QuotaSetRequest.newBuilder().setRule(rule).build();
    var _ = await(session, session.client().raw().change(QuotaGrpc.getSetMethod(), request));
    var counted = awaitCount(session);
    var own = withPattern(rule.getPattern(), counted);
    session.printer().answer(new QuotaAnswer(counted.getHeader(), own, "Quota set"));
    session.out().flush();
    Stream.concat(
            before.stream().flatMap(old -> QuotaNotes.removedLimits(old.getRule(), rule).stream()),
            own.stream().flatMap(status -> QuotaNotes.missingSlashes(status).stream()))
        .forEach(note -> session.terminal().say("Note: " + note));
    return 0;
  }

  private static List<QuotaStatus> withPattern(String pattern, QuotaListResponse quotas) {
    return quotas.getQuotasList().stream()
        .filter(status -> status.getRule().getPattern().equals(pattern))
        .toList();
  }

  private static QuotaRule ruleOf(Arguments arguments) throws CtlException {
    var rule = QuotaRule.newBuilder().setPattern(pattern("set", arguments));
    if (Stream.of(BYTES, KEYS, WRITE_RATE, READ_RATE).noneMatch(arguments::isGiven)) {
      throw CtlException.badArgs(
          "quota set requires --bytes, --keys, --write-rate or --read-rate, for example:"
              + " keelson quota set /tenant-a/ --bytes=1GiB");
    }
    if (arguments.isGiven(BYTES)) {
      rule.setMaxBytes(Quantities.size(BYTES, arguments.text(BYTES)));
    }
    if (arguments.isGiven(KEYS)) {
      rule.setMaxKeys(Quantities.count(KEYS, arguments.text(KEYS)));
    }
    if (arguments.isGiven(WRITE_RATE)) {
      rule.setWritesPerSecond(Quantities.count(WRITE_RATE, arguments.text(WRITE_RATE)));
    }
    if (arguments.isGiven(READ_RATE)) {
      rule.setReadBytesPerSecond(Quantities.size(READ_RATE, arguments.text(READ_RATE)));
    }
    return rule.setWarnOnly(arguments.isOn(WARN_ONLY)).build();
  }

  /** Waits up to a minute, so that the limits are normally enforced when the command returns. */
  private static QuotaListResponse awaitCount(Session session) throws CtlException {
    var quotas = fetch(session, SHOWN_PREFIXES);
    for (int poll = 0;
        poll < MAX_POLLS && quotas.getQuotasList().stream().anyMatch(QuotaStatus::getCounting);
        poll++) {
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        throw new CtlException(
            CtlException.INTERRUPTED, "interrupted while existing keys were counted");
      }
      quotas = fetch(session, SHOWN_PREFIXES);
    }
    return quotas;
  }

  private static int list(Arguments arguments, Session session) throws CtlException {
    arguments.requireNoWords("quota list requires no arguments");
    long limit = arguments.number(LIMIT);
    if (limit < 0) {
      throw CtlException.badArgs("--limit must not be negative");
    }
    var quotas = fetch(session, (int) Math.min(limit, Integer.MAX_VALUE));
    session.printer().answer(new QuotaAnswer(quotas.getHeader(), quotas.getQuotasList(), ""));
    return 0;
  }

  private static int delete(Arguments arguments, Session session) throws CtlException {
    String pattern = pattern("delete", arguments);
    var request = QuotaDeleteRequest.newBuilder().setPattern(pattern).build();
    QuotaDeleteResponse response;
    try {
      response =
          await(session, session.client().raw().change(QuotaGrpc.getDeleteMethod(), request));
    } catch (NotFoundException e) {
      var patterns =
          fetch(session, 1).getQuotasList().stream()
              .map(one -> one.getRule().getPattern())
              .toList();
      String nearest = FlagSuggestion.nearest(pattern, patterns).orElseThrow(() -> e);
      throw CtlException.failed(
          e.getMessage() + "; the most similar pattern is '" + Escaped.line(nearest) + "'");
    }
    if (response.getCounting()) {
      var _ = awaitCount(session);
    }
    session
        .printer()
        .answer(new HeaderAnswer(response, response.getHeader(), "Quota " + pattern + " deleted"));
    return 0;
  }

  private static String pattern(String command, Arguments arguments) throws CtlException {
    String pattern =
        arguments.onlyWord(
            "quota "
                + command
                + " requires one pattern, such as '/registry/*/'; quote it, so that the shell does"
                + " not expand *");
    try {
      return QuotaPatterns.parse(Arguments.utf8("the pattern", pattern)).toString();
    } catch (IllegalArgumentException e) {
      throw CtlException.badArgs(String.valueOf(e.getMessage()));
    }
  }

  private static QuotaListResponse fetch(Session session, int maxPrefixes) throws CtlException {
    var request = QuotaListRequest.newBuilder().setMaxPrefixes(maxPrefixes).build();
    return await(session, session.client().raw().read(QuotaGrpc.getListMethod(), request));
  }

  private static <R> R await(Session session, CompletableFuture<R> call) throws CtlException {
    try {
      return session.await(call);
    } catch (AccessDeniedException e) {
      throw Failures.needsRoot(e);
    } catch (UnsupportedException e) {
      throw CtlException.failed(
          "the endpoint does not support quotas, because it runs etcd or an older Keelson release;"
              + " upgrade every member first");
    }
  }
}
