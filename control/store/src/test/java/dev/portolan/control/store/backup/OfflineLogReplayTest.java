package dev.portolan.control.store.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests the inference of a commit index from a stopped node's log. Clients see only committed
 * revisions, so a successful write that expects a revision proves that the entry which produced it
 * was committed. The replay starts from an empty snapshot at index 10, and the changes get the
 * revisions 1, 2 and so on.
 */
class OfflineLogReplayTest {
    private static final Document CONTENT = Document.parse("{}");

    private final OfflineLogReplay replay =
            new OfflineLogReplay(
                    FederationState.empty().apply(new StoreCommand.OpenSession("node-1")).next(),
                    new LogIndex(10));

    @Test
    void conditionalWriteProvesOnlyItsPreconditionCommitted() {
        apply(11, Write.create(key("a"), CONTENT));
        apply(12, Write.create(key("b"), CONTENT));
        apply(14, Write.create(key("c"), CONTENT));
        assertThat(replay.committedIndex()).isEqualTo(new LogIndex(10));

        apply(15, Write.delete(key("b"), new Revision(2)));
        assertThat(replay.committedIndex()).isEqualTo(new LogIndex(12));
        apply(16, Write.delete(key("a"), new Revision(1)));
        assertThat(replay.committedIndex())
                .as("the committed index never decreases")
                .isEqualTo(new LogIndex(12));
        assertThat(replay.index()).isEqualTo(new LogIndex(16));
        assertThat(replay.state().size()).isEqualTo(1);
    }

    @Test
    void failedPreconditionDoesNotAdvanceCommittedIndex() {
        apply(11, Write.create(key("a"), CONTENT));
        apply(12, Write.create(key("b"), CONTENT));
        apply(13, Write.delete(key("a"), new Revision(2)));

        assertThat(replay.state().size()).isEqualTo(2);
        assertThat(replay.committedIndex()).isEqualTo(new LogIndex(10));
    }

    @Test
    void skipsEntriesIncludedInSnapshot() {
        apply(9, Write.create(key("a"), CONTENT));
        apply(10, Write.create(key("b"), CONTENT));

        assertThat(replay.state().size()).isZero();
        assertThat(replay.index()).isEqualTo(new LogIndex(10));
    }

    private void apply(long index, Write write) {
        CommandRequest request =
                new CommandRequest(
                        new RequestId("node-1#1", index),
                        new StoreCommand.Transact(List.of(write)));
        replay.apply(new LogIndex(index), new Term(1), CommandCodec.encode(request));
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
