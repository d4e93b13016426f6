package dev.keelson.server.api.audit;

import static java.util.Map.entry;

import dev.keelson.api.etcdserverpb.AlarmRequest;
import dev.keelson.api.etcdserverpb.TxnRequest;
import dev.keelson.api.migration.MigrationState;
import java.util.Locale;
import java.util.Map;

/** The kinds of calls. A method that is not listed here is administrative, and always logged. */
enum Event {
  WRITE,
  LOGIN,
  ADMIN,
  /** Logged only if it fails, or if it reads keys under an audited prefix. */
  READ,
  /** Monitoring and keepalives, which return no values. Logged only if it fails. */
  STATUS;

  private static final Map<String, Event> BY_METHOD =
      Map.ofEntries(
          entry("etcdserverpb.KV/Put", WRITE),
          entry("etcdserverpb.KV/DeleteRange", WRITE),
          entry("etcdserverpb.KV/Txn", WRITE),
          entry("etcdserverpb.Lease/LeaseGrant", WRITE),
          entry("etcdserverpb.Lease/LeaseRevoke", WRITE),
          entry("v3lockpb.Lock/Lock", WRITE),
          entry("v3lockpb.Lock/Unlock", WRITE),
          entry("v3electionpb.Election/Campaign", WRITE),
          entry("v3electionpb.Election/Proclaim", WRITE),
          entry("v3electionpb.Election/Resign", WRITE),
          entry("keelson.migration.Migration/Repeat", WRITE),
          entry("keelson.migration.Migration/Write", WRITE),
          entry("keelson.migration.Migration/GetState", STATUS),
          entry("etcdserverpb.Auth/Authenticate", LOGIN),
          entry("etcdserverpb.KV/Range", READ),
          entry("etcdserverpb.KV/RangeStream", READ),
          entry("etcdserverpb.Watch/Watch", READ),
          entry("v3electionpb.Election/Leader", READ),
          entry("v3electionpb.Election/Observe", READ),
          entry("keelson.inspect.Inspect/Children", READ),
          entry("keelson.inspect.Inspect/Versions", READ),
          entry("keelson.inspect.Inspect/Value", READ),
          entry("keelson.inspect.Inspect/Search", READ),
          entry("keelson.inspect.Inspect/Changes", READ),
          entry("keelson.inspect.Inspect/Revision", STATUS),
          entry("keelson.inspect.Inspect/Usage", STATUS),
          entry("keelson.inspect.Inspect/Clients", STATUS),
          entry("keelson.inspect.Inspect/Cluster", STATUS),
          entry("keelson.inspect.Inspect/Watchers", STATUS),
          entry("keelson.inspect.Inspect/Leases", STATUS),
          entry("keelson.inspect.Inspect/Rights", STATUS),
          entry("keelson.quota.Quota/List", STATUS),
          entry("keelson.timeline.Timeline/Current", STATUS),
          entry("etcdserverpb.Lease/LeaseKeepAlive", STATUS),
          entry("etcdserverpb.Lease/LeaseTimeToLive", STATUS),
          entry("etcdserverpb.Lease/LeaseLeases", STATUS),
          entry("etcdserverpb.Cluster/MemberList", STATUS),
          entry("etcdserverpb.Maintenance/Status", STATUS),
          entry("etcdserverpb.Auth/AuthStatus", STATUS),
          entry("grpc.health.v1.Health/Check", STATUS),
          entry("grpc.health.v1.Health/List", STATUS),
          entry("grpc.health.v1.Health/Watch", STATUS),
          entry("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", STATUS),
          entry("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo", STATUS));

  private final String label = name().toLowerCase(Locale.ROOT);

  static Event of(String method, Object request) {
    return switch (request) {
      case TxnRequest txn when Operation.all(txn).noneMatch(Operation::writes) -> READ;
      case AlarmRequest alarm when alarm.getAction() == AlarmRequest.AlarmAction.GET -> STATUS;
      case MigrationState state when state.hasProgress() && state.getLastRevision() < 0 -> STATUS;
      default -> BY_METHOD.getOrDefault(method, ADMIN);
    };
  }

  boolean isAlwaysLogged() {
    return this != READ && this != STATUS;
  }

  String label() {
    return label;
  }
}
