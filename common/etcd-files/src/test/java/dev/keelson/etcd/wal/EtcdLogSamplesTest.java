package dev.keelson.etcd.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.etcd.Samples;
import dev.keelson.etcd.store.EtcdStore;
import dev.keelson.etcd.store.SnapshotDigest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Logs of real etcd, behind the index that the database beside them tells. */
@Tag("full")
class EtcdLogSamplesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "dir-clean-3.4.16, 39, 45, 45",
    "dir-clean-3.6.14, 46, 46, 46",
    "dir-crash-3.7.1, 53, 86, 85",
    "dir-restored-3.7.1, 1, 1, 1",
    "dir-segments-3.7.1, 0, 51, 50",
    "dir-snapfiles-3.7.1, 22, 31, 30"
  })
  void itHoldsWhatTheDatabaseLacks(String name, long database, long last, long commit)
      throws IOException {
    Path member = Samples.directory(name, folder).resolve("member");
    try (EtcdStore store = EtcdStore.open(member.resolve(Path.of("snap", "db")))) {
      assertThat(store.consistentIndex()).isEqualTo(database);
    }
    EtcdLog log = EtcdLog.open(member.resolve("wal"), database);
    var indexes = new ArrayList<Long>();
    log.forEach(entry -> indexes.add(entry.index()));

    assertThat(log.lastIndex()).isEqualTo(last);
    assertThat(log.commit()).isEqualTo(commit);
    assertThat(indexes).hasSize((int) (last - database));
    assertThat(log.snapshotIndex()).isLessThanOrEqualTo(database);
  }

  /** The sample has puts alone, so that the log must name its rows one by one. */
  @Test
  void requestsAreThoseThatMadeTheRows() throws IOException {
    Path member = Samples.directory("dir-segments-3.7.1", folder).resolve("member");
    List<String> values = new ArrayList<>();
    EtcdLog.open(member.resolve("wal"), 0)
        .forEach(
            entry -> {
              Optional<EtcdRequest> request = EtcdRequest.of(entry);
              if (request.isPresent() && request.get().kind() == EtcdRequest.PUT) {
                PutRequest put = PutRequest.parseFrom(request.get().body());
                byte[] hash = SnapshotDigest.sha256().digest(put.getValue().toByteArray());
                values.add(HexFormat.of().formatHex(hash));
              }
            });

    List<String> rows = Samples.lines("dir-segments-3.7.1.jsonl");
    List<String> hashes =
        rows.stream()
            .filter(row -> row.contains("value_sha256"))
            .map(row -> row.replaceFirst(".*\"value_sha256\":\"(\\w+)\".*", "$1"))
            .toList();
    assertThat(hashes).hasSize(44);
    assertThat(values).containsAll(hashes);
  }
}
