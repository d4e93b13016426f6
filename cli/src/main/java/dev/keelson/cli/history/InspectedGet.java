package dev.keelson.cli.history;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.inspect.ValueResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.cli.ctl.Arguments;
import dev.keelson.cli.ctl.CtlException;
import dev.keelson.cli.ctl.Session;
import dev.keelson.cli.ctl.print.Escaped;
import dev.keelson.cli.ctl.print.Format;
import dev.keelson.cli.ctl.print.Listing;
import dev.keelson.client.KeelsonException;
import java.util.ArrayList;
import java.util.List;

/**
 * {@code get} with {@code --at} or {@code --decode}. A range selects the keys, and the values come
 * from the Inspect service, which masks them.
 */
public final class InspectedGet {
  private final Session session;
  private final Browser browser;
  private final boolean decode;
  private final boolean valuesOnly;
  private final RangeRequest.Builder request;
  private boolean escaped;

  private InspectedGet(RangeRequest request, Arguments arguments, Session session)
      throws CtlException {
    this.session = session;
    this.browser = Browser.of(arguments, session);
    this.decode = arguments.isOn("decode");
    this.valuesOnly = arguments.isOn("print-value-only");
    this.request = request.toBuilder();
  }

  /** Reads and prints the range. */
  public static void run(RangeRequest request, Arguments arguments, Session session)
      throws CtlException {
    if (arguments.isGiven("at") && arguments.isGiven("rev")) {
      throw CtlException.badArgs("use either --at or --rev");
    }
    Format format = session.settings().format();
    if (arguments.isOn("decode") && format != Format.SIMPLE && format != Format.JSON) {
      throw CtlException.badArgs("--decode requires -w simple or -w json");
    }
    var get = new InspectedGet(request, arguments, session);
    try {
      if (arguments.isGiven("at")) {
        get.request.setRevision(get.browser.revision("at"));
      }
      get.print(format);
    } catch (KeelsonException e) {
      throw get.browser.explain(e);
    }
  }

  private void print(Format format) throws CtlException {
    RangeResponse range =
        browser.client().call(KVGrpc.getRangeMethod(), request.clone().setKeysOnly(true).build());
    if (format == Format.SIMPLE) {
      for (KeyValue kv : range.getKvsList()) {
        printText(kv);
      }
    } else if (decode) {
      printDecodedJson(range);
    } else {
      var kvs = new ArrayList<KeyValue>();
      for (KeyValue kv : range.getKvsList()) {
        ValueResponse value = value(kv);
        kvs.add(kv.toBuilder().setValue(value.getContent()).setLease(lease(kv, value)).build());
      }
      session
          .printer()
          .range(Listing.of(range.toBuilder().clearKvs().build(), kvs.iterator()), false);
    }
    browser.mentionMasks();
    if (escaped && !decode) {
      browser.say(
          "Control characters are escaped. For the exact bytes, use --rev="
              + request.getRevision()
              + ".");
    }
  }

  /** A range of keys only may lack the leases. */
  private static long lease(KeyValue kv, ValueResponse value) {
    return value.hasVersion() ? value.getVersion().getLease() : kv.getLease();
  }

  private ValueResponse value(KeyValue kv) throws CtlException {
    return request.getKeysOnly()
        ? ValueResponse.getDefaultInstance()
        : browser.value(kv.getKey(), kv.getModRevision(), decode);
  }

  private void printText(KeyValue kv) throws CtlException {
    ValueResponse value = value(kv);
    boolean hidden = value.getMasked() && !decode;
    ByteString content = hidden ? ByteString.copyFromUtf8("<masked>") : value.getContent();
    var shown = kv.toBuilder().setValue(content);
    if (!session.settings().hex()) {
      String text = Escaped.block(content);
      escaped |= !ByteString.copyFromUtf8(text).equals(content);
      boolean endsLine = decode && text.endsWith("\n");
      shown.setKey(ByteString.copyFromUtf8(Escaped.line(kv.getKey())));
      shown.setValue(
          ByteString.copyFromUtf8(text.substring(0, text.length() - (endsLine ? 1 : 0))));
    }
    var one = Listing.of(RangeResponse.getDefaultInstance(), List.of(shown.build()).iterator());
    session.printer().range(one, valuesOnly);
    if (decode) {
      browser.sayNote(value);
    }
  }

  private void printDecodedJson(RangeResponse range) throws CtlException {
    var json = new JsonList(session.out(), "kvs");
    for (KeyValue kv : range.getKvsList()) {
      ValueResponse value = value(kv);
      json.add(
          fields -> {
            JsonList.key(fields, kv.getKey())
                .number("create_revision", kv.getCreateRevision())
                .number("mod_revision", kv.getModRevision())
                .number("version", kv.getVersion())
                .number("lease", lease(kv, value));
            JsonList.value(fields, value, true);
          });
    }
    long revision =
        request.getRevision() > 0 ? request.getRevision() : range.getHeader().getRevision();
    json.finish(
        fields ->
            fields
                .number("revision", revision)
                .raw("more", String.valueOf(range.getMore()))
                .number("count", range.getCount()));
  }
}
