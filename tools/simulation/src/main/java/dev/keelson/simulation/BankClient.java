package dev.keelson.simulation;

import com.google.protobuf.ByteString;
import dev.keelson.api.etcdserverpb.Compare;
import dev.keelson.api.etcdserverpb.KVGrpc;
import dev.keelson.api.etcdserverpb.PutRequest;
import dev.keelson.api.etcdserverpb.RangeRequest;
import dev.keelson.api.etcdserverpb.RangeResponse;
import dev.keelson.api.etcdserverpb.RequestOp;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.etcdserverpb.TxnResponse;
import dev.keelson.api.mvccpb.KeyValue;
import dev.keelson.simulation.SimulatedCall.Reply;
import dev.keelson.storage.mvcc.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/**
 * Moves money between accounts, each time in one transaction, and reads all of them together: at
 * every member and every revision the sum is the same (I23).
 */
final class BankClient extends CallingClient {
  private static final int OPENED_WITH = 100;
  private static final String FIRST = "bank-";
  private static final String END = "bank.";

  private final int accounts;
  private int values;
  private long openedAt;

  BankClient(World world, Chance chance, String name) {
    super(world, chance, name);
    this.accounts = world.settings().load().accounts();
  }

  @Override
  public void begin() {
    world.afterThought(chance, this::ask);
  }

  @Override
  public String describe() {
    return name;
  }

  private void ask() {
    var member = anyMember();
    if (member.isEmpty()) {
      begin();
    } else if (openedAt == 0) {
      open(member.get());
    } else if (chance.happens(0.5)) {
      read(member.get(), chance.happens(0.5), 0, this::transfer);
    } else if (chance.happens(0.4)) {
      readOneByOne(member.get());
    } else {
      long newest = world.chronicle().acknowledged();
      long revision = chance.happens(0.5) ? 0 : chance.between(Math.min(openedAt, newest), newest);
      read(member.get(), chance.happens(0.3), revision, _ -> begin());
    }
  }

  // ---- Reads ------------------------------------------------------------------------------------

  /** All accounts in one range. */
  private void read(
      MemberLife life, boolean serializable, long revision, Consumer<List<KeyValue>> then) {
    long floor = world.chronicle().acknowledged();
    var request = all().toBuilder().setSerializable(serializable).setRevision(revision).build();
    call(
        life,
        KVGrpc.getRangeMethod(),
        request,
        reply -> {
          if (reply instanceof Reply.Success<RangeResponse>(var response)) {
            long newest = response.getHeader().getRevision();
            check("I17", serializable || newest >= floor, "read at %d after %d", newest, floor);
            balance(response.getKvsList(), revision == 0 ? newest : revision);
            then.accept(response.getKvsList());
          } else {
            begin();
          }
        });
  }

  /** A range for each account, in one transaction. */
  private void readOneByOne(MemberLife life) {
    var request = TxnRequest.newBuilder();
    for (int number = 0; number < accounts; number++) {
      var range = RangeRequest.newBuilder().setKey(account(number));
      request.addSuccess(RequestOp.newBuilder().setRequestRange(range));
    }
    call(
        life,
        KVGrpc.getTxnMethod(),
        request.build(),
        reply -> {
          if (reply instanceof Reply.Success<TxnResponse>(var response)) {
            var found = new ArrayList<KeyValue>();
            response
                .getResponsesList()
                .forEach(part -> found.addAll(part.getResponseRange().getKvsList()));
            balance(found, response.getHeader().getRevision());
          }
          begin();
        });
  }

  private RangeRequest all() {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(FIRST))
        .setRangeEnd(ByteString.copyFromUtf8(END))
        .build();
  }

  /** I23: the sum never changes. Before the accounts were opened there are none. */
  private void balance(List<KeyValue> found, long revision) {
    if (!found.isEmpty()) {
      openedAt = found.getFirst().getCreateRevision();
    }
    boolean isOpen = openedAt > 0 && revision >= openedAt;
    long expected = isOpen ? (long) accounts * OPENED_WITH : 0;
    long sum = found.stream().mapToLong(BankClient::balanceOf).sum();
    boolean complete = found.size() == (isOpen ? accounts : 0);
    check("I23", complete && sum == expected, "has %d at %d: %s", sum, revision, found);
    world.count("balances of the bank");
  }

  // ---- Transfers --------------------------------------------------------------------------------

  private void open(MemberLife life) {
    var value = value(OPENED_WITH);
    var request = TxnRequest.newBuilder().addCompare(unchanged(account(0), 0));
    for (int number = 0; number < accounts; number++) {
      request.addSuccess(put(account(number), value));
    }
    settle(life, request, List.of(value), accounts);
  }

  private void transfer(List<KeyValue> found) {
    var member = anyMember();
    if (member.isEmpty() || found.isEmpty()) {
      begin();
      return;
    }
    int payer = chance.nextInt(accounts);
    var from = found.get(payer);
    var to = found.get((payer + 1 + chance.nextInt(accounts - 1)) % accounts);
    int amount = chance.between(0, balanceOf(from));
    var less = value(balanceOf(from) - amount);
    var more = value(balanceOf(to) + amount);
    var request =
        TxnRequest.newBuilder()
            .addCompare(unchanged(from.getKey(), from.getModRevision()))
            .addCompare(unchanged(to.getKey(), to.getModRevision()))
            .addSuccess(put(from.getKey(), less))
            .addSuccess(put(to.getKey(), more));
    settle(member.get(), request, List.of(less, more), 2);
  }

  /**
   * Whether its comparisons hold or not, the transaction returns all accounts as of its revision.
   */
  private void settle(MemberLife life, TxnRequest.Builder request, List<String> put, int changes) {
    var look = RequestOp.newBuilder().setRequestRange(all()).build();
    long floor = world.chronicle().acknowledged();
    call(
        life,
        KVGrpc.getTxnMethod(),
        request.addSuccess(look).addFailure(look).build(),
        reply -> {
          if (reply instanceof Reply.Success<TxnResponse>(var response)) {
            long revision = response.getHeader().getRevision();
            check("I17", revision >= floor, "transaction at %d after %d", revision, floor);
            if (response.getSucceeded()) {
              var there = world.chronicle().at(revision);
              check("DU-ack", arePut(put, changes, there), "%s at %d: %s", put, revision, there);
              world.count("transfers");
            } else {
              put.forEach(world.chronicle()::refused);
            }
            world.chronicle().told(revision);
            var last = response.getResponses(response.getResponsesCount() - 1);
            balance(last.getResponseRange().getKvsList(), revision);
          } else if (reply instanceof Reply.Refused<?> refused && refused.isDefinite()) {
            put.forEach(world.chronicle()::refused);
          }
          begin();
        });
  }

  private static boolean arePut(List<String> values, int changes, List<Change> there) {
    return there.size() == changes
        && there.stream()
            .allMatch(
                change ->
                    change instanceof Change.Put(_, var kv)
                        && values.contains(Chronicle.text(kv.value())));
  }

  private static Compare unchanged(ByteString key, long modRevision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.MOD)
        .setResult(Compare.CompareResult.EQUAL)
        .setModRevision(modRevision)
        .build();
  }

  private static RequestOp put(ByteString key, String value) {
    var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value));
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static ByteString account(int number) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%s%02d", FIRST, number));
  }

  /** A value that is put at most once, as all values are. */
  private String value(int balance) {
    return name + "-" + ++values + "=" + balance;
  }

  private static int balanceOf(KeyValue account) {
    var value = account.getValue().toStringUtf8();
    return Integer.parseInt(value.substring(value.indexOf('=') + 1));
  }
}
