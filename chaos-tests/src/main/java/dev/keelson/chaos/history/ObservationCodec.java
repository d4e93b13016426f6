package dev.keelson.chaos.history;

/** Observations as bytes, within an item. The number of a kind is never reused. */
final class ObservationCodec {
  private ObservationCodec() {}

  static void write(Encoder out, Observation observation) {
    switch (observation) {
      case Observation.Ended ended ->
          out.small(1).number(ended.member()).number(ended.nanos()).number(ended.exitCode());
      case Observation.Complaint complaint ->
          out.small(2)
              .number(complaint.member())
              .number(complaint.sinceNanos())
              .number(complaint.nanos())
              .text(complaint.text());
      case Observation.Size size ->
          out.small(3)
              .number(size.member())
              .number(size.nanos())
              .number(size.footprint().memoryBytes())
              .number(size.footprint().threads())
              .number(size.footprint().descriptors())
              .number(size.footprint().files())
              .number(size.footprint().dataBytes());
      case Observation.Compared compared ->
          out.small(4)
              .number(compared.member())
              .number(compared.nanos())
              .number(compared.wantedIndex())
              .number(compared.agreedIndex())
              .number(compared.differences());
      case Observation.BrokenOff broken ->
          out.small(5).number(broken.nanos()).text(broken.reason());
      case Observation.Waited waited ->
          out.small(6).number(waited.nanos()).number(waited.waitedNanos());
    }
  }

  static Observation read(Decoder in) {
    int kind = in.small();
    return switch (kind) {
      case 1 -> new Observation.Ended(in.count(), in.number(), in.count());
      case 2 -> new Observation.Complaint(in.count(), in.number(), in.number(), in.text());
      case 3 ->
          new Observation.Size(
              in.count(),
              in.number(),
              new Footprint(in.number(), in.number(), in.number(), in.number(), in.number()));
      case 4 ->
          new Observation.Compared(in.count(), in.number(), in.number(), in.number(), in.number());
      case 5 -> new Observation.BrokenOff(in.number(), in.text());
      case 6 -> new Observation.Waited(in.number(), in.number());
      default -> throw new IllegalArgumentException("unknown observation kind " + kind);
    };
  }
}
