package dev.keelson.server.api.service;

import com.google.protobuf.CodedOutputStream;
import dev.keelson.api.command.Command;
import dev.keelson.api.status.EtcdError;
import dev.keelson.server.cluster.version.Features;
import dev.keelson.server.state.journal.CommandWriter;
import java.util.Optional;

/** How large a client's command may be, as it stands in the log (Z10). */
record RequestLimit(int maxBytes) {
  /** A command's request id, which the replica adds. */
  private static final int REQUEST_ID_BYTES =
      CodedOutputStream.computeFixed64Size(Command.REQUEST_ID_FIELD_NUMBER, 1);

  Optional<EtcdError> refusal(Command command) {
    if (CommandWriter.sizeWithout(command) + REQUEST_ID_BYTES <= maxBytes) {
      return Optional.empty();
    }
    boolean limitedByHeap = maxBytes >= Features.OWN.getMaxCommandBytes();
    return Optional.of(
        limitedByHeap ? EtcdError.REQUEST_EXCEEDS_HEAP : EtcdError.REQUEST_TOO_LARGE);
  }
}
