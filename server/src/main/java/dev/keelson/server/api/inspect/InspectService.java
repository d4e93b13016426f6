package dev.keelson.server.api.inspect;

import com.google.protobuf.ByteString;
import dev.keelson.api.inspect.ChangesRequest;
import dev.keelson.api.inspect.ChildrenRequest;
import dev.keelson.api.inspect.InspectGrpc;
import dev.keelson.api.inspect.RevisionRequest;
import dev.keelson.api.inspect.SearchRequest;
import dev.keelson.api.inspect.ValueRequest;
import dev.keelson.api.inspect.VersionsRequest;
import dev.keelson.server.api.call.ApiMethod;
import dev.keelson.server.support.values.ValueDecoder;
import java.util.List;

/** The methods of keelson.inspect.Inspect that read keys and their history. */
public final class InspectService {
  private final InspectCalls calls;
  private final ValueDecoder decoder;

  /** Values below the prefixes are masked, in addition to Kubernetes Secrets. */
  public InspectService(InspectCalls calls, List<String> maskedPrefixes) {
    this.calls = calls;
    this.decoder = new ValueDecoder(maskedPrefixes.stream().map(ByteString::copyFromUtf8).toList());
  }

  public List<ApiMethod<?, ?>> methods() {
    return List.of(
        calls.reading(
            InspectGrpc.getChildrenMethod(), ChildrenRequest::getLinearizable, ChildList::read),
        calls.reading(
            InspectGrpc.getVersionsMethod(), VersionsRequest::getLinearizable, VersionList::read),
        calls.reading(
            InspectGrpc.getValueMethod(),
            ValueRequest::getLinearizable,
            new ValueReader(decoder, false)::read),
        calls.reading(
            InspectGrpc.getRevealMethod(),
            ValueRequest::getLinearizable,
            new ValueReader(decoder, true)::read),
        calls.reading(
            InspectGrpc.getSearchMethod(),
            SearchRequest::getLinearizable,
            (request, on) -> new TextSearch(request, on, decoder).read()),
        calls.reading(
            InspectGrpc.getChangesMethod(), ChangesRequest::getLinearizable, ChangeList::read),
        calls.reading(
            InspectGrpc.getRevisionMethod(), RevisionRequest::getLinearizable, Origins::revision));
  }
}
