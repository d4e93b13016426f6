package dev.keelson.cli.ctl.print;

import java.util.List;

/** Whether each of several members serves. */
public record HealthAnswer(List<Health> all) implements Answer {
  private static final List<String> HEADS = List.of("ENDPOINT", "HEALTH", "TOOK", "ERROR");

  /**
   * The health of a member.
   *
   * @param took as Go prints durations; empty if it was never reached
   * @param error empty if it is healthy
   */
  public record Health(String endpoint, String took, String error) {
    public boolean isGood() {
      return error.isEmpty();
    }

    private List<String> row() {
      return List.of(endpoint, Boolean.toString(isGood()), took, error);
    }
  }

  /** The command prints the others to standard error. */
  @Override
  public void simple(Output out) {
    all.stream()
        .filter(Health::isGood)
        .forEach(
            one ->
                out.line(
                    one.endpoint()
                        + " is healthy: successfully committed proposal: took = "
                        + one.took()));
  }

  @Override
  public Table table() {
    return new Table(HEADS, all.stream().map(Health::row).toList());
  }

  @Override
  public String json() {
    return JsonObject.array(
        all,
        (json, one) ->
            json.raw("endpoint", JsonObject.quoted(one.endpoint()))
                .raw("health", Boolean.toString(one.isGood()))
                .raw("took", JsonObject.quoted(one.took()))
                .text("error", one.error()));
  }

  @Override
  public void fields(Fields out) {
    for (Health one : all) {
      out.text("Endpoint", one.endpoint());
      out.flag("Health", one.isGood());
      out.add("Took", one.took());
      out.add("Error", one.error());
      out.end();
    }
  }
}
