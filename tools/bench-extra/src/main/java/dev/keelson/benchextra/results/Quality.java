package dev.keelson.benchextra.results;

/** What a {@link Metric} measures, as the phrases for a win and for a loss. */
enum Quality {
  CPU("needs less CPU time for", "needs more CPU time for"),
  RATE("serves more", "serves fewer"),
  LATENCY("has a lower latency for", "has a higher latency for"),
  TIME("is faster at", "takes longer for"),
  OUTAGE("resumes writes sooner after", "resumes writes later after"),
  FAILURES("fails fewer calls during", "fails more calls during"),
  SESSIONS("loses fewer sessions during", "loses more sessions during"),
  STREAMS("ends fewer streams during", "ends more streams during"),
  RAM("uses less", "uses more");

  final String win;
  final String loss;

  Quality(String win, String loss) {
    this.win = win;
    this.loss = loss;
  }
}
