package dev.keelson.machine.disk;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Names in a directory that count as empty: what file systems, mounts, operating systems and
 * version control put into a new volume or an empty folder.
 */
public final class SystemEntries {
  private static final Set<String> NAMES =
      Set.of(
          // File systems and their snapshots and quotas.
          "lost+found",
          ".snapshot",
          ".snapshots",
          ".snap",
          ".zfs",
          ".sujournal",
          ".trashcan",
          "aquota.user",
          "aquota.group",
          "quota.user",
          "quota.group",
          // Desktops.
          ".Trash",
          ".Trashes",
          ".directory",
          // macOS.
          ".DS_Store",
          ".DocumentRevisions-V100",
          ".PKInstallSandboxManager",
          ".Spotlight-V100",
          ".TemporaryItems",
          ".VolumeIcon.icns",
          ".apdisk",
          ".com.apple.timemachine.donotpresent",
          ".fseventsd",
          ".metadata_never_index",
          // Windows.
          "$RECYCLE.BIN",
          "System Volume Information",
          "Thumbs.db",
          "desktop.ini",
          // Storage appliances.
          "#recycle",
          "#snapshot",
          "@Recently-Snapshot",
          "@Recycle",
          "@eaDir",
          // What keeps an empty folder in version control.
          ".gitignore",
          ".gitkeep",
          ".keep");

  /** Trash by user, files that NFS and FUSE keep while they are open, and Apple's doubles. */
  private static final Pattern FORMS =
      Pattern.compile("\\.Trash-\\d+|\\.nfs[0-9a-fA-F]+|\\.fuse_hidden[0-9a-fA-F]+|\\._.+");

  private SystemEntries() {}

  /** Whether a directory that holds this name, and no other, counts as empty. */
  public static boolean contains(String name) {
    return NAMES.contains(name) || FORMS.matcher(name).matches();
  }
}
