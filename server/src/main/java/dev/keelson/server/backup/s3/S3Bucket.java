package dev.keelson.server.backup.s3;

import dev.keelson.server.backup.BackupPlace;
import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.backup.EtcdImage;
import dev.keelson.server.backup.ListenedInput;
import dev.keelson.server.backup.ReadListener;
import dev.keelson.server.config.BackupLocation;
import dev.keelson.server.support.age.Identities;
import dev.keelson.storage.mvcc.engine.EngineException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.utils.Md5Utils;

/** A bucket for backups. Objects are never changed: each part of the changes is one of its own. */
public final class S3Bucket implements BackupPlace {
  private static final Logger log = LoggerFactory.getLogger(S3Bucket.class);
  static final String BACKUP_PREFIX = "keelson-";

  /** Each look and each object is a request that is paid for. */
  private static final Pace PACE = new Pace(60, 10);

  /**
   * S3 has no code for this. Ceph sends QuotaExceeded, and MinIO XMinioAdminBucketQuotaExceeded.
   */
  private static final Pattern FULL =
      Pattern.compile("(?i)Quota_?(Limit)?(Exceeded|Reached)|StorageFull|InsufficientCapacity");

  private static final int INSUFFICIENT_STORAGE = 507;

  private final BackupLocation.Bucket bucket;
  private final Supplier<S3Client> connect;
  private final Identities identities;
  private Optional<ChangeCache> cache = Optional.empty();
  private Optional<S3Client> connected = Optional.empty();

  /** After a failure the settings are read again, since an operator may have repaired them. */
  private volatile boolean stale;

  /** Changes are saved during an upload, and read in parallel, so calls can overlap. */
  private int depth;

  /** A call of the SDK, which reports failures by exceptions that need not be caught. */
  @FunctionalInterface
  private interface Call<T> {
    T on(S3Client client) throws IOException;
  }

  /**
   * Connects at the first use.
   *
   * @param connect makes a client, which may have to ask for credentials and region
   */
  public S3Bucket(BackupLocation.Bucket bucket, Supplier<S3Client> connect, Identities identities) {
    this.identities = identities;
    this.bucket = bucket;
    this.connect = connect;
  }

  /** Makes it download each change file once, and in parallel. For commands, which only read. */
  public S3Bucket withCache() {
    cache = Optional.of(new ChangeCache(this::download));
    return this;
  }

  /**
   * Runs a call, and turns every failure into an {@link IOException}.
   *
   * @param name of the object, for messages; or empty
   */
  private <T> T call(String name, Call<T> call) throws IOException {
    try {
      return call.on(enter());
    } catch (NoSuchKeyException e) {
      throw new NoSuchFileException(this + name, null, "the object does not exist");
    } catch (EngineException e) {
      throw e; // of the store that is being uploaded
    } catch (RuntimeException e) {
      stale = true;
      String message = this + name + ": " + reason(e);
      throw isFull(e) ? new FullException(message) : new IOException(message, e);
    } finally {
      leave();
    }
  }

  private synchronized S3Client enter() {
    depth++;
    if (connected.isEmpty()) {
      connected = Optional.of(connect.get());
    }
    return connected.get();
  }

  private synchronized void leave() {
    if (--depth == 0 && stale) {
      disconnect();
    }
  }

  private static boolean isFull(RuntimeException e) {
    return e instanceof AwsServiceException error
        && (error.statusCode() == INSUFFICIENT_STORAGE || FULL.matcher(code(error)).find());
  }

  private static String code(AwsServiceException error) {
    var details = error.awsErrorDetails();
    return details == null || details.errorCode() == null ? "" : details.errorCode();
  }

  private static String reason(RuntimeException e) {
    if (e instanceof AwsServiceException error && !code(error).isEmpty()) {
      return code(error) + ": " + e.getMessage();
    }
    return e.getMessage() == null ? e.toString() : e.getMessage();
  }

  private String key(String name) {
    return bucket.prefix() + name;
  }

