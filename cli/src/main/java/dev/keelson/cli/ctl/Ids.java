package dev.keelson.cli.ctl;

/** Ids of leases and members in hexadecimal. */
final class Ids {
  private static final int HEX = 16;

  private Ids() {}

  static long lease(String text) throws CtlException {
    return parse("lease", text);
  }

  static long member(String text) throws CtlException {
    return parse("member", text);
  }

  private static long parse(String what, String text) throws CtlException {
    try {
      // A client may choose a negative lease ID, which is printed with its sign.
      boolean signed = what.equals("lease") && text.startsWith("-");
      return signed ? Long.parseLong(text, HEX) : Long.parseUnsignedLong(text, HEX);
    } catch (NumberFormatException e) {
      throw CtlException.badArgs("bad " + what + " ID '" + text + "', expecting ID in Hex");
    }
  }
}
