package dev.keelson.client.matrix;

import dev.keelson.api.etcdserverpb.AuthDisableRequest;
import dev.keelson.api.etcdserverpb.AuthEnableRequest;
import dev.keelson.api.etcdserverpb.AuthGrpc;
import dev.keelson.api.etcdserverpb.AuthUserAddRequest;
import dev.keelson.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.keelson.api.quota.ClientSelector;
import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.client.KeelsonClient;
import dev.keelson.client.Quota;
import java.util.List;

/** The faults in which the store refuses the service until an operator acts. */
final class Refusals {
  static final String PASSWORD = "secret";

  private Refusals() {}

  /** Returns the action that ends the fault. */
  static Runnable begin(Fault fault, KeelsonClient admin) {
    if (fault == Fault.FULL_QUOTA) {
      admin.quotas().set(Quota.of("*/").withMaxKeys(1));
      return () -> admin.quotas().delete("*/");
    }
    var raw = admin.raw();
    if (fault == Fault.CLIENT_BLOCK) {
      var client = ClientSelector.newBuilder().setAddress("127.0.0.1");
      raw.change(
              QuotaGrpc.getSetMethod(),
              QuotaSetRequest.newBuilder()
                  .setRule(QuotaRule.newBuilder().setClient(client).setBlocked(true))
                  .build())
          .join();
      return () ->
          raw.change(
                  QuotaGrpc.getDeleteMethod(),
                  QuotaDeleteRequest.newBuilder().setClient(client).build())
              .join();
    }
    for (String user : List.of("root", "service")) {
      raw.change(
              AuthGrpc.getUserAddMethod(),
              AuthUserAddRequest.newBuilder().setName(user).setPassword(PASSWORD).build())
          .join();
    }
    raw.change(
            AuthGrpc.getUserGrantRoleMethod(),
            AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build())
        .join();

    raw.change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()).join();
    return () ->
        raw.change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance()).join();
  }
}
