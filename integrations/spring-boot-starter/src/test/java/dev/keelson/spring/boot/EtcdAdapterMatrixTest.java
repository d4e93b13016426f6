package dev.keelson.spring.boot;

import dev.keelson.client.matrix.EtcdMatrixTest;
import dev.keelson.client.matrix.Fault;
import dev.keelson.client.matrix.Subject;
import dev.keelson.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/** The client's fault matrix on etcd, with the Spring adapters as its rows. */
@Tag("full")
@Tag("safety")
class EtcdAdapterMatrixTest extends EtcdMatrixTest {
  @Override
  protected List<Map.Entry<Class<?>, Subject.Factory>> rows() {
    return Adapters.ALL;
  }

  /** etcd is slow to fail over, and every commit runs all faults with the underlying recipes. */
  @Override
  protected Stream<Fault> faults() {
    var all = super.faults().toList();
    return LongStream.of(Seeds.sample(EtcdAdapterMatrixTest.class, all.size(), 3))
        .mapToObj(index -> all.get((int) index));
  }
}
