package dev.keelson.conformance;

/** Requirements of a case, and where it does not apply. */
public enum Tag {
  /** Reads or deletes keys outside its own prefix, or compacts: needs the store for itself. */
  WHOLE_STORE,
  /** Needs a member of its own, whose store is unused. */
  FRESH_MEMBER,
  /** Needs several members of one cluster. */
  CLUSTER,
  /** Adds users and switches authentication on and off: its caller must not be a user already. */
  USERS,
  /** Mostly waits for time to pass: may run beside others, on a member of its own. */
  SLOW,
  /** Etcd 3.4 behaves differently. */
  NOT_ON_3_4,
  /** Etcd 3.4 behaves differently from run to run, because of races: not judged there. */
  RANDOM_ON_3_4,
  /** Makes an etcd 3.4 process crash: never run there. */
  CRASHES_3_4
}
