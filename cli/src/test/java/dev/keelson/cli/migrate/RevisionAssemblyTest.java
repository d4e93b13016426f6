package dev.keelson.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.WatchResponse;
import dev.keelson.api.mvccpb.Event;
import dev.keelson.api.mvccpb.KeyValue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RevisionAssemblyTest {
  private final RevisionAssembly assembly = new RevisionAssembly();

  private static WatchResponse response(boolean fragment, long... revisions) {
    var events =
        LongStream.of(revisions)
            .mapToObj(
                revision ->
                    Event.newBuilder()
                        .setKv(
                            KeyValue.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k"))
                                .setModRevision(revision))
                        .build())
            .toList();
    return WatchResponse.newBuilder().setFragment(fragment).addAllEvents(events).build();
  }

  private String add(boolean fragment, long... revisions) {
    return String.join(
        " ",
        assembly.add(response(fragment, revisions)).stream()
            .map(one -> one.number() + ":" + one.events().size())
            .toList());
  }

  @Test
  void anAnswerHoldsWholeRevisions() {
    assertThat(add(false, 5, 5, 6)).isEqualTo("5:2 6:1");
    assertThat(add(false)).isEmpty();
  }

  @Test
  void aFragmentIsContinued() {
    assertThat(add(true, 5, 6)).isEqualTo("5:1");
    assertThat(add(true, 6)).isEmpty();
    assertThat(add(false, 6, 7)).isEqualTo("6:3 7:1");
  }
}
