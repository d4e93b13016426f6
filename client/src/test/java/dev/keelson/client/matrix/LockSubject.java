package dev.keelson.client.matrix;

import static dev.keelson.client.matrix.Scene.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.keelson.client.KeptLease;
import dev.keelson.client.OwnershipLostException;
import dev.keelson.client.Txn;
import dev.keelson.client.recipe.Ownership;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** An owner and a waiter of one kind of lock, and a lock that was released after the snapshot. */
final class LockSubject implements Subject {
  /** Acquires a lock. A kind with a lease of its own ignores the session. */
  @FunctionalInterface
  interface Kind {
    Ownership acquire(KeptLease session, String name) throws InterruptedException;
  }

  private final Scene scene;
  private final String name;
  private final Kind kind;
  private final KeptLease session;
  private final AtomicBoolean lost = new AtomicBoolean();
  private final @Nullable Ownership earlier;
  private @Nullable Ownership owner;
  private Scene.@Nullable Waiter<Ownership> waiter;

  /**
   * @param onSession whether the kind uses the session, whose restored keys would never expire
   */
  LockSubject(Scene scene, String name, boolean onSession, Kind kind) throws InterruptedException {
    this.scene = scene;
    this.name = name;
    this.kind = kind;
    this.session = scene.service.leases().keep(scene.ttl);
    this.earlier = onSession ? kind.acquire(session, name + "/earlier") : null;
  }

  @Override
  public void start() throws InterruptedException {
    if (earlier != null) {
      earlier.close();
    }
    if (scene.fault.refusesCalls()) {
      scene.whileRefused(kind.acquire(session, name + "/refused")::close);
    }
    var first = kind.acquire(session, name + "/lock");
    first.onLoss(() -> lost.set(true));
    owner = first;
    var other = scene.service.leases().keep(scene.ttl);
    waiter = scene.waiter(() -> kind.acquire(other, name + "/lock"));
    eventually(() -> assertThat(scene.stored(name + "/lock/")).hasSize(2));
  }

  @Override
  public void checkNoticed() {
    var first = requireNonNull(owner);
    eventually(
        () -> {
          boolean isStored = scene.isStored(first);
          assertThat(List.of(first.isHeld(), !lost.get(), isStored))
              .as("%s: held, not reported as lost, stored", name)
              .containsOnly(!scene.fault.endsOwnership());
        });
  }

  @Override
  public void check() throws Exception {
    var first = requireNonNull(owner);
    var second = requireNonNull(waiter);
    if (scene.fault.endsOwnership()) {
      eventually(
          () ->
              assertThatThrownBy(() -> first.run(Txn.of()))
                  .isInstanceOf(OwnershipLostException.class));
    } else {
      assertThat(second.isDone()).as(name).isEqualTo(scene.fault == Fault.INTERRUPT);
    }
    first.close();
    second.result().ifPresent(Ownership::close);
    eventually(() -> assertThat(scene.stored(name + "/")).isEmpty());
  }
}
