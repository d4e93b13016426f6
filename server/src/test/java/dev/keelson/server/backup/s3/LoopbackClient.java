package dev.keelson.server.backup.s3;

import java.net.URI;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/** A client for an S3 server that a test has started. It reads no settings of the machine. */
public final class LoopbackClient {
  private LoopbackClient() {}

  public static S3Client of(String url, String key, String secret) {
    return S3Connection.prepared(_ -> {})
        .endpointOverride(URI.create(url))
        .forcePathStyle(true)
        .region(Region.US_EAST_1)
        .credentialsProvider(
            StaticCredentialsProvider.create(AwsBasicCredentials.create(key, secret)))
        .build();
  }
}
