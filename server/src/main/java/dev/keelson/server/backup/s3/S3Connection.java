package dev.keelson.server.backup.s3;

import java.time.Duration;
import java.util.function.Consumer;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.InstanceProfileRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** Makes a client from the settings that the AWS CLI would use. */
public final class S3Connection {
  /** Sockets have no timeout for writing, and a server may send one byte a minute. */
  private static final Duration LONGEST_REQUEST = Duration.ofMinutes(5);

  /**
   * A larger body waits for "100 Continue", because a server that refuses it breaks the connection.
   * A smaller one does not, because the JDK drops the body of an error that arrives instead.
   */
  private static final long EXPECT_CONTINUE_BYTES = 64 << 10;

  private S3Connection() {}

  /** Connects by the environment of this process. */
  public static S3Client open() {
    return open(S3Settings.ofProcess());
  }

  static S3Client open(S3Settings settings) {
    var endpoint = settings.endpoint();
    var region =
        settings
            .region()
            .map(Region::of)
            .orElseGet(() -> endpoint.isPresent() ? Region.US_EAST_1 : regionOfMachine());
    var builder =
        prepared(
                client ->
                    client
                        .defaultProfileFileSupplier(settings.files())
                        .defaultProfileName(settings.profileName()))
            .httpClient(AwsHttpService.client(settings))
            .region(region)
            .forcePathStyle(settings.isPathStyle())
            .credentialsProvider(
                DefaultCredentialsProvider.builder()
                    .profileFile(settings.files())
                    .profileName(settings.profileName())
                    .build());
    endpoint.ifPresent(builder::endpointOverride);
    return builder.build();
  }

  /** Many servers support neither chunked uploads nor the newer checksums. */
  static S3ClientBuilder prepared(Consumer<ClientOverrideConfiguration.Builder> profile) {
    return S3Client.builder()
        .crossRegionAccessEnabled(true)
        .overrideConfiguration(
            profile.andThen(
                client ->
                    client
                        .apiCallAttemptTimeout(LONGEST_REQUEST)
                        .addExecutionInterceptor(new XmlLimit())
                        .addExecutionInterceptor(new SmallUploads())))
        .serviceConfiguration(service -> service.chunkedEncodingEnabled(false))
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
  }

  /** The SDK ignores its own threshold for {@code Expect} if cross-region access is enabled. */
  private static final class SmallUploads implements ExecutionInterceptor {
    @Override
    public SdkHttpRequest modifyHttpRequest(
        Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
      var length = context.requestBody().flatMap(RequestBody::optionalContentLength);
      return length.filter(bytes -> bytes < EXPECT_CONTINUE_BYTES).isPresent()
          ? context.httpRequest().toBuilder().removeHeader("Expect").build()
          : context.httpRequest();
    }
  }

  /** Outside EC2 any region will do, because S3 redirects to that of the bucket. */
  private static Region regionOfMachine() {
    try {
      return new InstanceProfileRegionProvider().getRegion();
    } catch (SdkClientException e) {
      return Region.US_EAST_1;
    }
  }
}
