package dev.portolan.members.view;

import dev.portolan.members.connect.StreamedResponse;
import dev.portolan.model.view.MemberStream;
import dev.portolan.model.view.PodStreams;

import java.util.StringJoiner;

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
        String path = MemberObjectReader.path(request.pod()) + "/" + request.subresource() + query;
        StreamedResponse response = link.client().openStream(path, request.upgradeHeaders());
        // A connection that was not upgraded still speaks HTTP, so no client may write to it
        // (CVE-2018-1002105).
        if (response.status() == (request.upgradeHeaders().isEmpty() ? 200 : 101)) {
            return response;
        }
        try (var failure = new JsonResponse(request.member(), response)) {
            throw link.refusal(failure);
        }
    }
}
