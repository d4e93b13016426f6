package com.example;

import dev.keelson.embedded.EmbeddedCluster;
import java.io.IOException;

/** Runs three members in this process until its standard input is closed. */
public final class Cluster {
  private Cluster() {}

  public static void main(String[] args) throws IOException {
    try (var cluster = EmbeddedCluster.start(3)) {
      System.out.println(String.join(" ", cluster.endpoints()));
      System.in.transferTo(System.out);
    }
  }
}
