package dev.keelson.server.state.apply;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.keelson.api.command.Command;
import dev.keelson.raft.Bytes;
import dev.keelson.server.cluster.version.CommandEnvelope;
import java.io.IOException;

/** Reads commands from the log. */
final class CommandCodec {
  /**
   * More than any request may have, plus the nesting that commands add. The bound is generous,
   * since a committed entry that cannot be read stops every member, again at each start.
   */
  private static final int MAX_DEPTH = 2_000;

  private CommandCodec() {}

  /**
   * The command in an entry's payload; its byte strings share the payload's array.
   *
   * @throws IllegalStateException if it cannot be read: no version of Keelson has written it
   */
  static Command decode(Bytes payload) {
    try {
      CodedInputStream input =
          UnsafeByteOperations.unsafeWrap(
                  payload.backingArray(), payload.backingOffset(), payload.length())
              .newCodedInput();
      input.enableAliasing(true);
      input.setRecursionLimit(MAX_DEPTH);
      return CommandEnvelope.unwrap(Command.parseFrom(input));
    } catch (IOException e) {
      throw new IllegalStateException("failed to parse a committed command", e);
    }
  }
}
