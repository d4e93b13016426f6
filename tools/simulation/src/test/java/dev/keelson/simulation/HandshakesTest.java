package dev.keelson.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.simulation.Handshakes.Flaw;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.KeyedCertificate;
import dev.keelson.tls.TlsContexts;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The simulated verdicts on certificates are those of a member's own check. */
class HandshakesTest {
  private static final Duration YEAR = Duration.ofDays(365);
  private static final String HOST = "127.0.0.1";

  private final Instant now = Instant.now();
  private final CertificateAuthority known = CertificateAuthority.create("known", now, YEAR);
  private final CertificateAuthority fresh = CertificateAuthority.create("fresh", now, YEAR);
  private final CertificateProfile sound = CertificateProfile.member("m", List.of(HOST), now, YEAR);

  @TempDir private Path directory;

  @ParameterizedTest
  @EnumSource(Flaw.class)
  void aFlawedCertificateIsRefusedAsByAMember(Flaw flaw) throws IOException, TlsException {
    var flawed = certificate(flaw);
    for (boolean informed : List.of(true, false)) {
      var one = contexts("flawed", flawed, true, List.of());
      boolean isListed = informed && flaw == Flaw.REVOKED;
      var revoked = isListed ? List.of(flawed) : List.<KeyedCertificate>of();
      var other = contexts("other", known.issue(sound), informed, revoked);

      assertThat(connects(one, other))
          .as("dials, informed: %s", informed)
          .isEqualTo(!flaw.isRefused(true, informed));
      assertThat(connects(other, one))
          .as("is dialled, informed: %s", informed)
          .isEqualTo(!flaw.isRefused(false, informed));
    }
  }

  private KeyedCertificate certificate(Flaw flaw) {
    return switch (flaw) {
      case EXPIRED -> known.issue(sound.validFrom(now.minus(YEAR), now.minusSeconds(60)));
      case REVOKED -> known.issue(sound);
      case NEW_AUTHORITY -> fresh.issue(sound);
      case FOR_SERVERS -> known.issue(sound.with(Set.of(CertificateProfile.Usage.SERVER)));
    };
  }

  private TlsContexts contexts(
      String name, KeyedCertificate own, boolean trustsBoth, List<KeyedCertificate> revoked)
      throws IOException, TlsException {
    var files =
        new CertificateFiles(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
    own.write(files);
    Path trusted = directory.resolve(name + "-ca.crt");
    CertificateAuthority.writeBundle(trusted, trustsBoth ? List.of(known, fresh) : List.of(known));
    var certificates = revoked.stream().map(KeyedCertificate::certificate).toList();
    Path list =
        Files.write(directory.resolve(name + ".crl"), known.revoke(certificates, now, YEAR));
    return TlsContexts.open(
        new TlsSettings(
            Optional.of(files),
            Optional.empty(),
            Optional.of(trusted),
            true,
            Optional.of(list),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT),
        List.of());
  }

  /** Whether both sides are content with a handshake in memory. */
  private static boolean connects(TlsContexts dialling, TlsContexts listening) {
    var allocator = ByteBufAllocator.DEFAULT;
    var client = dialling.dialling().newHandler(allocator, HOST, 2380);
    var server = listening.listening().newHandler(allocator, HOST, 40_000);
    var accepted = new EmbeddedChannel(server);
    var dialled = new EmbeddedChannel(client);
    try {
      boolean moves = true;
      while (moves) {
        boolean said = pass(dialled, accepted);
        moves = pass(accepted, dialled) || said;
      }
      return isDone(client) && isDone(server);
    } catch (DecoderException e) {
      return false; // a refusal, or the other side's word of it
    } finally {
      dialled.finishAndReleaseAll();
      accepted.finishAndReleaseAll();
    }
  }

  private static boolean isDone(SslHandler side) {
    return side.handshakeFuture().isSuccess();
  }

  private static boolean pass(EmbeddedChannel from, EmbeddedChannel to) {
    Object message = from.readOutbound();
    if (message != null && to.isOpen()) {
      to.writeInbound(message);
    } else {
      ReferenceCountUtil.release(message);
    }
    return message != null;
  }
}
