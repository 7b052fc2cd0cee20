package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTestbed.KEYS;
import static dev.portolan.control.engines.etcd.EtcdTestbed.encryption;
import static dev.portolan.control.engines.etcd.EtcdTestbed.eventually;
import static dev.portolan.control.engines.etcd.EtcdTestbed.names;
import static dev.portolan.control.engines.etcd.EtcdTestbed.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.encryption.SecretKeyset;
import dev.portolan.model.control.Term;

import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Tests when a node keeps its leases in a real etcd, and what waits for a node that has not. */
@Tag("slow")
class EtcdLeasesIT {
    /** Longer than a lease of 2 s and etcd's delay in revoking it, and than a loop's interval. */
    private static final Duration OBSERVATION = Duration.ofSeconds(3);

    @TempDir private Path directory;

    @Test
    void keepsItsLeaseAndItsTermWhenItsEndpointGoesSilent() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            List<CuttableLink> links = List.of(bed.link(), bed.link());
            var location =
                    new EtcdOptions(
                            links.stream()
                                    .map(link -> link.options().endpoints().getFirst())
                                    .toList(),
                            KEYS.prefix(),
                            Optional.empty());
            ControlNode node = bed.start(bed.options("a", location));
            Term term = EtcdTestbed.awaitLeadership(node);
            Map<String, Long> leases = leases(bed);

            links.stream().filter(CuttableLink::isUsed).findFirst().orElseThrow().silence();

            holds(OBSERVATION, () -> assertThat(leases(bed)).isEqualTo(leases));
            eventually(() -> write(node, "after", "1"));
            assertThat(node.leadership().leaderTerm()).contains(term);
        }
    }

    @Test
    @Tag("long")
    void nodesKeepTheirLeasesWhileEtcdsLeaderIsPaused() throws Exception {
        try (var bed = new EtcdTestbed(directory, 3)) {
            List<ControlNode> nodes = List.of(bed.start("a"), bed.start("b"), bed.start("c"));
            EtcdTestbed.awaitLeadership(nodes.getFirst());
            Map<String, Long> leases = leases(bed);
            int member = bed.etcd.awaitLeader();
            String pid = Long.toString(bed.etcd.process(member).orElseThrow().pid());

            assertThat(new ProcessBuilder("kill", "-STOP", pid).start().waitFor()).isZero();
            Thread.sleep(OBSERVATION.multipliedBy(3));
            nodes.forEach(node -> eventually(() -> write(node, "meanwhile", "1")));
            // If it resumed, an etcd 3.4.23 would revoke leases that it has not seen renewed.
            bed.etcd.kill(member);

            assertThat(leases(bed)).isEqualTo(leases);
        }
    }

    @Test
    @Tag("long")
    void keyRotationWaitsForALapsedNodeEvenUnderALeaderThatNeverSawIt() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            SecretKeyset keyset = SecretKeyset.generate();
            SecretKeyset rotated = keyset.withNewKey();
            Path outdated = Files.writeString(directory.resolve("outdated"), keyset.toJson());
            Path current = Files.writeString(directory.resolve("current"), rotated.toJson());
            CuttableLink link = bed.link();
            ControlNode lapsed =
                    bed.start(
                            bed.options("old", link.options())
                                    .withKeyFile(KeyFile.plaintext(outdated)));
            write(lapsed, "first", "1");
            eventually(() -> assertThat(encryption(lapsed).active()).contains(keyset.primary()));
            lapse(bed, link);

            ControlNode leader =
                    bed.start(
                            bed.options("new", bed.etcd.options())
                                    .withKeyFile(KeyFile.plaintext(current)));
            EtcdTestbed.awaitLeadership(leader);

            holds(
                    OBSERVATION,
                    () -> assertThat(encryption(leader).active()).contains(keyset.primary()));
            assertThat(names(leader)).containsExactly("new");
            expireRemainingLease(bed, "old");
            eventually(() -> assertThat(encryption(leader).active()).contains(rotated.primary()));
        }
    }

    @Test
    void aLapsedNodeIsKnownUntilItsLongLeaseEnds() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            // Upgrades and key rotations wait for every known node.
            bed.inspect(etcd -> {
                EtcdIdentity.readOrCreate(etcd, KEYS, "test", Instant.EPOCH);
                return etcd.commit(
                        new EtcdTransaction()
                                .put(
                                        KEYS.known() + "old",
                                        "old=127.0.0.1:1",
                                        etcd.grantLease(Duration.ofMinutes(5))));
            });
            ControlNode node = bed.start("new");
            eventually(() -> assertThat(node.state().reportedLevel("new")).isPresent());

            holds(
                    Duration.ofMillis(500),
                    () ->
                            assertThat(node.cluster().knownNodeNames())
                                    .containsExactlyInAnyOrder("new", "old"));
            assertThat(names(node)).containsExactly("new");
            expireRemainingLease(bed, "old");

            eventually(() -> assertThat(node.cluster().knownNodeNames()).containsExactly("new"));
            node.close();
            assertThat(leases(bed)).doesNotContainKey(KEYS.known() + "new");
        }
    }

    private static void lapse(EtcdTestbed bed, CuttableLink link) throws Exception {
        link.cut();
        eventually(() -> assertThat(leases(bed)).doesNotContainKey(KEYS.leader()));
    }

    /** Checks that a lapsed node's key would expire within minutes, and brings that forward. */
    private static void expireRemainingLease(EtcdTestbed bed, String node) throws Exception {
        String lease = Long.toHexString(leases(bed).get(KEYS.known() + node));
        assertThat(bed.etcdctl("lease", "timetolive", lease)).contains("TTL(300s)");
        bed.etcdctl("lease", "revoke", lease);
    }

    private static Map<String, Long> leases(EtcdTestbed bed) {
        return bed.inspect(etcd -> etcd.listSmall(KEYS.leased())).stream()
                .collect(Collectors.toMap(EtcdValue::key, EtcdValue::lease));
    }

    private static void holds(Duration duration, ThrowingRunnable assertion) {
        Awaitility.await().during(duration).atMost(EtcdTestbed.TIMEOUT).untilAsserted(assertion);
    }
}
