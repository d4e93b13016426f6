package dev.keelson.cli.ctl.print;

import com.google.protobuf.MessageLite;
import dev.keelson.api.etcdserverpb.ResponseHeader;

/**
 * The answer to a change that has only a header.
 *
 * @param text says what was changed
 */
public record HeaderAnswer(MessageLite message, ResponseHeader header, String text)
    implements Answer {
  @Override
  public void simple(Output out) {
    out.line(text);
  }

  @Override
  public String json() {
    return JsonObject.of(json -> json.header(header));
  }

  @Override
  public void fields(Fields out) {
    out.header(header);
  }
}
