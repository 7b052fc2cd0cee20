package dev.portolan.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tests the start of a watch, which first sends all existing placements. All but the last carry
 * revision zero, because a client that resumed from an earlier one would miss the rest.
 */
class PlacementReaderTest {
    @Test
    void onlyTheLastInitialDecisionOffersARevisionToResumeFrom() {
        List<Revision> revisions = new ArrayList<>();
        var watcher =
                new PlacementOperations.Watcher() {
                    @Override
                    public void onDecision(Document placement, boolean removed, Revision revision) {
                        revisions.add(revision);
                    }

                    @Override
                    public void onClosed(RuntimeException reason) {
                        throw reason;
                    }
                };
        try (var store = new InMemoryStore()) {
            for (String name : List.of("a", "b")) {
                var key = new ResourceKey(ResourceType.PLACEMENTS, Namespace.of("shop"), name);
                store.write(
                        Write.create(
                                key,
                                Document.parse(
                                        """
                                        {"spec": {"workload": {"apiVersion": "v1", "kind": "Secret", "name": "x"}}}
                                        """)));
            }

            new PlacementReader(store).watch(Namespace.NONE, Optional.empty(), watcher).close();

            assertThat(revisions).containsExactly(Revision.ZERO, store.revision());
        }
    }
}
