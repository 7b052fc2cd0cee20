package dev.portolan.control.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.CommandCodec;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Request;
import dev.portolan.control.state.RequestId;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;

class ReplayTest {
    private static final Document CONTENT = Document.parse("{}");

    private final Replay replay = new Replay(FederationState.empty(), new LogIndex(10));

    @Test
    void aWriteConfirmsWhatItWasBasedOnAndNotItself() {
        apply(11, Write.create(key("a"), CONTENT));
        apply(12, Write.create(key("b"), CONTENT));
        apply(14, Write.create(key("c"), CONTENT));
        assertThat(replay.confirmed()).isEqualTo(new LogIndex(10));

        apply(15, Write.delete(key("b"), new Revision(2)));
        assertThat(replay.confirmed()).isEqualTo(new LogIndex(12));
        apply(16, Write.delete(key("a"), new Revision(1)));
        assertThat(replay.confirmed()).as("the committed index never decreases").isEqualTo(new LogIndex(12));
        assertThat(replay.index()).isEqualTo(new LogIndex(16));
        assertThat(replay.state().size()).isEqualTo(1);
    }

    @Test
    void aRevisionThatSomebodyGuessedConfirmsNothing() {
        apply(11, Write.create(key("a"), CONTENT));
        apply(12, Write.create(key("b"), CONTENT));
        apply(13, Write.delete(key("a"), new Revision(2)));

        assertThat(replay.state().size()).isEqualTo(2);
        assertThat(replay.confirmed()).isEqualTo(new LogIndex(10));
    }

    @Test
    void leavesOutWhatTheSnapshotHas() {
        apply(9, Write.create(key("a"), CONTENT));
        apply(10, Write.create(key("b"), CONTENT));

        assertThat(replay.state().size()).isZero();
        assertThat(replay.index()).isEqualTo(new LogIndex(10));
    }

    private void apply(long index, Write write) {
        Request request =
                new Request(new RequestId("node-1/a", index), new Command.Transact(List.of(write)));
        replay.apply(new LogIndex(index), new Term(1), CommandCodec.encode(request));
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
