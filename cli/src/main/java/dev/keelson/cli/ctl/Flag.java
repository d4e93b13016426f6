package dev.keelson.cli.ctl;

import java.util.Locale;

/**
 * A flag of a command.
 *
 * @param shorthand one letter, or empty
 * @param initial its default value
 */
public record Flag(String name, String shorthand, Kind kind, String initial, String help) {
  /** The type of its value. */
  public enum Kind {
    SWITCH,
    TEXT,
    /** Several texts, separated by commas; each further flag adds some. */
    LIST,
    NUMBER,
    DURATION
  }

  public static Flag on(String name, String help) {
    return new Flag(name, "", Kind.SWITCH, "false", help);
  }

  public static Flag text(String name, String initial, String help) {
    return new Flag(name, "", Kind.TEXT, initial, help);
  }

  public static Flag list(String name, String initial, String help) {
    return new Flag(name, "", Kind.LIST, initial, help);
  }

  public static Flag number(String name, long initial, String help) {
    return new Flag(name, "", Kind.NUMBER, Long.toString(initial), help);
  }

  public static Flag duration(String name, String initial, String help) {
    return new Flag(name, "", Kind.DURATION, initial, help);
  }

  Flag shortened(String letter) {
    return new Flag(name, letter, kind, initial, help);
  }

  /** The environment variable of a global flag. */
  String variable() {
    return "ETCDCTL_" + name.replace('-', '_').toUpperCase(Locale.ROOT);
  }

  boolean isSwitch() {
    return kind == Kind.SWITCH;
  }
}
