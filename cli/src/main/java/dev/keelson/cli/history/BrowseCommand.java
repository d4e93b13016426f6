package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlCommand;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Flag;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.RawText;
import dev.keelson.client.KeelsonException;
import java.util.List;

/** A command that reads through the Inspect service, and prints text or JSON. */
abstract class BrowseCommand implements CtlCommand {
  static final Flag CONSISTENCY = InspectClient.CONSISTENCY;
  static final Flag DECODE = Flag.on("decode", "decode JSON, CBOR and Kubernetes objects");
  static final Flag REVEAL = Flag.on("reveal", "show Secrets and other masked values");

  abstract void run(Arguments arguments, Browser browser) throws CtlException;

  @Override
  public final List<Format> formats() {
    return List.of(Format.SIMPLE, Format.JSON);
  }

  @Override
  public final int run(Arguments arguments, Session session) throws CtlException {
    var browser = Browser.of(arguments, session);
    try {
      run(arguments, browser);
    } catch (KeelsonException e) {
      throw browser.explain(e);
    }
    return 0;
  }

  final ByteString key(Arguments arguments) throws CtlException {
    if (arguments.words().size() != 1 || arguments.words().getFirst().isEmpty()) {
      throw CtlException.badArgs(name() + " needs one argument, the key");
    }
    return RawText.bytes(arguments.words().getFirst());
  }

  final ByteString prefix(Arguments arguments) throws CtlException {
    if (arguments.words().size() > 1) {
      throw CtlException.badArgs(name() + " takes at most one argument, the prefix");
    }
    return RawText.bytes(String.join("", arguments.words()));
  }

  /** The value of a flag for which 0 means no limit. */
  static long limit(Arguments arguments, String flag) throws CtlException {
    long limit = arguments.number(flag);
    if (limit < 0) {
      throw CtlException.badArgs("--" + flag + " must not be negative; 0 means no limit");
    }
    return limit == 0 ? Long.MAX_VALUE : limit;
  }
}
