package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.SalvageAnswer;
import dev.keelson.raft.Bytes;
import dev.keelson.server.state.apply.WireBytes;
import dev.keelson.storage.mvcc.KeyLosses;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Writes the list of a salvage: one line for each key or range, with tabs between the fields. */
final class LossList implements KeyLosses.Visitor {
  private final OutputStream out;
  private long lost;
  private long outdated;
  private long ranges;

  LossList(OutputStream out) {
    this.out = out;
  }

  @Override
  public void lost(Bytes key) throws IOException {
    lost++;
    write("lost", key);
  }

  @Override
  public void outdated(Bytes key) throws IOException {
    outdated++;
    write("outdated", key);
  }

  @Override
  public void range(Bytes from, Bytes to) throws IOException {
    ranges++;
    write("range", from, to);
  }

  private void write(String kind, Bytes... keys) throws IOException {
    var line = new StringBuilder(kind);
    for (Bytes key : keys) {
      line.append('\t').append(Escaped.line(WireBytes.of(key)));
    }
    out.write(line.append('\n').toString().getBytes(StandardCharsets.UTF_8));
  }

  boolean isEmpty() {
    return lost + outdated + ranges == 0;
  }

  SalvageAnswer.Counts counts(long keys) {
    return new SalvageAnswer.Counts(keys, lost, outdated, ranges);
  }
}
