package dev.keelson.cli.up;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.keelson.client.Bytes;
import dev.keelson.client.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The sample keys of {@code keelson up --demo}: an online shop that runs on Kubernetes. */
final class DemoData {
  static final List<String> PREFIXES =
      List.of(
          "/config/",
          "/demo",
          "/elections/",
          "/locks/",
          "/registry/",
          "/reports/",
          "/services/",
          "/tenants/");

  /** The clients, and the prefixes that their roles grant. */
  static final Map<String, List<String>> CLIENTS =
      Map.of(
          "deployer", List.of("/config/", "/demo", "/registry/"),
          "orders", List.of("/tenants/"),
          "report-job", List.of("/config/", "/reports/"),
          "storefront", List.of("/config/", "/elections/", "/locks/", "/services/"));

  /** The client report-job deletes these keys by mistake. */
  static final String FLAGS = "/config/flags/";

  static final List<String> SERVICES = List.of("basket", "catalogue", "checkout", "payments");
  static final List<String> TENANTS = List.of("acme", "globex", "initech");

  /** The workload deletes an old order for each new one. */
  static final int ORDERS = 300;

  private static final int PODS_PER_SERVICE = 3;
  private static final int NODES = 3;
  private static final int REPORTS = 20_000;

  private DemoData() {}

  /** The first version of all keys without a lease. */
  static List<Put> initial() {
    var puts = new ArrayList<Put>();
    puts.add(Put.of("/config/shop/banner", "Free delivery on orders over 50 EUR"));
    puts.add(Put.of("/config/shop/log-level", "info"));
    puts.add(
        Put.of(
            "/config/proxy/upstream.conf",
            """
            upstream shop {
              least_conn;
              server 10.0.1.11:8443;
              server 10.0.1.12:8443;
            }
            """));
    puts.add(Put.of(FLAGS + "express-delivery", "on"));
    puts.add(Put.of(FLAGS + "gift-cards", "on"));
    puts.add(Put.of(FLAGS + "new-checkout", "10%"));
    puts.add(secret());
    puts.add(
        Put.of(
            "/registry/shop.example.com/promotions/shop/winter-sale",
            """
            {"apiVersion":"shop.example.com/v1","kind":"Promotion",\
            "metadata":{"name":"winter-sale","namespace":"shop"},"spec":{"discountPercent":15,\
            "categories":["boots","coats"]}}\
            """));
    for (String service : SERVICES) {
      puts.add(deployment(service, 1));
      puts.add(settings(service, 1));
      for (int replica = 0; replica < PODS_PER_SERVICE; replica++) {
        puts.add(pod(service, replica));
      }
    }
    for (int number = 0; number < ORDERS; number++) {
      puts.add(order(number));
    }
    return puts;
  }

  static Put settings(String service, int version) {
    return Put.of(
        "/config/shop/" + service + ".json",
        String.format(
            Locale.ROOT,
            """
            {"database":{"host":"%s-db.internal","poolSize":%d},"timeoutMillis":%d,\
            "features":{"newLayout":%b,"giftCards":true}}\
            """,
            service,
            10 + 5 * (version % 4),
            2_000 - 250 * (version % 3),
            version % 2 == 0));
  }

  /** One tenant has most of the orders. */
  static String orderKey(long number) {
    int tenant = number % 10 < 7 ? 0 : number % 10 < 9 ? 1 : 2;
    return "/tenants/" + TENANTS.get(tenant) + "/orders/" + (100_000 + number);
  }

  static Put order(long number) {
    return Put.of(
        orderKey(number),
        String.format(
            Locale.ROOT,
            """
            {"order":%d,"customer":"c-%d","items":[{"sku":"SKU-%d","quantity":%d}],"totalCents":%d}\
            """,
            100_000 + number,
            1_000 + number * 37 % 900,
            100 + number * 13 % 400,
            1 + number % 3,
            499 + number * 731 % 20_000));
  }

  /** The client report-job writes these far too often, and never deletes them. */
  static Put report(long number) {
    String row =
        "SKU-%d,%d,%d\n".formatted(100 + number % 400, 1 + number % 9, 499 + number % 5_000);
    return Put.of(
        "/reports/sales/" + (100_000 + number % REPORTS), "sku,sold,cents\n" + row.repeat(100));
  }

  // Kubernetes' protobuf messages, by their field numbers.

  static Put deployment(String service, int generation) {
    var template = message(3, message(2, container(service, generation)));
    return object(
        "deployments/shop/" + service,
        "apps/v1",
        "Deployment",
        message(1, metadata(service), number(7, generation)),
        message(2, number(1, PODS_PER_SERVICE + generation % 3), template));
  }

  private static Put pod(String service, int replica) {
    String name = service + "-" + Integer.toHexString(((replica + service).hashCode() * 31) >>> 12);
    return object(
        "pods/shop/" + name,
        "v1",
        "Pod",
        message(1, metadata(name)),
        message(2, container(service, 1), text(10, "node-" + (1 + replica % NODES))),
        message(3, text(1, "Running")));
  }

  private static Put secret() {
    return object(
        "secrets/shop/database",
        "v1",
        "Secret",
        message(1, metadata("database")),
        message(2, text(1, "password"), text(2, "not-a-real-password")),
        text(3, "Opaque"));
  }

  private static ByteString metadata(String name) {
    var label = message(11, text(1, "app.kubernetes.io/part-of"), text(2, "shop"));
    return text(1, name).concat(text(3, "shop")).concat(label);
  }

  private static ByteString container(String service, int version) {
    var port = message(6, number(3, 8_443));
    return message(2, text(1, service), text(2, "shop/" + service + ":2." + version + ".0"), port);
  }

  private static Put object(String key, String apiVersion, String kind, ByteString... fields) {
    var value =
        ByteString.copyFromUtf8("k8s\0")
            .concat(message(1, text(1, apiVersion), text(2, kind)))
            .concat(message(2, fields));
    return Put.of(Bytes.of("/registry/" + key), Bytes.of(value));
  }

  private static ByteString text(int field, String text) {
    return message(field, ByteString.copyFromUtf8(text));
  }

  private static ByteString message(int field, ByteString... fields) {
    return encode(
        field, Field.newBuilder().addLengthDelimited(ByteString.copyFrom(List.of(fields))));
  }

  private static ByteString number(int field, long value) {
    return encode(field, Field.newBuilder().addVarint(value));
  }

  private static ByteString encode(int number, Field.Builder field) {
    return UnknownFieldSet.newBuilder().addField(number, field.build()).build().toByteString();
  }
}
