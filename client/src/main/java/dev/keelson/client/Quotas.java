package dev.keelson.client;

import dev.keelson.api.quota.QuotaDeleteRequest;
import dev.keelson.api.quota.QuotaDeleteResponse;
import dev.keelson.api.quota.QuotaGrpc;
import dev.keelson.api.quota.QuotaListRequest;
import dev.keelson.api.quota.QuotaRule;
import dev.keelson.api.quota.QuotaSetRequest;
import dev.keelson.api.quota.QuotaSetResponse;
import dev.keelson.api.quota.QuotaStatus;
import io.grpc.MethodDescriptor;
import java.util.List;

/**
 * Quotas by key prefix, a Keelson extension. While authentication is enabled, every method requires
 * the root role. Patterns name whole keys and ignore the client's namespace. With etcd or an older
 * release, the methods throw {@link UnsupportedException}. This class is thread-safe.
 */
public final class Quotas {
  private final Calls calls;

  Quotas(Calls calls) {
    this.calls = calls;
  }

  /**
   * Creates a quota, or replaces all limits of the quota with the same pattern. If the pattern has
   * more than 10,000 existing keys, they are counted in the background; see {@link
   * QuotaUsage#counting}.
   *
   * @throws InvalidRequestException if the quota has no limit, or a member runs an older release
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public void set(Quota quota) {
    var rule =
        QuotaRule.newBuilder()
            .setPattern(quota.pattern())
            .setMaxBytes(quota.maxBytes())
            .setMaxKeys(quota.maxKeys())
            .setWritesPerSecond(quota.writesPerSecond())
            .setReadBytesPerSecond(quota.readBytesPerSecond())
            .setWarnOnly(quota.warnOnly());
    var request = QuotaSetRequest.newBuilder().setRule(rule).build();
    QuotaSetResponse unused = call(QuotaGrpc.getSetMethod(), request, CallKind.WRITE);
  }

  /**
   * Returns all quotas with their current usage, ordered by pattern.
   *
   * @throws UnavailableException on a timeout or an interrupt
   */
  public List<QuotaUsage> list() {
    var request = QuotaListRequest.getDefaultInstance();
    return call(QuotaGrpc.getListMethod(), request, CallKind.LINEARIZABLE_READ)
        .getQuotasList()
        .stream()
        .map(Quotas::usage)
        .toList();
  }

  /**
   * Deletes a quota. No key is deleted.
   *
   * @throws NotFoundException if no quota has exactly this pattern
   * @throws KeelsonException on a timeout or an interrupt; see {@link Kv} for the outcome
   */
  public void delete(String pattern) {
    var request = QuotaDeleteRequest.newBuilder().setPattern(pattern).build();
    QuotaDeleteResponse unused = call(QuotaGrpc.getDeleteMethod(), request, CallKind.WRITE);
  }

  private <Q, R> R call(MethodDescriptor<Q, R> method, Q request, CallKind kind) {
    return calls.await(
        new Call<>(
            method, request, kind, calls.config().timing().call(), null, response -> response));
  }

  private static QuotaUsage usage(QuotaStatus status) {
    var rule = status.getRule();
    return new QuotaUsage(
        new Quota(
            rule.getPattern(),
            rule.getMaxBytes(),
            rule.getMaxKeys(),
            rule.getWritesPerSecond(),
            rule.getReadBytesPerSecond(),
            rule.getWarnOnly()),
        status.getCounting(),
        status.getPrefixesList().stream()
            .map(
                one ->
                    new QuotaUsage.Prefix(Bytes.of(one.getPrefix()), one.getKeys(), one.getBytes()))
            .toList());
  }
}
