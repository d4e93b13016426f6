package dev.keelson.server.maintenance.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.keelson.machine.testing.ManualWorker;
import dev.keelson.server.config.ServerConfig;
import dev.keelson.tls.CertificateAuthority;
import dev.keelson.tls.CertificateFiles;
import dev.keelson.tls.CertificateProfile;
import dev.keelson.tls.TlsException;
import dev.keelson.tls.TlsSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the operator hears of certificates while a member runs. */
class CertificateWatchTest {
  private final Logger logger = (Logger) LoggerFactory.getLogger(CertificateWatch.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final ManualWorker worker = new ManualWorker();
  private final CertificateAuthority authority =
      CertificateAuthority.create("ca", Instant.now(), Duration.ofDays(9));
  private CertificateFiles files;

  @BeforeEach
  void writeCertificate(@TempDir Path directory) throws Exception {
    files = new CertificateFiles(directory.resolve("m.crt"), directory.resolve("m.key"));
    certify();
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void detach() {
    logger.detachAppender(log);
  }

  private void certify() throws Exception {
    var profile = CertificateProfile.member("m", List.of("h"), Instant.now(), Duration.ofDays(9));
    authority.issue(profile).write(files);
  }

  private CertificateWatch open() throws TlsException {
    var clients =
        new TlsSettings(
            Optional.of(files),
            Optional.empty(),
            Optional.empty(),
            false,
            Optional.empty(),
            TlsSettings.Allowed.ALL,
            TlsSettings.Protocols.DEFAULT);
    return CertificateWatch.open(
        new ServerConfig.Security(clients, TlsSettings.NONE, false),
        List.of(),
        cause -> {
          throw new AssertionError(cause);
        },
        worker);
  }

  @Test
  void brokenFileAndItsRepairAreReportedOnce() throws Exception {
    var watch = open();
    watch.start();
    worker.run();
    byte[] key = Files.readAllBytes(files.key());

    Files.writeString(files.key(), "broken");
    worker.run();
    assertThat(log.list).as("it may be written at this moment").isEmpty();
    assertThat(watch.sides().getFirst().problem()).contains(files.key() + ": no private key found");
    worker.run();
    worker.run();
    assertThat(log.list)
        .singleElement()
        .extracting(ILoggingEvent::getFormattedMessage)
        .isEqualTo(
            "certificate problem detected for=clients reason=\""
                + files.key()
                + ": no private key found\"");

    Files.write(files.key(), key);
    worker.run();
    worker.run();
    worker.run();
    assertThat(log.list).hasSize(2);
    assertThat(log.list.getLast().getFormattedMessage())
        .isEqualTo("certificate problem resolved for=clients");
  }

  @Test
  void renewedCertificateIsReported() throws Exception {
    open().start();

    certify();
    worker.run();

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("certificates reloaded for=clients");
  }

  @Test
  void withoutTlsThereIsNothingToDo() throws Exception {
    var plain = new ServerConfig.Security(TlsSettings.NONE, TlsSettings.NONE, false);
    var watch = CertificateWatch.open(plain, List.of(), cause -> {}, worker);

    watch.start();

    assertThat(worker.isStarted()).isFalse();
    assertThat(watch.sides()).isEmpty();
  }

  @Test
  void fileThatIsMissingAtTheStartIsNamed() throws Exception {
    Files.delete(files.certificate());
    assertThatThrownBy(this::open).hasMessage(files.certificate() + ": no such file");
  }
}
