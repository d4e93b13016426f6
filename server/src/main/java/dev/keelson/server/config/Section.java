package dev.keelson.server.config;

/** The headings of the help. */
public enum Section {
  MEMBER("Member"),
  CLUSTER("Cluster"),
  LIMITS("Limits"),
  TLS("TLS"),
  AUTH("Authentication"),
  RESOURCES("Resources"),
  BACKUP("Backups"),
  LOG("Logging, metrics and tracing"),
  COMMAND("Command"),
  HIDDEN("");

  private final String title;

  Section(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }
}
