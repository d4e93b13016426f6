package dev.keelson.cli.undo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.console.BackupState;
import dev.keelson.api.console.MemberState;
import dev.keelson.cli.ctl.CtlException;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupReaderTest {
  private static final MemberState SILENT =
      MemberState.newBuilder().setContact(MemberState.Contact.NO_RESPONSE).build();

  private static MemberState writing(String stream) {
    return MemberState.newBuilder().setBackups(BackupState.newBuilder().setStream(stream)).build();
  }

  @Test
  void clusterIsAskedAgainIfTheWriterOfTheBackupsHasNotResponded() throws CtlException {
    var withWriter = List.of(writing("a1"), SILENT);
    var responses = List.of(List.of(SILENT, writing("")), withWriter).iterator();

    assertThat(BackupReader.askUntilWriterIsKnown(responses::next, TestStore.LONG))
        .isEqualTo(withWriter);
  }
}
