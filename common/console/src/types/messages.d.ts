// The messages of keelson/{inspect,usage,console,quota}.proto as the JSON gateway sends them. It
// leaves out fields that have their default value.
declare namespace Api {
  /** A 64-bit integer in decimal. */
  type Int64 = string;
  type Base64 = string;
  type Message<T> = Partial<T>;
  type Response<T> = Partial<T> & { header: Partial<{ cluster_id: Int64; member_id: Int64; revision: Int64; raft_term: Int64 }> };

  type KeyValue = { key: Base64 } & Message<{ value: Base64; create_revision: Int64; mod_revision: Int64; lease: Int64 }>;
  type Origin = Message<{ time_millis: Int64; user: string; address: string; expired_lease: Int64 }>;
  type Version = { revision: Int64 } & Message<{
    deleted: boolean;
    create_revision: Int64;
    version: Int64;
    lease: Int64;
    value_bytes: Int64;
    origin: Origin;
  }>;
  type Child = Message<{
    key: Base64;
    is_prefix: boolean;
    deleted: boolean;
    version: Version;
    keys: Int64;
    value_bytes: Int64;
    at_least: boolean;
  }>;
  type Children = Response<{ compact_revision: Int64; children: Child[]; cursor: Base64 }>;
  type Versions = Response<{ compact_revision: Int64; versions: Version[]; cursor: Base64 }>;
  type Value = Response<{
    version: Version;
    format: string;
    kind: string;
    problem: string;
    masked: boolean;
    content: Base64;
    content_bytes: Int64;
    next_offset: Int64;
  }>;
  type Hit = Message<{ key: Base64; in_value: boolean; excerpt: Base64; excerpt_offset: number }>;
  type Search = Response<{ hits: Hit[]; cursor: Base64; keys_examined: Int64; values_examined: Int64; values_masked: Int64 }>;
  type KeyChange = Message<{ key: Base64; deleted: boolean; version: Int64; value_bytes: Int64 }>;
  type RevisionChanges = { revision: Int64 } & Message<{ origin: Origin; keys: KeyChange[]; puts: Int64; deletes: Int64 }>;
  type Changes = Response<{
    compact_revision: Int64;
    revisions: RevisionChanges[];
    cursor: Base64;
    compacted: boolean;
    next_revision: Int64;
    filtered: boolean;
  }>;
  type Revision = Response<{ compact_revision: Int64; revision: Int64; origin: Origin; oldest_time_millis: Int64 }>;

  type Space = Message<{ prefix: Base64; keys: Int64; live_bytes: Int64; history_bytes: Int64; growth_bytes: Int64 }>;
  type KeySize = Message<{ key: Base64; truncated: boolean; live_bytes: Int64; version: Int64 }>;
  type HeatMap = Message<{
    columns: Message<{ age_millis: Int64; millis: Int64 }>[];
    rows: Message<{ prefix: Base64; written_bytes: Int64[] }>[];
  }>;
  type Forecast = Message<{ bytes_per_hour: Int64; seconds_until_full: Int64; prefix: Base64; prefix_bytes_per_hour: Int64 }>;
  type Usage = Response<{
    cursor: Base64;
    age_millis: Int64;
    total: Space;
    children: Space[];
    others: Space;
    other_children: Int64;
    direct: Space;
    growth_seconds: Int64;
    restricted: boolean;
    largest_keys: KeySize[];
    most_rewritten_keys: KeySize[];
    heat_map: HeatMap;
    store: Message<{ stored_bytes: Int64; quota_bytes: Int64; forecast: Forecast }>;
  }>;
  type Load = Message<{
    calls: number;
    reads: number;
    writes: number;
    refusals: number;
    received_bytes: number;
    sent_bytes: number;
    wait_seconds: number;
  }>;
  type ClientLoad = Message<{ name: string; address: string; load: Load; prefixes: KeyLoad[] }>;
  type KeyLoad = Message<{ key: Base64; load: Load }>;
  type SlowCall = Message<{
    age_millis: Int64;
    duration_micros: Int64;
    method: string;
    code: string;
    client_name: string;
    client_address: string;
    key: Base64;
    member: string;
  }>;
  type Clients = Response<{
    window_millis: Int64;
    total: Load;
    clients: ClientLoad[];
    prefixes: KeyLoad[];
    keys: KeyLoad[];
    slow_calls: SlowCall[];
    members: Message<{ name: string; missing: string }>[];
  }>;

