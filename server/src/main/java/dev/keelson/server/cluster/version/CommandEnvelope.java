package dev.keelson.server.cluster.version;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.keelson.api.command.Command;
import dev.keelson.raft.Bytes;
import java.io.IOException;

/**
 * The form in which the Raft log holds a command with a feature level. A release would ignore the
 * level and apply the command by its own rules. In an envelope it finds no operation, and stops.
 */
public final class CommandEnvelope {
  private CommandEnvelope() {}

  /** Returns the command in the form for the Raft log. A base-level command is unchanged. */
  public static Command wrap(Command command) {
    return command.getFeatureLevel() == 0
        ? command
        : Command.newBuilder()
            .setFeatureLevel(command.getFeatureLevel())
            .setWrapped(command)
            .build();
  }

  /**
   * Reverses {@link #wrap}.
   *
   * @throws IllegalStateException if this build does not support the command's level
   */
  public static Command unwrap(Command stored) {
    if (stored.getFeatureLevel() > FeatureLevel.NEWEST.number()) {
      throw new IllegalStateException(
          "failed to apply a committed command: it needs feature level %d, but this build supports"
                  .formatted(stored.getFeatureLevel())
              + " up to %d; start the newer release".formatted(FeatureLevel.NEWEST.number()));
    }
    return stored.hasWrapped()
        ? stored.getWrapped().toBuilder().setRequestId(stored.getRequestId()).build()
        : stored;
  }

  /** Reads the feature level of a serialized command without parsing its operation. */
  public static int levelOf(Bytes payload) {
    var input =
        CodedInputStream.newInstance(
            payload.backingArray(), payload.backingOffset(), payload.length());
    try {
      for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
        if (WireFormat.getTagFieldNumber(tag) == Command.FEATURE_LEVEL_FIELD_NUMBER) {
          return input.readUInt32();
        }
        input.skipField(tag);
      }
      return 0;
    } catch (IOException notACommand) {
      return 0;
    }
  }
}
