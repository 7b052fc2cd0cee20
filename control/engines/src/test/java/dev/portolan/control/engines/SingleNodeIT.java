package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.RecordingWatchListener;
import dev.portolan.control.store.ResourceStoreContract;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Runs the store contract against a single node with its log on disk, and tests restarts. */
class SingleNodeIT extends ResourceStoreContract {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final InstantSource CLOCK =
            InstantSource.fixed(Instant.parse("2026-03-01T12:00:00Z"));

    @TempDir Path directory;

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private LocalControlCluster cluster;

    @BeforeEach
    void start() {
        cluster =
                LocalControlCluster.start(
                        1,
                        directory,
                        CLOCK,
                        (message, cause) -> fatalErrors.add(message + ": " + cause),
                        options ->
                                options.withLimits(
                                        RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT)));
        cluster.awaitReady(TIMEOUT);
    }

    @AfterEach
    void stop() {
        cluster.close();
        assertThat(fatalErrors).isEmpty();
    }

    @Override
    protected ResourceStore store() {
        return node().store();
    }

    @Test
    void keepsStateAcrossRestart() {
        StoredObject retained =
                ((WriteOutcome.Written)
                                store().write(
                                                Write.create(
                                                        configMapKey("kept"), configMapWith("1"))))
                        .singleObject();
        StoredObject deleted =
                ((WriteOutcome.Written)
                                store().write(
                                                Write.create(
                                                        configMapKey("gone"), configMapWith("1"))))
                        .singleObject();
        store().write(Write.delete(deleted.key(), deleted.revision()));
        Revision revision = store().revision();
        Optional<Term> term = awaitLeading();

        restart();

        assertThat(store().revision()).isEqualTo(revision);
        assertThat(store().get(retained.key(), ReadConsistency.LINEARIZABLE)).contains(retained);
        assertThat(store().get(deleted.key(), ReadConsistency.LINEARIZABLE)).isEmpty();
        assertThat(awaitLeading().orElseThrow()).isGreaterThan(term.orElseThrow());
        RecordingWatchListener listener = new RecordingWatchListener();
        store().watch(List.of(), Namespace.NONE, retained.revision(), listener);
        assertThat(listener.await(2)).hasSize(2);
    }

    @Test
    void syncsJournalBeforeEveryAcknowledgement() {
        for (int i = 0; i < 20; i++) {
            long before = node().fsyncCount();
            store().write(Write.create(configMapKey("forced-" + i), configMapWith("1")));

            assertThat(node().fsyncCount()).isGreaterThan(before);
        }
    }

    @Test
    void acknowledgesAllConcurrentWriters() throws Exception {
        ResourceStore store = store();
        List<StoreException> failures = new CopyOnWriteArrayList<>();
        List<Thread> writers = new ArrayList<>();
        for (int w = 0; w < 64; w++) {
            String writer = "many-" + w + "-";
            writers.add(
                    Thread.ofVirtual()
                            .start(() -> {
                                try {
                                    for (int i = 0; i < 300; i++) {
                                        store.write(
                                                Write.create(
                                                        configMapKey(writer + i),
                                                        configMapWith("1")));
                                    }
                                } catch (StoreException e) {
                                    failures.add(e);
                                }
                            }));
        }
        for (Thread writer : writers) {
            assertThat(writer.join(Duration.ofSeconds(60))).isTrue();
        }

        assertThat(failures).isEmpty();
    }

    @Test
    void refusesACommandThatIsTooLarge() {
        assertThatThrownBy(() ->
                        store().write(
                                        Write.create(
                                                configMapKey("large"),
                                                configMapWith("x".repeat(2_000_000)))))
                .isInstanceOfSatisfying(
                        StoreException.class,
                        e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.TOO_LARGE));
    }

    @Test
    void refusesADirectoryThatIsInUse() {
        assertThatThrownBy(() -> ControlNode.start(node().options()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("in use");
    }

    @Test
    void countsRepeatedEvents() {
        StoredObject involvedObject =
                ((WriteOutcome.Written)
                                store().write(
                                                Write.create(
                                                        configMapKey("told"), configMapWith("1"))))
                        .singleObject();
        for (int i = 0; i < 3; i++) {
            node().events()
                    .record(
                            involvedObject,
                            EventSink.Severity.Warning,
                            "Lost",
                            "the cluster is gone");
        }

        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() -> {
                    var events =
                            store().list(
                                            ResourceType.EVENTS,
                                            Namespace.of("shop"),
                                            ReadConsistency.LOCAL)
                                    .items();
                    assertThat(events).hasSize(1);
                    assertThat(events.getFirst().content().at("count").asInt()).isEqualTo(3);
                    assertThat(events.getFirst().content().text("involvedObject", "name"))
                            .isEqualTo("told");
                });
    }

    private ControlNode node() {
        return cluster.nodes().getFirst();
    }

    private Optional<Term> awaitLeading() {
        Awaitility.await()
                .atMost(TIMEOUT)
                .until(() -> node().leadership().leaderTerm().isPresent());
        return node().leadership().leaderTerm();
    }

    private void restart() {
        var id = node().options().nodeId();
        cluster.stop(id);
        cluster.start(id);
        cluster.awaitReady(TIMEOUT);
    }
}
