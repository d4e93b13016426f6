package dev.keelson.cli.ctl;

import dev.keelson.cli.ctl.print.Format;
import java.util.List;

/** A command that calls no member: it prints text, whatever the settings are. */
public interface LocalCommand extends CtlCommand {
  @Override
  default boolean isLocal() {
    return true;
  }

  @Override
  default List<Format> formats() {
    return List.of(Format.values());
  }
}
