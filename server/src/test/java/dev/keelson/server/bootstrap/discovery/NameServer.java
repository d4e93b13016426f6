package dev.keelson.server.bootstrap.discovery;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Answers questions for SRV records on a port of loopback. */
public final class NameServer implements AutoCloseable {
  private static final int QUESTION = 12;
  private static final int SRV = 33;
  private static final int NO_SUCH_NAME = 3;

  private final DatagramSocket socket;
  private final Map<String, List<Target>> records;

  /** What a record leads to. */
  public record Target(String host, int port) {}

  /** Knows these records, by their names in lower case. */
  public NameServer(Map<String, List<Target>> records) throws IOException {
    this.records = Map.copyOf(records);
    this.socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    Thread.ofVirtual().start(this::serve);
  }

  /** For the JDK's DNS client. */
  public SrvRecords client() {
    return new SrvRecords("dns://127.0.0.1:" + socket.getLocalPort());
  }

  private void serve() {
    var buffer = new byte[512];
    while (!socket.isClosed()) {
      try {
        var question = new DatagramPacket(buffer, buffer.length);
        socket.receive(question);
        byte[] answer = answer(ByteBuffer.wrap(buffer, 0, question.getLength()));
        socket.send(new DatagramPacket(answer, answer.length, question.getSocketAddress()));
      } catch (IOException e) {
        return; // closed
      }
    }
  }

  private byte[] answer(ByteBuffer question) throws IOException {
    var name = new StringBuilder();
    int at = QUESTION;
    while (question.get(at) != 0) {
      var label = new byte[question.get(at)];
      question.get(at + 1, label);
      name.append(name.isEmpty() ? "" : ".").append(new String(label, US_ASCII));
      at += label.length + 1;
    }
    var targets = records.get(name.toString().toLowerCase(Locale.ROOT));
    var asked = new byte[at + 5 - QUESTION];
    question.get(QUESTION, asked);
    var bytes = new ByteArrayOutputStream();
    var out = new DataOutputStream(bytes);
    out.writeShort(question.getShort(0));
    out.writeShort(0x8180 | (targets == null ? NO_SUCH_NAME : 0));
    out.writeShort(1);
    out.writeShort(targets == null ? 0 : targets.size());
    out.writeInt(0);
    out.write(asked);
    for (var target : targets == null ? List.<Target>of() : targets) {
      write(target, out);
    }
    return bytes.toByteArray();
  }

  private static void write(Target target, DataOutputStream out) throws IOException {
    var host = new ByteArrayOutputStream();
    for (String label : target.host.split("\\.", -1)) {
      host.write(label.length());
      host.writeBytes(label.getBytes(US_ASCII));
    }
    host.write(0);
    out.writeShort(0xc000 | QUESTION); // the name that was asked for
    out.writeShort(SRV);
    out.writeShort(1);
    out.writeInt(60);
    out.writeShort(6 + host.size());
    out.writeInt(0); // priority and weight
    out.writeShort(target.port);
    out.write(host.toByteArray());
  }

  @Override
  public void close() {
    socket.close();
  }
}
