package dev.keelson.bench.suite;

/** The cost of a quota for puts on three members. It has every limit, and none is reached. */
record QuotaCost(ScenarioRun run, int seconds) {
  private static final String PUTS = "put";
  private static final String PATH = "v3/keelson/quota/";
  private static final String PATTERN = "\"pattern\":\"bench/\"";
  private static final String RULE =
      "{\"rule\":{"
          + PATTERN
          + ",\"max_keys\":1000000000,\"max_bytes\":1000000000000"
          + ",\"writes_per_second\":100000000,\"read_bytes_per_second\":1000000000000}}";
  private static final int POLL_MILLIS = 100;

  void measure() throws SuiteException {
    var members = run.start(3);
    // Both paths run before the measurement, so that their code is compiled.
    var _ = puts(members, 2 * seconds);
    setQuota(members.gateway(0));
    var _ = puts(members, 2 * seconds);
    // Many short windows in this order, so that neither RocksDB's compactions nor a store that
    // grows slower over time favour one side.
    double with = 0;
    double without = 0;
    for (int cycle = 0; cycle < seconds; cycle++) {
      with += puts(members, 1);
      if (members.gateway(0).ask(PATH + "delete", "{" + PATTERN + "}").isEmpty()) {
        throw new SuiteException("failed to delete the quota");
      }
      without += puts(members, 1) + puts(members, 1);
      setQuota(members.gateway(0));
      with += puts(members, 1);
    }
    run.report(
        Reading.of(Reading.Section.RESOURCES, "put throughput lost to a quota", "%"),
        100 * (1 - with / without));
  }

  private double puts(Members members, int duration) throws SuiteException {
    return run.load(PUTS, members, 0, duration).opsPerSecond();
  }

  /** Also checks that the quota covers the keys of the load. */
  private static void setQuota(Gateway member) throws SuiteException {
    Members.await(
        "the quota to be set", POLL_MILLIS, () -> !member.ask(PATH + "set", RULE).isEmpty());
    Members.await(
        "the quota to count the keys of the load",
        POLL_MILLIS,
        () -> {
          String quotas = member.ask(PATH + "list", "{}");
          return quotas.contains("\"keys\":") && !quotas.contains("\"counting\":true");
        });
  }
}
