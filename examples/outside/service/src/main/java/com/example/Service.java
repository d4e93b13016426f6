package com.example;

import dev.keelson.client.KeelsonClient;
import dev.keelson.client.KeyValue;

/** Writes a greeting to the cluster at the given endpoints and reads it back. */
public final class Service {
  private Service() {}

  public static void main(String[] endpoints) {
    try (var client = KeelsonClient.connect(endpoints)) {
      client.kv().put("greeting", "hello from Java " + Runtime.version().feature());
      System.out.println(client.kv().get("greeting").map(KeyValue::text).orElse("nothing"));
    }
  }
}
