package dev.keelson.cli.ctl;

/** The length of a list in Keelson's own commands: {@code --limit=0} or {@code --all} lifts it. */
public final class RowLimit {
  public static final Flag ALL = Flag.on("all", "the same as --limit=0");

  private RowLimit() {}

  /** The number of rows; {@link Long#MAX_VALUE} for all. */
  public static long of(Arguments arguments) throws CtlException {
    long limit = arguments.number("limit");
    if (limit < 0) {
      throw CtlException.badArgs("--limit must not be negative; 0 means no limit");
    }
    boolean all = arguments.isOn(ALL.name());
    if (all && limit != 0 && arguments.isGiven("limit")) {
      throw CtlException.badArgs("--all and --limit cannot be used together");
    }
    return all || limit == 0 ? Long.MAX_VALUE : limit;
  }
}
