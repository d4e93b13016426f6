package dev.keelson.cli.ctl.print;

import dev.keelson.api.etcdserverpb.HashKVResponse;
import java.util.List;

/** The hashes of several members' keys. */
public record HashAnswer(List<EndpointHash> all) implements Answer {
  private static final List<String> HEADS = List.of("ENDPOINT", "HASH", "HASH REVISION");

  /** A member's hash, and the endpoint that was asked. */
  public record EndpointHash(String endpoint, HashKVResponse response) {
    private long hash() {
      return Integer.toUnsignedLong(response.getHash());
    }

    private List<String> row() {
      return List.of(endpoint, Long.toString(hash()), Long.toString(response.getHashRevision()));
    }
  }

  @Override
  public void simple(Output out) {
    table().simple(out);
  }

  @Override
  public Table table() {
    return new Table(HEADS, all.stream().map(EndpointHash::row).toList());
  }

  @Override
  public String json() {
    return JsonObject.array(
        all,
        (json, one) ->
            json.text("Endpoint", one.endpoint())
                .object(
                    "HashKV",
                    hash ->
                        hash.header(one.response().getHeader())
                            .number("hash", one.hash())
                            .number("compact_revision", one.response().getCompactRevision())
                            .number("hash_revision", one.response().getHashRevision())));
  }

  @Override
  public void fields(Fields out) {
    for (EndpointHash one : all) {
      out.header(one.response().getHeader());
      out.text("Endpoint", one.endpoint());
      out.number("Hash", one.hash());
      out.number("HashRevision", one.response().getHashRevision());
      out.end();
    }
  }
}
