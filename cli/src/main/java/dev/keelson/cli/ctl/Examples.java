package dev.keelson.cli.ctl;

import java.util.List;

/** The examples in the help of the commands. */
final class Examples {
  private static final String ALL =
      """
      put /app/color blue
      get /app/ --prefix
      del /app/color
      watch /app/ --prefix
      txn --interactive
      compaction 1000
      lease grant 60
      lease revoke 694d77aa9e38260f
      lease timetolive 694d77aa9e38260f --keys
      lease list
      lease keep-alive 694d77aa9e38260f
      lock /locks/nightly ./nightly.sh
      elect /elections/scheduler host-1
      member list -w table
      member add m4 --peer-urls=https://10.0.1.14:2380 --learner
      member remove 8e9e05c52164694d
      member update 8e9e05c52164694d --peer-urls=https://10.0.1.15:2380
      member promote 8e9e05c52164694d
      endpoint health --cluster
      endpoint status --cluster -w table
      endpoint hashkv --cluster
      alarm list
      alarm disarm
      defrag
      move-leader 8e9e05c52164694d
      snapshot save backup.db
      snapshot status backup.db -w table
      snapshot restore backup.db --data-dir=restored
      snapshot verify /var/backups/keelson
      snapshot salvage /var/lib/keelson/data salvaged.db
      snapshot backup
      hashkv backup.db
      downgrade validate 3.6
      downgrade enable 3.6
      downgrade cancel
      auth enable
      auth disable --user=root
      auth status
      user add alice
      user delete alice
      user get alice --detail
      user list
      user passwd alice
      user grant-role alice app
      user revoke-role alice app
      role add app
      role delete app
      role get app
      role list
      role grant-permission app readwrite /app/ --prefix
      role revoke-permission app /app/ --prefix
      make-mirror 10.0.2.11:2379 --prefix=/app/
      check perf --load=s
      check datascale --load=s
      completion bash
      options
      version
      quota set '/tenants/*/' --bytes=1GiB --keys=500k
      quota set --client=billing --write-rate=5 --for=30m
      quota set --client=10.0.0.7 --block
      quota list --all
      quota delete '/tenants/*/'
      quota delete --client=billing
      edit /app/settings.json
      export /app/ > app.json
      import app.json --dest-prefix=/staging/ --dry-run
      tree /registry/ --at=10m
      log /app/ --since=1h --client=billing --change=delete
      history /app/color --since=14:05
      diff /app/settings.json --since=1h
      undo 1234 --dry-run
      undo /app/ --to=10m --prune
      status
      doctor
      du /registry/ --keys
      top --sort=bytes
      migrate 10.0.2.11:2379 --endpoints=10.0.1.11:2379 --dry-run
      recover /var/lib/keelson
      ui --endpoints=10.0.1.11:2379 --read-only
      reconcile check --peer-url='http://db-{}.db:2380' --settings=settings
      """;

  private Examples() {}

  /** Command lines without the name of the program. */
  static List<String> of(String command) {
    return ALL.lines().filter(line -> (line + " ").startsWith(command + " ")).toList();
  }
}
