package dev.keelson.conformance;

import dev.keelson.conformance.store.Keys;
import dev.keelson.conformance.store.Store;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One numbered case of etcd's behaviour.
 *
 * @param id its number; if a case has parts, the number, a dash and the part's name
 * @param title the expected behaviour, as a sentence
 * @param flags for the member that the case needs for itself
 */
public record Case(String id, String title, Set<Tag> tags, List<String> flags, Body body) {

  /**
   * Throws {@link dev.keelson.conformance.store.CaseFailure} or a call's status if the case fails.
   */
  @FunctionalInterface
  public interface Body {
    void run(Stage stage);
  }

  /** A body that only needs one store and some keys. */
  @FunctionalInterface
  public interface StoreBody {
    void run(Store store, Keys keys);
  }

  public Case {
    tags = Set.copyOf(tags);
    flags = List.copyOf(flags);
  }

  public static Case of(String id, String title, StoreBody body) {
    return onStage(id, title, stage -> body.run(stage.store(), stage.keys()));
  }

  public static Case onStage(String id, String title, Body body) {
    return new Case(id, title, Set.of(), List.of(), body);
  }

  public Case tagged(Tag... more) {
    Set<Tag> all = EnumSet.noneOf(Tag.class);
    all.addAll(tags);
    all.addAll(List.of(more));
    return new Case(id, title, all, flags, body);
  }

  /** Runs on a member of its own, which is started with these flags. */
  public Case withFlags(String... more) {
    var all = new ArrayList<>(flags);
    all.addAll(List.of(more));
    return new Case(id, title, tags, all, body).tagged(Tag.FRESH_MEMBER);
  }

  public boolean is(Tag tag) {
    return tags.contains(tag);
  }

  @Override
  public String toString() {
    return "case " + id + ": " + title;
  }
}
