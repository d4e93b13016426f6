package dev.keelson.cli.ctl;

/** Apart from {@link BackupArgument}, which commands without the server's jars cannot load. */
public final class BackupFlags {
  public static final Flag IDENTITY =
      Flag.list(
          "identity", "", "file with the age private key for encrypted backups; can be repeated");

  private BackupFlags() {}
}
