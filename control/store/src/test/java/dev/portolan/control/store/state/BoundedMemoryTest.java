package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * Tests the memory bounds on the watch history (4 MiB here) and on the results that a session keeps
 * for deduplication (16 MiB).
 */
final class BoundedMemoryTest {
    /**
     * A document whose escaped JSON takes a million bytes, six times the estimate of {@link
     * Document#weight}.
     */
    private static final Document ESCAPED =
            Document.packed(
                    Document.empty()
                            .edit(root -> root.put("data", "\0".repeat(167_000)))
                            .toBytes());

    @Test
    void historyAndResultsAreBoundedByTheirBytes() {
        FederationState state =
                FederationState.empty(RetentionLimits.INITIAL.withHistoryBytes(4 << 20))
                        .apply(new StoreCommand.OpenSession("node"))
                        .next();
        String client = state.sessions().mostRecentName();
        for (int i = 1; i <= 20; i++) {
            state =
                    state.apply(
                                    new CommandRequest(
                                            new RequestId(client, i),
                                            new StoreCommand.Transact(
                                                    List.of(
                                                            Write.create(
                                                                    StateFixtures.workloadKey(
                                                                            "w" + i),
                                                                    ESCAPED)))))
                            .next();
            if (i == 3) {
                state = SnapshotCodec.decode(SnapshotCodec.encode(state));
            }
        }

        assertThat(state.history().events()).hasSize(4);
        ClientSessions.Session session = state.sessions().clients().get(client).orElseThrow();
        assertThat(session.results().size()).isEqualTo(16);
        assertThat(session.evictedSequence()).isEqualTo(4);
        assertThat(state.usage().in(StateFixtures.SHOP).objects()).isEqualTo(20);
    }

    @Test
    void historyCountsReplacedVersions() {
        RetentionLimits limits = RetentionLimits.INITIAL.withHistoryBytes(4 << 20);
        WatchHistory history = WatchHistory.EMPTY;
        for (int i = 1; i <= 20; i++) {
            var large =
                    new StoredObject(
                            StateFixtures.workloadKey("w" + i),
                            new Revision(i),
                            new Revision(i),
                            ESCAPED);
            var revision = new Revision(20L + i);
            var small = new StoredObject(large.key(), revision, revision, Document.empty());
            history =
                    history.append(
                            new WatchEvent(
                                    WatchEvent.Type.MODIFIED, revision, small, Optional.of(large)),
                            limits);
        }
        assertThat(history.events()).hasSize(4);
    }
}
