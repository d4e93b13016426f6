package dev.keelson.server.backup.s3;

import dev.keelson.server.backup.BackupPlace.Stored;
import dev.keelson.server.config.BackupLocation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * All objects and folders with a prefix. The SDK's paginator takes a truncated page without a token
 * for the last one, and follows tokens forever.
 */
final class Listing {
  private static final int PAGE = 1_000;

  /** S3 sends pages without keys while it skips delete markers. */
  private static final int SPARE_PAGES = 1_000;

  private static final int LEAST_KEYS_PER_PAGE = 10;
  private static final int BYTES_PER_KEY = 128;

  final List<Stored> objects = new ArrayList<>();
  final List<String> folders = new ArrayList<>();

  private final BackupLocation.Bucket bucket;
  private final String prefix;
  private final TreeSet<String> keys = new TreeSet<>();
  private long bytesLeft;
  private int pages;

  private Listing(BackupLocation.Bucket bucket, String prefix, long maxBytes) {
    this.bucket = bucket;
    this.prefix = bucket.prefix() + prefix;
    this.bytesLeft = maxBytes;
  }

  /**
   * Reads all pages.
   *
   * @param maxBytes of heap
   * @throws IllegalStateException if the listing may be incomplete, or does not end
   */
  static Listing of(S3Client client, BackupLocation.Bucket bucket, String prefix, long maxBytes) {
    var listing = new Listing(bucket, prefix, maxBytes);
    if (!listing.readByTokens(client)) {
      listing = new Listing(bucket, prefix, maxBytes);
      listing.readByMarkers(client);
    }
    return listing;
  }

  /** Returns false if the server has only version 1 of ListObjects. */
  private boolean readByTokens(S3Client client) {
    String token = null;
    while (true) {
      String from = token;
      var page =
          client.listObjectsV2(
              request ->
                  request
                      .bucket(bucket.name())
                      .prefix(prefix)
                      .delimiter("/")
                      .maxKeys(PAGE)
                      .continuationToken(from));
      // The SDK parses any XML, and an empty body, as the listing of an empty bucket.
      require(
          page.isTruncated() != null || page.keyCount() != null || page.name() != null,
          "the response is not an S3 listing: check that the endpoint is the S3 API, and not a web"
              + " console or a proxy");
      int count = add(page.contents(), page.commonPrefixes());
      token = page.nextContinuationToken();
      if (token == null || token.isEmpty()) {
        return !Objects.requireNonNullElse(page.isTruncated(), count >= PAGE);
      }
      require(!token.equals(from), "the listing repeats its continuation token");
    }
  }

  /** A page continues after a key, so this is complete only if the keys are in order. */
  private void readByMarkers(S3Client client) {
    String marker = null;
    while (true) {
      String from = marker;
      var page =
          client.listObjects(
              request ->
                  request
                      .bucket(bucket.name())
                      .prefix(prefix)
                      .delimiter("/")
                      .maxKeys(PAGE)
                      .marker(from));
      require(page.isTruncated() != null, "the listing does not say whether it is complete");
      String last = from == null ? "" : from;
      var unused = add(page.contents(), page.commonPrefixes());
      for (var object : page.contents()) {
        require(object.key().compareTo(last) > 0, "the listing is not in the order of its keys");
        last = object.key();
      }
      if (!page.isTruncated()) {
        return;
      }
      require(!keys.isEmpty() && !keys.last().equals(from), "the listing does not advance");
      marker = keys.last();
    }
  }

  private int add(List<S3Object> contents, List<CommonPrefix> prefixes) {
    for (var object : contents) {
      String name = nameOf(object.key());
      require(object.size() != null && object.size() >= 0, "the listing lacks the size of " + name);
      var written = Objects.requireNonNullElse(object.lastModified(), Instant.EPOCH);
      objects.add(new Stored(name, object.size(), written));
    }
    prefixes.forEach(folder -> folders.add(nameOf(folder.prefix()).replaceFirst("/$", "")));
    require(++pages <= SPARE_PAGES + keys.size() / LEAST_KEYS_PER_PAGE, "the listing does not end");
    return contents.size() + prefixes.size();
  }

  private String nameOf(@Nullable String key) {
    if (key == null || !key.startsWith(prefix)) {
      throw new IllegalStateException("the listing has a key outside its prefix: " + key);
    }
    require(keys.add(key), "the listing repeats the key " + key);
    bytesLeft -= BYTES_PER_KEY + 2L * key.length();
    require(bytesLeft >= 0, "the listing is too large for the heap of this process");
    return key.substring(bucket.prefix().length());
  }

  private static void require(boolean condition, String fault) {
    if (!condition) {
      throw new IllegalStateException(fault);
    }
  }
}
