package dev.portolan.api.kube.watch;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.query.ListSelector;
import dev.portolan.api.query.ResourceVersionOptions;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.util.Optional;

/**
 * The parsed query parameters of a watch.
 *
 * @param startAfter the revision to resume after; empty to send the current objects first
 * @param linearizable true if the initial list must be linearizable instead of local
 * @param bookmarks true if the client accepts BOOKMARK events
 * @param markInitialEnd true to send a bookmark after the initial events
 * @param timeout the time after which the server ends the watch
 */
record WatchOptions(
        ListSelector selector,
        Optional<Revision> startAfter,
        boolean linearizable,
        boolean bookmarks,
        boolean markInitialEnd,
        Duration timeout) {
    /** Long enough to make reconnects rare, and short enough to rebalance clients across nodes. */
    private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration MAX_TIMEOUT = Duration.ofHours(1);

    /**
     * Parses the parameters of a request.
     *
     * @throws ApiException 400 or 422 if they are invalid
     */
    static WatchOptions of(ApiRequest request, ServedKind kind) {
        Optional<Revision> revision =
                request.parameter("resourceVersion").map(ResourceVersionOptions::parse);
        boolean sendInitialEvents = request.flag("sendInitialEvents");
        if (sendInitialEvents
                && !request.parameter("resourceVersionMatch").orElse("").equals("NotOlderThan")) {
            throw new ApiException(
                    422, "Invalid", "sendInitialEvents needs resourceVersionMatch=NotOlderThan");
        }
        Optional<Revision> startAfter =
                sendInitialEvents
                        ? Optional.empty()
                        : revision.filter(requested -> requested.isAfter(Revision.ZERO));
        boolean bookmarks = request.flag("allowWatchBookmarks");
        return new WatchOptions(
                ListSelector.of(request, kind),
                startAfter,
                !revision.equals(Optional.of(Revision.ZERO)),
                bookmarks,
                sendInitialEvents && bookmarks,
                request.parameter("timeoutSeconds")
                        .map(WatchOptions::parseTimeout)
                        .orElse(DEFAULT_TIMEOUT));
    }

    private static Duration parseTimeout(String text) {
        try {
            Duration timeout = Duration.ofSeconds(Long.parseLong(text));
            if (timeout.isNegative() || timeout.isZero()) {
                return DEFAULT_TIMEOUT;
            }
            return timeout.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : timeout;
        } catch (NumberFormatException e) {
            throw ApiErrors.badRequest(
                    "timeoutSeconds must be a whole number, not \"" + text + "\"");
        }
    }
}
