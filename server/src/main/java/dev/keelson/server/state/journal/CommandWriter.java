package dev.keelson.server.state.journal;

import com.google.protobuf.CodedOutputStream;
import dev.keelson.api.command.Command;
import dev.keelson.api.command.CommandOrBuilder;
import dev.keelson.api.journal.WriterRecord;
import dev.keelson.server.state.auth.Client;

/** The field of a command that names its client for the journal. */
public final class CommandWriter {
  private static final int MAX_NAME_CODE_POINTS = 128;

  private CommandWriter() {}

  /** Whether applying the command can create a revision. */
  public static boolean canWrite(CommandOrBuilder command) {
    return command.hasPut()
        || command.hasTxn()
        || command.hasDeleteRange()
        || command.hasLeaseRevocation();
  }

  /** Names the client in the command, if the command can create a revision. */
  public static Command.Builder set(Command.Builder command, Client client) {
    if (!canWrite(command)) {
      return command;
    }
    var writer =
        WriterRecord.newBuilder().setName(shortened(client.name())).setAddress(client.address());
    return command.setWriter(writer.build().toByteString());
  }

  /** The size of a command without this field, which must not count against a client's limits. */
  public static int sizeWithout(Command command) {
    var writer = command.getWriter();
    return command.getSerializedSize()
        - (writer.isEmpty()
            ? 0
            : CodedOutputStream.computeBytesSize(Command.WRITER_FIELD_NUMBER, writer));
  }

  private static String shortened(String name) {
    return name.codePointCount(0, name.length()) <= MAX_NAME_CODE_POINTS
        ? name
        : name.substring(0, name.offsetByCodePoints(0, MAX_NAME_CODE_POINTS)) + "...";
  }
}
