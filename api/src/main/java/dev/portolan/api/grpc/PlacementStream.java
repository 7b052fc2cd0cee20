package dev.portolan.api.grpc;

import dev.portolan.api.grpc.v1.WatchPlacementsResponse;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;

/**
 * Forwards placement decisions to the response stream of one {@code WatchPlacements} call.
 */
final class PlacementStream implements PlacementQueries.Watcher {
    private final WatchCall<WatchPlacementsResponse> answers;

    PlacementStream(WatchCall<WatchPlacementsResponse> answers) {
        this.answers = answers;
    }

    @Override
    public void onDecision(Document document, boolean removed, Revision revision) {
        answers.write(() ->
                WatchPlacementsResponse.newBuilder()
                        .setChange(
                                removed
                                        ? WatchPlacementsResponse.Change.CHANGE_REMOVED
                                        : WatchPlacementsResponse.Change.CHANGE_PUT)
                        .setDecision(Messages.decision(Placement.read(document)))
                        .setRevision(revision.value())
                        .build());
    }

    @Override
    public void onEnd(RuntimeException reason) {
        answers.end(reason);
    }
}
