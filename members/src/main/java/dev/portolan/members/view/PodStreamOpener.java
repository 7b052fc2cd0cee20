package dev.portolan.members.view;

import com.google.common.base.Splitter;
import com.google.common.net.UrlEscapers;

import dev.portolan.members.connect.StreamedResponse;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.view.MemberStream;
import dev.portolan.model.view.PodStreams;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Opens the streams of members' pods. The bytes of an upgraded connection pass through unparsed.
 */
final class PodStreamOpener implements PodStreams {
    private final MemberLink.Source links;

    PodStreamOpener(MemberLink.Source links) {
        this.links = links;
    }

    @Override
    public MemberStream open(PodStreams.Request request) throws InterruptedException {
        MemberLink link = links.to(request.member());
        var query = new StringJoiner("&", "?", "").setEmptyValue("");
        request.query()
                .forEach((name, values) ->
                        values.forEach(value ->
                                query.add(
                                        MemberObjectReader.encode(name)
                                                + "="
                                                + MemberObjectReader.encode(value))));
        boolean isUpgrade = !request.upgradeHeaders().isEmpty();
        StreamedResponse response =
                request.proxy().isPresent()
                        ? proxy(link, request, request.proxy().get(), query.toString())
                        : link.client()
                                .openStream(
                                        "GET",
                                        MemberObjectReader.path(request.pod())
                                                + "/"
                                                + request.subresource()
                                                + query,
                                        request.upgradeHeaders(),
                                        new byte[0]);
        // A connection that was not upgraded still speaks HTTP, so no client may write to it
        // (CVE-2018-1002105).
        int status = response.status();
        if (isUpgrade
                ? status == 101
                : status == 200 || (request.proxy().isPresent() && status > 200)) {
            return response;
        }
        try (var failure = new JsonResponse(request.member(), response)) {
            throw link.refusal(failure);
        }
    }

    private static StreamedResponse proxy(
            MemberLink link, PodStreams.Request request, PodStreams.ProxyCall call, String query)
            throws InterruptedException {
        ResourceKey pod = request.pod();
        String target =
                (call.scheme().isEmpty() ? "" : call.scheme() + ":")
                        + MemberObjectReader.encode(pod.name())
                        + ":"
                        + call.port();
        String path =
                Splitter.on('/')
                        .splitToStream(call.path())
                        .map(UrlEscapers.urlPathSegmentEscaper()::escape)
                        .collect(Collectors.joining("/"));
        Map<String, List<String>> headers = new HashMap<>(request.upgradeHeaders());
        Map.of("Accept", call.accept(), "Content-Type", call.contentType())
                .forEach((name, value) -> {
                    if (!value.isEmpty()) {
                        headers.put(name, List.of(value));
                    }
                });
        return link.client()
                .openStream(
                        call.method(),
                        "api/v1/namespaces/%s/pods/%s/proxy%s%s"
                                .formatted(pod.namespace().name(), target, path, query),
                        headers,
                        call.body());
    }
}
