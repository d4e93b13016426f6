package dev.keelson.server.maintenance.usage;

import com.google.protobuf.ByteString;
import dev.keelson.api.usage.ClientLoad;
import dev.keelson.api.usage.ClientsRequest;
import dev.keelson.api.usage.ClientsResponse;
import dev.keelson.api.usage.KeyLoad;
import dev.keelson.api.usage.Load;
import dev.keelson.api.usage.SlowCall;
import dev.keelson.server.state.auth.Client;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Adds up the load of several periods or members. Not thread-safe. */
public final class LoadReport {
  public static final int MAX_ROWS = 200;
  static final int MAX_SLOW_CALLS = 50;
  private static final int DEFAULT_ROWS = 20;
  private static final int PREFIXES_OF_CLIENT = 10;

  private final Map<Client, Load> clients = new HashMap<>();
  private final Map<ByteString, Load> prefixes = new HashMap<>();
  private final Map<ByteString, Load> keys = new HashMap<>();
  private final Map<Client, Map<ByteString, Load>> uses = new HashMap<>();
  private final List<SlowCall> slowCalls = new ArrayList<>();
  private Load total = Load.getDefaultInstance();

  /** A client and a prefix that it reads or writes. */
  record Use(Client client, ByteString prefix) {}

  /** Adds the response of a member. */
  public void add(String member, ClientsResponse part) {
    addTotal(part.getTotal());
    for (var row : part.getClientsList()) {
      var client = new Client(row.getName(), row.getAddress());
      addClient(client, row.getLoad());
      row.getPrefixesList().forEach(used -> addUse(new Use(client, used.getKey()), used.getLoad()));
    }
    part.getPrefixesList().forEach(row -> addPrefix(row.getKey(), row.getLoad()));
    part.getKeysList().forEach(row -> addKey(row.getKey(), row.getLoad()));
    part.getSlowCallsList().forEach(call -> addSlow(call.toBuilder().setMember(member).build()));
  }

  void addTotal(Load load) {
    total = sum(total, load);
  }

  void addClient(Client client, Load load) {
    clients.merge(client, load, LoadReport::sum);
  }

  void addPrefix(ByteString prefix, Load load) {
    prefixes.merge(prefix, load, LoadReport::sum);
  }

  void addUse(Use use, Load load) {
    uses.computeIfAbsent(use.client, client -> new HashMap<>())
        .merge(use.prefix, load, LoadReport::sum);
  }

  void addKey(ByteString key, Load load) {
    keys.merge(key, load, LoadReport::sum);
  }

  void addSlow(SlowCall call) {
    slowCalls.add(call);
  }

  private static Load sum(Load one, Load other) {
    return Load.newBuilder()
        .setCalls(one.getCalls() + other.getCalls())
        .setReads(one.getReads() + other.getReads())
        .setWrites(one.getWrites() + other.getWrites())
        .setRefusals(one.getRefusals() + other.getRefusals())
        .setReceivedBytes(one.getReceivedBytes() + other.getReceivedBytes())
        .setSentBytes(one.getSentBytes() + other.getSentBytes())
        .setWaitSeconds(one.getWaitSeconds() + other.getWaitSeconds())
        .build();
  }

  /** The busiest rows, in the order and the number that the request asks for. */
  public ClientsResponse.Builder response(ClientsRequest request) {
    var response = ClientsResponse.newBuilder().setTotal(total);
    var ofClient = request.toBuilder().setLimit(PREFIXES_OF_CLIENT).build();
    busiest(clients, Comparator.comparing(Client::toString), request)
        .forEach(
            row ->
                response.addClients(
                    ClientLoad.newBuilder()
                        .setName(row.getKey().name())
                        .setAddress(row.getKey().address())
                        .setLoad(row.getValue())
                        .addAllPrefixes(
                            keyRows(uses.getOrDefault(row.getKey(), Map.of()), ofClient))));
    slowCalls.stream()
        .sorted(Comparator.comparingLong(SlowCall::getAgeMillis))
        .limit(MAX_SLOW_CALLS)
        .forEach(response::addSlowCalls);
    return response.addAllPrefixes(keyRows(prefixes, request)).addAllKeys(keyRows(keys, request));
  }

  private static List<KeyLoad> keyRows(Map<ByteString, Load> rows, ClientsRequest request) {
    return busiest(rows, ByteString.unsignedLexicographicalComparator(), request)
        .map(row -> KeyLoad.newBuilder().setKey(row.getKey()).setLoad(row.getValue()).build())
        .toList();
  }

  private static <K> Stream<Map.Entry<K, Load>> busiest(
      Map<K, Load> rows, Comparator<K> ties, ClientsRequest request) {
    Comparator<Load> byBytes =
        Comparator.comparingDouble(load -> load.getReceivedBytes() + load.getSentBytes());
    Comparator<Load> order =
        switch (request.getOrder()) {
          case BYTES -> byBytes;
          case TIME -> Comparator.comparingDouble(Load::getWaitSeconds);
          case CALLS, UNRECOGNIZED ->
              Comparator.comparingDouble(Load::getCalls).thenComparing(byBytes);
        };
    long asked = Integer.toUnsignedLong(request.getLimit());
    return rows.entrySet().stream()
        .sorted(
            Map.Entry.<K, Load>comparingByValue(order.reversed())
                .thenComparing(Map.Entry.comparingByKey(ties)))
        .limit(asked == 0 ? DEFAULT_ROWS : Math.min(asked, MAX_ROWS));
  }
}
