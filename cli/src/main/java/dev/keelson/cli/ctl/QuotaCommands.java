package dev.keelson.cli.ctl;

import dev.keelson.api.keys.QuotaPatterns;
import dev.keelson.api.net.ClientSelectors;
import dev.keelson.api.quota.ClientSelector;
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
import dev.keelson.server.config.GoDuration;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The group {@code quota}. */
final class QuotaCommands {
  private static final String BYTES = "bytes";
  private static final String KEYS = "keys";
  private static final String WRITE_RATE = "write-rate";
  private static final String READ_RATE = "read-rate";
  private static final String WARN_ONLY = "warn-only";
  private static final String LIMIT = "limit";
  private static final String BLOCK = "block";
  private static final String FOR = "for";
  private static final Flag CLIENT =
      Flag.text("client", "", "instead of a pattern, this client: NAME, ADDRESS or NAME@ADDRESS");
  private static final int SHOWN_PREFIXES = 10;
  private static final int POLL_MILLIS = 200;
  private static final int MAX_POLLS = 300;

  private QuotaCommands() {}

  static List<CtlCommand> all() {
    var formats = List.of(Format.SIMPLE, Format.JSON);
    return List.of(
        new Definition(
            "quota set",
            "PATTERN | --client=CLIENT",
            "create or replace the quota of a prefix, of each prefix that matches '/a/*/', or of a"
                + " client",
            List.of(
                CLIENT,
                Flag.on(BLOCK, "with --client, reject its reads, writes and watches"),
                Flag.text(
                    FOR, "", "with --client, end the quota after this time, such as 30m or 1d"),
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
                    "show only this many of each quota's fullest prefixes; 0 for all"),
                RowLimit.ALL),
            formats,
            QuotaCommands::list),
        new Definition(
            "quota delete",
            "PATTERN | --client=CLIENT",
            "delete a quota; no key is deleted",
            List.of(CLIENT),
            formats,
            QuotaCommands::delete));
  }

  private static int set(Arguments arguments, Session session) throws CtlException {
    var rule = ruleOf(arguments);
    var request =
        QuotaSetRequest.newBuilder().setRule(rule).setTtlSeconds(ttlSeconds(arguments)).build();
    var before = statusOf(rule, fetch(session, 1));
    var _ = await(session, session.client().raw().change(QuotaGrpc.getSetMethod(), request));
    var counted = rule.hasClient() ? fetch(session, 1) : awaitCount(session);
    var own = statusOf(rule, counted);
    session
        .printer()
        .answer(new QuotaAnswer(counted.getHeader(), own, "Quota set", listAll(session)));
    session.out().flush();
    Stream.concat(
            before.stream().flatMap(old -> QuotaNotes.removedLimits(old.getRule(), rule).stream()),
            rule.hasClient()
                ? QuotaNotes.unseenClient(rule.getClient(), session).stream()
                : own.stream().flatMap(status -> QuotaNotes.missingSlashes(status).stream()))
        .forEach(note -> session.terminal().say("Note: " + note));
    return 0;
  }

  private static String listAll(Session session) {
    return session.followUp().in("`keelson quota list --limit=0`");
  }

  private static long ttlSeconds(Arguments arguments) throws CtlException {
    long seconds = arguments.isGiven(FOR) ? seconds(arguments.text(FOR)) : 0;
    if (arguments.isGiven(FOR) && seconds < 1) {
      throw CtlException.badArgs(
          "--for must be at least 1s; omit it for a quota that does not expire");
    }
    return seconds;
  }

  private static List<QuotaStatus> all(QuotaListResponse quotas) {
    return Stream.concat(quotas.getQuotasList().stream(), quotas.getClientQuotasList().stream())
        .toList();
  }

  private static List<QuotaStatus> statusOf(QuotaRule rule, QuotaListResponse quotas) {
    return all(quotas).stream()
        .filter(status -> status.getRule().getPattern().equals(rule.getPattern()))
        .filter(status -> status.getRule().getClient().equals(rule.getClient()))
        .toList();
  }

  private static ClientSelector client(Arguments arguments) throws CtlException {
    arguments.requireNoWords("a quota has either a pattern or --client");
    return arguments.client(CLIENT.name());
  }

  private static QuotaRule.Builder clientRule(Arguments arguments) throws CtlException {
    if (arguments.isGiven(BYTES) || arguments.isGiven(KEYS)) {
      throw CtlException.badArgs("--bytes and --keys apply only to a prefix");
    }
    if (arguments.isOn(BLOCK) == (arguments.isGiven(WRITE_RATE) || arguments.isGiven(READ_RATE))) {
      throw CtlException.badArgs(
          "--client requires either --block or a rate, for example:"
              + " keelson quota set --client=billing --write-rate=5");
    }
    return QuotaRule.newBuilder().setClient(client(arguments)).setBlocked(arguments.isOn(BLOCK));
  }

  private static QuotaRule.Builder prefixRule(Arguments arguments) throws CtlException {
    if (arguments.isOn(BLOCK) || arguments.isGiven(FOR)) {
      throw CtlException.badArgs("--block and --for require --client");
    }
    var rule = QuotaRule.newBuilder().setPattern(pattern("set", arguments));
    if (Stream.of(BYTES, KEYS, WRITE_RATE, READ_RATE).noneMatch(arguments::isGiven)) {
      throw CtlException.badArgs(
          "quota set requires --bytes, --keys, --write-rate or --read-rate, for example:"
              + " keelson quota set /tenant-a/ --bytes=1GiB");
    }
    return rule;
  }

  private static QuotaRule ruleOf(Arguments arguments) throws CtlException {
    var rule = arguments.isGiven(CLIENT.name()) ? clientRule(arguments) : prefixRule(arguments);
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
    long limit = RowLimit.of(arguments);
    var quotas = fetch(session, (int) Math.min(limit, Integer.MAX_VALUE));
    session
        .printer()
        .answer(new QuotaAnswer(quotas.getHeader(), all(quotas), "", listAll(session)));
    return 0;
  }

  private static int delete(Arguments arguments, Session session) throws CtlException {
    if (arguments.isGiven(CLIENT.name())) {
      var request = QuotaDeleteRequest.newBuilder().setClient(client(arguments)).build();
      var response =
          await(session, session.client().raw().change(QuotaGrpc.getDeleteMethod(), request));
      String text =
          "Quota of client " + Escaped.line(ClientSelectors.text(request.getClient())) + " deleted";
      session.printer().answer(new HeaderAnswer(response, response.getHeader(), text));
      return 0;
    }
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

  /** Go's durations have no days or weeks. */
  private static long seconds(String duration) throws CtlException {
    String inHours =
        Pattern.compile("([0-9]*\\.?[0-9]+)([dw])")
            .matcher(duration)
            .replaceAll(
                part ->
                    new BigDecimal(part.group(1))
                            .multiply(BigDecimal.valueOf(part.group(2).equals("d") ? 24 : 168))
                            .toPlainString()
                        + "h");
    return Duration.ofNanos(
            GoDuration.parse(inHours)
                .orElseThrow(
                    () -> CtlException.failed("--for must be a duration such as 30m or 1d")))
        .toSeconds();
  }
}