  @Override
  public Identities identities() {
    return identities;
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public List<Stored> list(String prefix) throws IOException {
    var objects =
        list(
            prefix,
            page ->
                page.contents().stream()
                    .map(
                        object ->
                            new Stored(
                                object.key().substring(bucket.prefix().length()),
                                object.size(),
                                object.lastModified())));
    cache.ifPresent(changes -> objects.forEach(changes::listed));
    return objects;
  }

  private <T> List<T> list(String prefix, Function<ListObjectsV2Response, Stream<T>> entries)
      throws IOException {
    return call(
        "",
        client ->
            client
                .listObjectsV2Paginator(
                    request -> request.bucket(bucket.name()).prefix(key(prefix)).delimiter("/"))
                .stream()
                .map(S3Bucket::requireListing)
                .flatMap(entries)
                .toList());
  }

  /** The SDK parses any XML, and an empty body, as the listing of an empty bucket. */
  private static ListObjectsV2Response requireListing(ListObjectsV2Response page) {
    if (page.isTruncated() == null && page.keyCount() == null && page.name() == null) {
      throw new IllegalStateException(
          "the response is not an S3 listing: check that the endpoint is the S3 API, and not a web"
              + " console or a proxy");
    }
    return page;
  }

  @Override
  public List<String> folders(String prefix) throws IOException {
    return list(
        prefix,
        page ->
            page.commonPrefixes().stream()
                .map(CommonPrefix::prefix)
                .map(key -> key.substring(bucket.prefix().length(), key.length() - 1)));
  }

  /** What was sent is deleted if it fails. */
  @Override
  public void save(String name, EtcdImage image, ReadListener reading) throws IOException {
    abortAbandonedUploads();
    long sum =
        call(
            name,
            client -> {
              try (var upload =
                  new Upload(client, bucket.name(), key(name), image.maxFileBytes())) {
                long written = image.writeFile(upload);
                upload.finish();
                return written;
              }
            });
    long stored;
    try (var in = new ListenedInput(read(name), reading)) {
      stored = EtcdImage.sumOf(in);
    }
    if (stored != sum) {
      delete(name);
      throw new IOException(this + name + ": the object differs from what was uploaded");
    }
  }

  /**
   * Deletes the parts that a killed member has left, which are billed but not listed. Only one
   * member writes at a time, so no other upload of a backup is in progress.
   */
  private void abortAbandonedUploads() {
    try {
      var uploads = uploads(key(BACKUP_PREFIX));
      // MinIO finds uploads only by their whole key, or without a prefix.
      for (var upload : uploads.isEmpty() ? uploads("") : uploads) {
        if (upload.key().matches(Pattern.quote(key(BACKUP_PREFIX)) + "[^/]+\\.db(\\.age)?")) {
          var unused =
              call(
                  "",
                  client ->
                      client.abortMultipartUpload(
                          request ->
                              request
                                  .bucket(bucket.name())
                                  .key(upload.key())
                                  .uploadId(upload.uploadId())));
          log.info("aborted an unfinished upload place={} key={}", this, upload.key());
        }
      }
    } catch (IOException e) {
      log.warn(
          "failed to clean up unfinished uploads; allow s3:ListBucketMultipartUploads and"
              + " s3:AbortMultipartUpload, or add a lifecycle rule reason={}",
          e.getMessage());
    }
  }

  /** The first page. Any others are found before the next backup. */
  private List<MultipartUpload> uploads(String prefix) throws IOException {
    return call(
        "",
        client ->
            client
                .listMultipartUploads(request -> request.bucket(bucket.name()).prefix(prefix))
                .uploads());
  }

  @Override
  public boolean filesGrow() {
    return false;
  }

  @Override
  public void append(String name, byte[] part) throws IOException {
    var unused =
        call(
            name,
            client ->
                client.putObject(
                    request ->
                        request
                            .bucket(bucket.name())
                            .key(key(name))
                            .contentMD5(Md5Utils.md5AsBase64(part)),
                    RequestBody.fromBytes(part)));
  }

  @Override
  public void readAhead(Stream<String> names) {
    cache.ifPresent(changes -> changes.readAhead(names));
  }

  @Override
  public InputStream read(String name) throws IOException {
    return cache.isPresent() ? cache.get().read(name) : download(name);
  }

  private InputStream download(String name) throws IOException {
    return new Download(
        this + name,
        options ->
            call(
                name,
                client ->
                    client.getObject(
                        request -> options.accept(request.bucket(bucket.name()).key(key(name))))));
  }

  @Override
  public Optional<Path> local(String name) {
    return Optional.empty();
  }

  @Override
  public void delete(String name) throws IOException {
    var unused =
        call(
            name,
            client -> client.deleteObject(request -> request.bucket(bucket.name()).key(key(name))));
  }

  @Override
  public void close() {
    cache.ifPresent(ChangeCache::close);
    disconnect();
  }

  private synchronized void disconnect() {
    connected.ifPresent(S3Client::close);
    connected = Optional.empty();
    stale = false;
  }

  @Override
  public String toString() {
    return "s3://" + bucket.name() + "/" + bucket.prefix();
  }
}
