package dev.portolan.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import io.opentelemetry.api.trace.Span;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Optional;

class TraceHandoffTest {
    private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";
    private static final String UNSAMPLED =
            "00-5bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00";
    private static final ResourceKey WEB =
            new ResourceKey(ResourceType.DEPLOYMENTS, new Namespace("shop"), "web");
    private static final Document FIRST = Document.parse("{\"spec\": 1}");
    private static final Document SECOND = Document.parse("{\"spec\": 2}");

    private final InMemoryStore store = new InMemoryStore(4);
    private Instant now = Instant.EPOCH;
    private final TraceHandoff follower = new TraceHandoff(store, store::state, () -> now);
    private final TraceHandoff leader = new TraceHandoff(store, store::state, () -> now);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void passesTheLatestContextWithItsSamplingDecision() {
        StoredObject created =
                ((WriteOutcome.Written) write(TRACE, Write.create(WEB, FIRST))).singleObject();
        assertThat(created.content()).isEqualTo(FIRST);
        assertThat(parent()).contains(TRACE);

        write(UNSAMPLED, Write.update(WEB, SECOND, created.revision()));
        assertThat(parent()).contains(UNSAMPLED);
    }

    @Test
    void storesNothingForAWriteThatFailsOrChangesNothing() {
        write(TRACE, Write.create(WEB, FIRST));
        Revision revision = store.revision();

        assertThat(write(UNSAMPLED, Write.create(WEB, SECOND)))
                .isInstanceOf(WriteOutcome.AlreadyExists.class);
        assertThat(write(UNSAMPLED, Write.update(WEB, FIRST, revision)))
                .isInstanceOf(WriteOutcome.Written.class);

        assertThat(store.revision()).isEqualTo(revision);
        assertThat(parent()).contains(TRACE);
    }

    @Test
    void aDecisionBecomesTheParentWithoutExtendingTheWindow() {
        write(TRACE, Write.create(WEB, FIRST));
        now = now.plus(TraceHandoff.WINDOW).minusSeconds(1);
        assertThat(parent()).contains(TRACE);
        leader.continueFrom(WEB, Span.fromContext(TraceParent.parse(UNSAMPLED)));
        assertThat(parent()).contains(UNSAMPLED);

        now = now.plusSeconds(1);
        assertThat(parent()).isEmpty();
    }

    @Test
    void findsRecentContextsAfterTheHistoryWasCompacted() {
        for (int i = 0; i < 10; i++) {
            write(
                    UNSAMPLED,
                    Write.create(
                            new ResourceKey(WEB.type(), WEB.namespace(), "other-" + i), FIRST));
        }
        write(TRACE, Write.create(WEB, FIRST));

        assertThat(parent()).contains(TRACE);
    }

    private WriteOutcome write(String traceparent, Write write) {
        try (var _ = TraceParent.parse(traceparent).makeCurrent()) {
            return follower.write(write);
        }
    }

    private Optional<String> parent() {
        return leader.parentOf(WEB).map(TraceParent::of);
    }
}