  type Level = 'NOTE' | 'WARNING' | 'ACT_NOW';
  type Verdict = Message<{
    state: 'HEALTHY' | 'DEGRADED' | 'WRITES_REFUSED' | 'NO_QUORUM';
    summary: string;
    voters: number;
    voters_responding: number;
  }>;
  type Finding = Message<{ level: Level; about: string; problem: string; advice: string; commands: string[]; prefix: Base64 }>;
  type Certificate = Message<{ used_for: string; file: string; expires_millis: Int64; problem: string }>;
  type MemberEvent = Message<{ time_millis: Int64; level: Level; text: string }>;
  type BackupSpan = Message<{
    history: string;
    first_revision: Int64;
    last_revision: Int64;
    first_millis: Int64;
    last_millis: Int64;
    full_backups: number;
  }>;
  type Trial = Message<{ time_millis: Int64; revision: Int64; error: string }>;
  type BackupState = Message<{
    location: string;
    last_full_millis: Int64;
    last_full_bytes: Int64;
    unsaved_seconds: number;
    failing_since_millis: Int64;
    last_trial: Trial;
    listing: Message<{ time_millis: Int64; spans: BackupSpan[]; problems: string[]; encrypted: boolean }>;
  }>;
  type Member = { id: Int64 } & Message<{
    name: string;
    peer_urls: string[];
    client_urls: string[];
    role: 'LEADER' | 'FOLLOWER' | 'CANDIDATE' | 'LEARNER';
    contact: 'NO_RESPONSE' | 'OLDER_RELEASE';
    connected: boolean;
    round_trip_micros: Int64;
    lag_entries: Int64;
    lag_millis: Int64;
    shedding: boolean;
    not_ready: string;
    conditions: string[];
    version: string;
    status: Response<{ dbSize: Int64; raftTerm: Int64 }>;
    started_millis: Int64;
    wal_sync_micros: Int64;
    disk_free_bytes: Int64;
    disk_total_bytes: Int64;
    certificates: Certificate[];
    events: MemberEvent[];
    backups: BackupState;
  }>;
  type Series = Message<{
    start_millis: Int64;
    step_seconds: number;
    reads_per_second: number[];
    writes_per_second: number[];
    write_median_millis: number[];
    write_p99_millis: number[];
  }>;
  type Cluster = Response<{
    now_millis: Int64;
    verdict: Verdict;
    findings: Finding[];
    members: Member[];
    series: Series;
    leader_id: Int64;
    checks_pending: boolean;
    leader_since_millis: Int64;
  }>;
  type Watcher = Message<{
    member: string;
    client: string;
    address: string;
    key: Base64;
    range_end: Base64;
    lag_revisions: Int64;
    slow: boolean;
    compacted: boolean;
  }>;
  type Watchers = Response<{ watchers: Watcher[]; total: Int64; missing_members: string[] }>;
  type Lease = Message<{
    id: Int64;
    granted_seconds: Int64;
    remaining_seconds: Int64;
    keys: Base64[];
    key_count: number;
    more_keys: boolean;
  }>;
  type QueueEntry = Message<{
    key: Base64;
    lease: Int64;
    create_revision: Int64;
    value: Base64;
    since_millis: Int64;
    user: string;
    address: string;
  }>;
  type Queue = Message<{ name: Base64; election: boolean; entries: QueueEntry[]; length: number }>;
  type Leases = Response<{ leases: Lease[]; queues: Queue[]; next_cursor: Base64; total: Int64; no_leader: boolean }>;
  type Permission = Message<{ permType: 'READ' | 'WRITE' | 'READWRITE'; key: Base64; range_end: Base64 }>;
  type Role = Message<{ name: string; permissions: Permission[] }>;
  type User = Message<{ name: string; roles: string[]; no_password: boolean }>;
  type KeyAccess = Message<{
    user: string;
    may_read: boolean;
    may_write: boolean;
    grants: Message<{ role: string; permission: Permission }>[];
  }>;
  type Rights = Response<{
    auth_enabled: boolean;
    user: string;
    by_certificate: boolean;
    root: boolean;
    own_roles: Role[];
    users: User[];
    roles: Role[];
    access: KeyAccess;
    member_name: string;
    cluster_name: string;
    /** Added by the console, under `keelson ui --read-only`. */
    read_only: boolean;
    no_leader: boolean;
    members: Message<{ name: string; clientURLs: string[] }>[];
  }>;

  type ClientSelector = Message<{ name: string; address: string }>;
  type QuotaRule = Message<{
    client: ClientSelector;
    blocked: boolean;
    expires_millis: Int64;
    pattern: string;
    max_bytes: Int64;
    max_keys: Int64;
    writes_per_second: Int64;
    read_bytes_per_second: Int64;
    warn_only: boolean;
  }>;
  type Quota = Message<{
    rule: QuotaRule;
    counting: boolean;
    prefixes: Message<{ prefix: Base64; keys: Int64; bytes: Int64 }>[];
    prefix_count: number;
    expired: boolean;
  }>;
  type Quotas = Response<{ quotas: Quota[]; client_quotas: Quota[] }>;
}
