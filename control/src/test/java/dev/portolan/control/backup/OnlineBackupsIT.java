package dev.portolan.control.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.ControlNode;
import dev.portolan.control.LocalCluster;
import dev.portolan.control.peer.TestAuthority;
import dev.portolan.control.state.FederationState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tests backups of running nodes under concurrent writes.
 */
@Timeout(120)
class OnlineBackupsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final TestAuthority AUTHORITY = new TestAuthority("CN=backups");

    @TempDir private Path folder;
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicBoolean enough = new AtomicBoolean();

    @Test
    void isOnePointOfTheLogWhileWritesGoOn() throws Exception {
        try (LocalCluster cluster = start(1)) {
            ControlNode node = cluster.nodes().getFirst();
            for (String name : List.of("first", "second", "left", "right")) {
                node.store().write(List.of(Write.create(key(name), number(0))));
            }
            Thread writer = Thread.ofVirtual().start(() -> write(node));
            for (int i = 0; i < 10; i++) {
                int before = acknowledged.get();
                Awaitility.await().atMost(PATIENCE).until(() -> acknowledged.get() > before + 5);
                int known = acknowledged.get();
                FederationState copy = backup(node, "backup-" + i);

                int first = numberOf(copy, "first");
                assertThat(first).as("value acknowledged before the backup started").isGreaterThanOrEqualTo(known);
                assertThat(numberOf(copy, "second")).isBetween(first - 1, first);
                assertThat(numberOf(copy, "left")).isEqualTo(numberOf(copy, "right"));
            }
            enough.set(true);
            assertThat(writer.join(PATIENCE)).isTrue();
        }
    }

    @Test
    void everyNodeGivesWhatAnyOtherHasAcknowledged() {
        try (LocalCluster cluster = start(3)) {
            for (int i = 0; i < 30; i++) {
                ControlNode written = cluster.nodes().get(i % 3);
                written.store().write(List.of(Write.create(key("c" + i), number(i))));
                FederationState copy = backup(cluster.nodes().get((i + 1) % 3), "backup-" + i);

                assertThat(numberOf(copy, "c" + i)).isEqualTo(i);
            }
            cluster.stop(cluster.nodes().getFirst().options().nodeId());
            cluster.stop(cluster.nodes().getFirst().options().nodeId());
            ControlNode alone = cluster.nodes().getFirst();
            ByteArrayOutputStream nothing = new ByteArrayOutputStream();

            assertThatThrownBy(() -> alone.backups().write(nothing))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            e ->
                                    assertThat(e.reason())
                                            .isEqualTo(StoreException.Reason.UNAVAILABLE));
            assertThat(nothing.size()).isZero();
        }
    }

    /**
 * Updates "first" and then "second" to test ordering, and "left" and "right" in one transaction to test atomicity.
 */
    private void write(ControlNode node) {
        for (int i = 1; !enough.get(); i++) {
            update(node, i, "first");
            acknowledged.set(i);
            update(node, i, "second");
            update(node, i, "left", "right");
        }
    }

    private static void update(ControlNode node, int number, String... names) {
        node.store()
                .write(
                        List.of(names).stream()
                                .<Write>map(name ->
                                        new Write.Update(
                                                key(name), number(number), Optional.empty()))
                                .toList());
    }

    private FederationState backup(ControlNode node, String name) {
        Path file = folder.resolve(name);
        BackupLabel label = BackupFile.write(file, node.backups()::write);
        Backup read = BackupFile.read(file);

        assertThat(label.complete()).isTrue();
        assertThat(label.unconfirmed()).isZero();
        assertThat(label.cluster()).isEqualTo("local");
        return read.state();
    }

    private LocalCluster start(int size) {
        LocalCluster cluster =
                LocalCluster.start(
                        size,
                        folder.resolve("nodes"),
                        InstantSource.system(),
                        (what, cause) -> {
                            throw new AssertionError(what, cause);
                        },
                        options ->
                                options.withCredentials(
                                        AUTHORITY.of(options.cluster(), options.nodeId().value())));
        cluster.awaitReady(PATIENCE);
        return cluster;
    }

    private static int numberOf(FederationState state, String name) {
        return state.get(key(name)).orElseThrow().content().at("data", "n").asInt();
    }

    private static Document number(int number) {
        return Document.parse("{\"data\": {\"n\": \"" + number + "\"}}");
    }

    private static ResourceKey key(String name) {
        return new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("shop"), name);
    }
}
