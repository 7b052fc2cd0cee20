package dev.portolan.replication.controller;

import static dev.portolan.replication.fake.ReplicationTestbed.CLAIM;
import static dev.portolan.replication.fake.ReplicationTestbed.SHOP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.WriteGate;
import dev.portolan.replication.fake.ReplicationTestbed;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests failover, failback and restore with real agents, directories and sockets, by comparing a
 * database's journal byte for byte.
 *
 * <p>Only one member, the primary, may write the volume, and each grant of that role increments the
 * epoch. A failover may lose the writes since the last snapshot, which the old primary saves in a
 * divergence directory. A failback to the preferred member must lose none.
 */
@Timeout(90)
class VolumeRecoveryIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @TempDir Path root;

    @Test
    void failsOverToReplicaAndFailsBackWithoutLosingWrites() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod fra = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            awaitPrimary(federation, "fra", 1);
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));

            federation.isolate("fra");
            awaitPrimary(federation, "lon", 2);
            await().atMost(TIMEOUT).until(() -> fra.lastDenial().isPresent());
            byte[] original = fra.content();
            byte[] replicated = Files.readAllBytes(WriterPod.journalOf(federation, "lon"));
            assertThat(replicated).isNotEmpty();
            assertThat(original).startsWith(replicated);
            assertThat(federation.events())
                    .anyMatch(event -> event.startsWith("FailoverStarted: failover: fra"));

            fra.pause();
            try (WriterPod lon = new WriterPod(federation, "lon")) {
                await().atMost(TIMEOUT).until(() -> lon.content().length > replicated.length + 100);
                await().atMost(TIMEOUT)
                        .untilAsserted(() ->
                                assertThat(federation.status())
                                        .extracting(
                                                status -> status.phase() + ": " + status.reason())
                                        .isEqualTo(
                                                "Degraded: fra is not ready, so it cannot take"
                                                        + " over"));
                federation.heal("fra");
                await().atMost(TIMEOUT)
                        .until(() -> hasGroupDirectory(federation, "fra", "divergence-e1"));
                awaitPrimary(federation, "fra", 3);
                await().atMost(TIMEOUT).until(() -> lon.lastDenial().isPresent());
                byte[] afterFailback = Files.readAllBytes(WriterPod.journalOf(federation, "fra"));
                assertThat(afterFailback).isEqualTo(lon.content());
            }
            fra.resume();
            await().atMost(TIMEOUT).until(() -> fra.epochs().contains(new Epoch(3)));
            assertThat(federation.events())
                    .anyMatch(event -> event.startsWith("FailbackCommitted: failback: fra"));
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));
        }
    }

    @Test
    void aReplicaRetainsAsManyGenerationsAsThePolicySays() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod _ = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            Path store = federation.dataDirectory("lon").resolve("shop_orders_data");
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> {
                        try (Stream<Path> files = Files.list(store)) {
                            return files.filter(file -> file.toString().endsWith(".manifest"))
                                                    .count()
                                            == 3
                                    && !Files.exists(store.resolve("e1-g1.manifest"));
                        }
                    });
        }
    }

    @Test
    void anAutomaticFailoverWaitsOnlyForApplicationsOfItsOwnNamespace() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod _ = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            federation.addStuckApplication("shop", "accounts", "fra", 5);
            federation.addStuckApplication("other", "greedy", "fra", 9);
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));

            federation.isolate("fra");

            await().atMost(TIMEOUT)
                    .until(() ->
                            federation
                                    .status()
                                    .reason()
                                    .endsWith("for accounts to fail over first"));
            federation.removeApplication(SHOP, "accounts");
            awaitPrimary(federation, "lon", 2);
        }
    }

    @Test
    void failoverCompletesAcrossLeaderChanges() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon", "ams");
                WriterPod fra = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));
            federation.isolate("fra");
            for (long term = 2; term < 8; term++) {
                Thread.sleep(300);
                federation.startLeader(term);
            }
            await().atMost(TIMEOUT).until(() -> federation.status().epoch().equals(new Epoch(2)));
            assertThat(federation.status().primary())
                    .isNotEqualTo(Optional.of(new ClusterName("fra")));
            assertThat(fra.lastDenial()).isPresent();
        }
    }

    @Test
    void restoredControlClusterQueriesMembersForTheLastPrimary() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod fra = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            awaitPrimary(federation, "fra", 1);
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));
            var backup = federation.backup();
            federation.isolate("fra");
            awaitPrimary(federation, "lon", 2);
            await().atMost(TIMEOUT).until(() -> fra.lastDenial().isPresent());
            fra.pause();

            try (WriterPod lon = new WriterPod(federation, "lon")) {
                await().atMost(TIMEOUT).until(() -> lon.epochs().contains(new Epoch(2)));
                federation.restore(backup, 100);
                await().atMost(TIMEOUT)
                        .until(() -> federation.status().reason().contains("waiting for fra"));
                await().atMost(TIMEOUT).until(() -> lon.lastDenial().isPresent());
                fra.resume();
                federation.heal("fra");

                awaitPrimary(federation, "fra", 3);
                await().atMost(TIMEOUT).until(() -> fra.epochs().contains(new Epoch(3)));
                assertThat(federation.events())
                        .anyMatch(event ->
                                event.startsWith(
                                        "WriterFoundAgain: restore: the members report lon"));
                assertThat(fra.content()).startsWith(lon.content());
            }
        }
    }

    @Test
    void isolatedAgentDeniesWritesAfterRestart() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod fra = new WriterPod(federation, "fra")) {
            federation.protect("fra", "fra");
            await().atMost(TIMEOUT).until(() -> federation.status().phase().equals("Protected"));
            fra.pause();
            federation.isolate("fra");
            federation.agent("fra").close();
            federation.startAgent("fra");
            WriteGate.Permit permit =
                    federation.agent("fra").gate().tryWrite(SHOP, CLAIM, epoch -> {});
            assertThat(permit).isInstanceOf(WriteGate.Denied.class);
        }
    }

    @Test
    void primaryKeepsWritingWithoutTheControlClusterAndItsApiServer() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod fra = new WriterPod(federation, "fra")) {
            protectWithWitness(federation);
            federation.stopLeader();
            federation.member("fra").setReachable(false);
            assertWritesForTwoLeases(fra);

            fra.pause();
            federation.agent("fra").close();
            federation.startAgent("fra");
            await("a renewal under the ledger's terms")
                    .atMost(TIMEOUT)
                    .until(() ->
                            federation.agent("fra").gate().tryWrite(SHOP, CLAIM, epoch -> {})
                                    instanceof WriteGate.Permitted);

            fra.resume();
            federation.member("lon").setReachable(false);
            await("no majority").atMost(TIMEOUT).until(() -> fra.lastDenial().isPresent());
        }
    }

    @Test
    void primaryKeepsWritingWhileItsOnlyWitnessHangs() throws Exception {
        try (ReplicationTestbed federation = new ReplicationTestbed(root, "fra", "lon");
                WriterPod fra = new WriterPod(federation, "fra")) {
            protectWithWitness(federation);
            federation.agent("lon").close();
            federation.member("lon").hang();
            assertWritesForTwoLeases(fra);
        }
    }

    private static void protectWithWitness(ReplicationTestbed federation) {
        federation.protect("fra", "fra");
        await().atMost(TIMEOUT)
                .until(() ->
                        federation.status().phase().equals("Protected")
                                && federation.member("fra").listGroups().stream()
                                        .anyMatch(group ->
                                                group.spec()
                                                        .lease()
                                                        .filter(terms ->
                                                                !terms.witnesses().isEmpty()
                                                                        && terms.version()
                                                                                == group.status()
                                                                                        .lease()
                                                                                        .version())
                                                        .isPresent()));
    }

    private static void assertWritesForTwoLeases(WriterPod pod) {
        await().pollInterval(Duration.ofMillis(20))
                .during(Duration.ofSeconds(4))
                .atMost(TIMEOUT)
                .failFast(() -> assertThat(pod.lastDenial()).isEmpty())
                .until(() -> !pod.epochs().isEmpty());
    }

    private static void awaitPrimary(ReplicationTestbed federation, String member, long epoch) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> {
                    assertThat(federation.status().epoch())
                            .as("%s %s", federation.status(), federation.events())
                            .isEqualTo(new Epoch(epoch));
                    assertThat(federation.status().primary()).contains(new ClusterName(member));
                });
    }

    private static boolean hasGroupDirectory(
            ReplicationTestbed federation, String member, String directory) {
        try (Stream<Path> groups = Files.list(federation.dataDirectory(member))) {
            List<Path> found = groups.map(group -> group.resolve(directory)).toList();
            return found.stream().anyMatch(Files::isDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
