package dev.keelson.cli.ctl.print;

import java.util.List;

/**
 * The result of {@code snapshot salvage}.
 *
 * @param list the file that names the lost and outdated keys
 * @param restore the command that restores the snapshot
 */
public record SalvageAnswer(
    String snapshot,
    String list,
    boolean isComplete,
    long revision,
    Counts counts,
    boolean isAuthEnabled,
    long bumpRevision,
    String restore,
    List<String> warnings)
    implements Answer {

  /** The keys in the snapshot, and the lines of each kind in the list. */
  public record Counts(long keys, long lost, long outdated, long ranges) {}

  @Override
  public void simple(Output out) {
    warnings.forEach(warning -> out.escapedLine("Warning: " + warning));
    out.escapedLine(
        "Salvaged %d keys at revision %d into %s. Authentication is %s."
            .formatted(counts.keys, revision, snapshot, isAuthEnabled ? "enabled" : "disabled"));
    out.escapedLine(
        isComplete
            ? "No key is lost or outdated."
            : "%d keys are lost. %d keys and %d key ranges may be outdated. See %s."
                .formatted(counts.lost, counts.outdated, counts.ranges, list));
    out.line("Restore with these flags, so that revisions do not go backwards and clients reload:");
    out.line("");
    out.escapedLine("  " + restore);
  }

  @Override
  public String json() {
    return JsonObject.of(
        json ->
            json.text("snapshot", snapshot)
                .text("list", list)
                .raw("complete", Boolean.toString(isComplete))
                .raw("revision", Long.toString(revision))
                .raw("keys", Long.toString(counts.keys))
                .raw("lost", Long.toString(counts.lost))
                .raw("outdated", Long.toString(counts.outdated))
                .raw("ranges", Long.toString(counts.ranges))
                .raw("authEnabled", Boolean.toString(isAuthEnabled))
                .number("bumpRevision", bumpRevision)
                .texts("warnings", warnings));
  }
}
