package dev.keelson.server.api.audit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;

/** Where the lines of the audit log go. Used by one thread; any method may block. */
interface AuditOutput extends AutoCloseable {
  /** Called before each group of lines. */
  default void prepare() throws IOException {}

  void write(byte[] line) throws IOException;

  @Override
  default void close() {}

  /** Bypasses {@link System#out}, which hides errors and whose lock the server log may need. */
  static AuditOutput standardOutput() {
    return new FileOutputStream(FileDescriptor.out)::write;
  }
}
