package dev.keelson.cli.ctl;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.Compare.CompareResult;
import dev.keelson.api.etcdserverpb.Compare.CompareTarget;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a transaction: comparisons, operations if they are true, operations otherwise. Each part
 * ends with an empty line.
 */
final class TxnReader {
  private static final String TEXT = "\"((?:[^\"\\\\]|\\\\.)*)\"";
  private static final Pattern COMPARISON =
      Pattern.compile("\\s*(\\w+)\\(" + TEXT + "\\)\\s+(\\S+)\\s+" + TEXT + "\\s*");

  private final BufferedReader in;
  private final Consumer<String> prompt;

  TxnReader(BufferedReader in, Consumer<String> prompt) {
    this.in = in;
    this.prompt = prompt;
  }

  TxnRequest read() throws CtlException {
    var request = TxnRequest.newBuilder();
    prompt.accept("compares:");
    for (String line : section()) {
      request.addCompare(comparison(line));
    }
    prompt.accept("success requests (get, put, del):");
    for (String line : section()) {
      request.addSuccess(operation(line));
    }
    prompt.accept("failure requests (get, put, del):");
    for (String line : section()) {
      request.addFailure(operation(line));
    }
    return request.build();
  }

  private List<String> section() throws CtlException {
    var lines = new ArrayList<String>();
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.isBlank()) {
          return lines;
        }
        lines.add(line.strip());
      }
    } catch (IOException e) {
      throw new CtlException(
          CtlException.BAD_INPUT, "failed to read standard input: " + e.getMessage());
    }
    throw new CtlException(
        CtlException.BAD_INPUT,
        "EOF: comparisons, success requests and failure requests must each end with an"
            + " empty line");
  }

  static Compare comparison(String line) throws CtlException {
    Matcher parts = COMPARISON.matcher(line);
    if (!parts.matches()) {
      throw malformed(line, "expected a form such as mod(\"key\") = \"0\"");
    }
    var compare = Compare.newBuilder().setKey(Quoted.unescape(parts.group(2)));
    compare.setResult(result(line, parts.group(3)));
    ByteString value = Quoted.unescape(parts.group(4));
    switch (parts.group(1)) {
      case "ver", "version" ->
          compare.setTarget(CompareTarget.VERSION).setVersion(number(line, value));
      case "c", "create" ->
          compare.setTarget(CompareTarget.CREATE).setCreateRevision(number(line, value));
      case "m", "mod" -> compare.setTarget(CompareTarget.MOD).setModRevision(number(line, value));
      case "val", "value" -> compare.setTarget(CompareTarget.VALUE).setValue(value);
      case "lease" ->
          compare.setTarget(CompareTarget.LEASE).setLease(Ids.lease(value.toStringUtf8()));
      default -> throw malformed(line, "unknown target " + parts.group(1));
    }
    return compare.build();
  }

  private static CompareResult result(String line, String operator) throws CtlException {
    return switch (operator) {
      case "=" -> CompareResult.EQUAL;
      case "!=" -> CompareResult.NOT_EQUAL;
      case "<" -> CompareResult.LESS;
      case ">" -> CompareResult.GREATER;
      default -> throw malformed(line, "the operator must be =, !=, < or >");
    };
  }

  private static long number(String line, ByteString value) throws CtlException {
    try {
      return Long.parseLong(value.toStringUtf8());
    } catch (NumberFormatException e) {
      throw malformed(line, "expected a number");
    }
  }

  private static CtlException malformed(String line, String why) {
    return new CtlException(
        CtlException.BAD_INPUT, "malformed comparison: " + line + " (" + why + ")");
  }

  static RequestOp operation(String line) throws CtlException {
    List<String> words = Quoted.words(line);
    List<String> rest = words.subList(1, words.size());
    var operation = RequestOp.newBuilder();
    return switch (words.getFirst()) {
      case "get" -> {
        var get = Arguments.parse(rest, new GetCommand().flags());
        yield operation.setRequestRange(GetCommand.request(get)).build();
      }
      case "put" -> {
        var put = Arguments.parse(rest, new PutCommand().flags());
        // Standard input is the transaction, so no value can come from there.
        PutCommand.ValueSource none =
            () -> {
              throw new CtlException(
                  CtlException.BAD_INPUT, "invalid txn request: " + line + " (no value)");
            };
        yield operation.setRequestPut(PutCommand.request(put, none)).build();
      }
      case "del" -> {
        var del = Arguments.parse(rest, new DelCommand().flags());
        yield operation.setRequestDeleteRange(DelCommand.request(del)).build();
      }
      default ->
          throw new CtlException(
              CtlException.BAD_INPUT,
              "invalid txn request: " + line + " (expected get, put or del)");
    };
  }
}
