package dev.keelson.server.backup.s3;

import dev.keelson.machine.time.Clock;
import dev.keelson.machine.time.SystemClock;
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
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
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
  private static final List<Integer> QUOTA_STATUSES = List.of(400, 403);
  private static final String PROBE = "quota-probe";

  private final BackupLocation.Bucket bucket;
  private final Supplier<S3Client> connect;
  private final Identities identities;
  private final Clock clock;

  /** For one listing, and for one change object, which its readers hold as a whole. */
  private final long maxHeapBytes;

  /** The last full backup whose upload has failed, and may still arrive. */
  private String unsettled = "";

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
    this(bucket, connect, identities, new SystemClock(), Runtime.getRuntime().maxMemory() / 3);
  }

  S3Bucket(
      BackupLocation.Bucket bucket,
      Supplier<S3Client> connect,
      Identities identities,
      Clock clock,
      long maxHeapBytes) {
    this.clock = clock;
    this.maxHeapBytes = maxHeapBytes;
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
    } catch (RuntimeException | StackOverflowError e) { // the SDK parses XML recursively
      stale = true;
      String message = this + name + ": " + reason(e);
      throw isFull(e) ? new FullException(message) : new IOException(message, e);
    } finally {
      leave();
    }
  }

  /**
   * Runs an upload. If the server refuses it before its body, the error code is lost. An empty
   * object then either gets that code, or shows that the size was the reason.
   */
  private <T> T upload(String name, Call<T> upload) throws IOException {
    return call(
        name,
        client -> {
          try {
            return upload.on(client);
          } catch (AwsServiceException e) {
            if (!code(e).isEmpty() || !QUOTA_STATUSES.contains(e.statusCode())) {
              throw e;
            }
            var unused = put(client, PROBE, new byte[0]);
            delete(PROBE);
            throw new FullException(
                "%s%s: the bucket has reached its quota: it refuses the upload with status %d, but"
                        .formatted(this, name, e.statusCode())
                    + " accepts an empty object");
          }
        });
  }

  private PutObjectResponse put(S3Client client, String name, byte[] content) {
    return client.putObject(
        request ->
            request.bucket(bucket.name()).key(key(name)).contentMD5(Md5Utils.md5AsBase64(content)),
        RequestBody.fromBytes(content));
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

  private static boolean isFull(Throwable e) {
    return e instanceof AwsServiceException error
        && (error.statusCode() == INSUFFICIENT_STORAGE || FULL.matcher(code(error)).find());
  }

  private static String code(AwsServiceException error) {
    var details = error.awsErrorDetails();
    return details == null || details.errorCode() == null ? "" : details.errorCode();
  }

  private static String reason(Throwable e) {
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
    var objects = listing(prefix).objects;
    cache.ifPresent(changes -> objects.forEach(changes::listed));
    return objects;
  }

  @Override
  public List<String> folders(String prefix) throws IOException {
    return listing(prefix).folders;
  }

  private Listing listing(String prefix) throws IOException {
    return call("", client -> Listing.of(client, bucket, prefix, maxHeapBytes));
  }

  /** What was sent is deleted if it fails. */
  @Override
  public void save(String name, EtcdImage image, ReadListener reading) throws IOException {
    if (name.equals(unsettled)) {
      throw new IOException(this + name + ": an earlier upload with this name may still arrive");
    }
    abortAbandonedUploads();
    unsettled = name;
    long sum =
        upload(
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
    try (var in = new ListenedInput(download(name, image.maxFileBytes()), reading)) {
      stored = EtcdImage.sumOf(in);
    }
    if (stored != sum) {
      delete(name);
      throw new IOException(this + name + ": the object differs from what was uploaded");
    }
    unsettled = "";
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
        if (String.valueOf(upload.key())
            .matches(Pattern.quote(key(BACKUP_PREFIX)) + "[^/]+\\.db(\\.age)?")) {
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
    var unused = upload(name, client -> put(client, name, part));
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
    return download(name, name.contains(BACKUP_PREFIX) ? Long.MAX_VALUE : maxHeapBytes);
  }

  /** Only for a response that does not state its length. */
  private long listedBytes(String name) throws IOException {
    return listing(name).objects.stream()
        .filter(object -> object.name().equals(name))
        .findAny()
        .orElseThrow(() -> new IOException(this + name + ": the object is not listed"))
        .bytes();
  }

  private InputStream download(String name, long maxBytes) throws IOException {
    return new Download(
        this + name,
        clock,
        stated -> {
          long bytes = stated == null || stated < 0 ? listedBytes(name) : stated;
          if (bytes > maxBytes) {
            throw new IOException(
                "%s%s: the object has %d bytes, but the limit is %d"
                    .formatted(this, name, bytes, maxBytes));
          }
          return bytes;
        },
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
