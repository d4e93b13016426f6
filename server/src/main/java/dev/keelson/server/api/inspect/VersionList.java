package dev.keelson.server.api.inspect;

import dev.keelson.api.inspect.Cursor;
import dev.keelson.api.inspect.VersionsRequest;
import dev.keelson.api.inspect.VersionsResponse;
import dev.keelson.storage.mvcc.Revision;

/** Inspect.Versions. */
final class VersionList {
  private static final int MAX_VERSIONS = 50;

  private VersionList() {}

  static VersionsResponse read(VersionsRequest request, Inspection on) {
    var key = Requests.key(request.getKey(), on);
    int limit = Requests.limit("limit", request.getLimit(), MAX_VERSIONS, MAX_VERSIONS);
    long newest = Requests.notNegative("max_revision", request.getMaxRevision());
    var cursor = Requests.cursor(request.getCursor());
    var first =
        request.getCursor().isEmpty()
            ? new Revision(newest == 0 ? Long.MAX_VALUE : newest, Integer.MAX_VALUE)
            : new Revision(cursor.getRevision(), cursor.getChange());
    var versions = on.view().content().browser().versions(key, first, limit + 1);
    var response =
        VersionsResponse.newBuilder()
            .setHeader(on.header())
            .setCompactRevision(on.compactRevision());
    var origins = new Origins(on);
    versions.stream().limit(limit).map(origins::describe).forEach(response::addVersions);
    if (versions.size() > limit) {
      var next = versions.getLast().revision();
      // The position in a revision would disclose how many other keys it changed.
      boolean isSplit = next.main() == versions.get(limit - 1).revision().main();
      response.setCursor(
          Cursor.newBuilder()
              .setRevision(next.main())
              .setChange(isSplit ? (int) next.sub() : Integer.MAX_VALUE)
              .build()
              .toByteString());
    }
    return response.build();
  }
}
