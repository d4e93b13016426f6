package dev.keelson.server.backup.s3;

import java.io.IOException;
import java.net.URI;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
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

  /** Sends a signed request that is not part of S3, such as one of MinIO's admin API. */
  public static void put(String url, String key, String secret, String body) throws IOException {
    var content = ContentStreamProvider.fromUtf8String(body);
    var request =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.PUT)
            .uri(URI.create(url))
            .putHeader("Content-Length", Integer.toString(body.length()))
            .build();
    var signed =
        AwsV4HttpSigner.create()
            .sign(
                signing ->
                    signing
                        .identity(AwsBasicCredentials.create(key, secret))
                        .request(request)
                        .payload(content)
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"));
    try (var http = UrlConnectionHttpClient.create()) {
      var call = HttpExecuteRequest.builder().request(signed.request());
      var response = http.prepareRequest(call.contentStreamProvider(content).build()).call();
      if (!response.httpResponse().isSuccessful()) {
        throw new IOException(url + ": status " + response.httpResponse().statusCode());
      }
    }
  }
}
