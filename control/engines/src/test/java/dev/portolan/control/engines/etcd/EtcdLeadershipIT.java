package dev.portolan.control.engines.etcd;

import static dev.portolan.control.engines.etcd.EtcdTestbed.assertFails;
import static dev.portolan.control.engines.etcd.EtcdTestbed.encryption;
import static dev.portolan.control.engines.etcd.EtcdTestbed.eventually;
import static dev.portolan.control.engines.etcd.EtcdTestbed.isLeader;
import static dev.portolan.control.engines.etcd.EtcdTestbed.names;
import static dev.portolan.control.engines.etcd.EtcdTestbed.read;
import static dev.portolan.control.engines.etcd.EtcdTestbed.write;
import static dev.portolan.control.store.ResourceStoreContract.configMapKey;
import static dev.portolan.control.store.ResourceStoreContract.configMapWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.encryption.KeyFile;
import dev.portolan.control.store.encryption.SecretKeyset;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tests leases, leadership and the list of nodes with a real etcd. */
@Tag("slow")
class EtcdLeadershipIT {
    @TempDir private Path directory;

    @Test
    void writesGoOnWithoutALeaderWhoseLatePlansAreThenRefused() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            CuttableLink link = bed.link();
            ControlNode old = bed.start("old", link);
            Term oldTerm = EtcdTestbed.awaitLeadership(old);
            ControlNode next = bed.start("next");

            link.cut();
            write(next, "meanwhile", "1");
            assertThat(EtcdTestbed.awaitLeadership(next)).isGreaterThan(oldTerm);
            eventually(() -> assertThat(isLeader(old)).isFalse());
            assertThat(names(next)).containsExactly("next");
            assertThat(old.cluster().nodes().isFromLeader()).isFalse();
            link.heal();

            assertThat(
                            old.epochs()
                                    .raise(
                                            new GroupName(Namespace.of("shop"), "db", "data"),
                                            Epoch.NONE,
                                            new ClusterName("east"),
                                            Generation.NONE,
                                            new GrantCause.First(),
                                            oldTerm))
                    .isInstanceOfSatisfying(
                            EpochStore.Refused.class,
                            refused -> assertThat(refused.message()).contains("is over"));
            eventually(() -> assertThat(names(old)).containsExactly("next", "old"));
        }
    }

    @Test
    void leaderWhoseLeaseIsRevokedLeadsAgainOnlyInANewTerm() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode node = bed.start("a");
            Term term = EtcdTestbed.awaitLeadership(node);
            long lease =
                    bed.inspect(etcd ->
                            LeasedKeys.read(etcd, EtcdTestbed.KEYS).leader().orElseThrow().lease());

            bed.etcdctl("lease", "revoke", Long.toHexString(lease));

            eventually(() -> assertThat(EtcdTestbed.awaitLeadership(node)).isGreaterThan(term));
        }
    }

    @Test
    void transfersLeadershipAndRefusesMembershipChanges() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode first = bed.start("a");
            Term term = EtcdTestbed.awaitLeadership(first);
            assertThat(first.cluster().transferLeadership(Optional.empty()))
                    .isInstanceOf(ControlCluster.Refused.class);
            ControlNode second = bed.start("b");
            NodeName name = second.options().nodeId();

            assertThat(first.cluster().transferLeadership(Optional.empty()))
                    .isEqualTo(new ControlCluster.Done(name));
            assertThat(EtcdTestbed.awaitLeadership(second)).isGreaterThan(term);
            eventually(() -> assertThat(isLeader(first)).isFalse());
            assertThat(first.cluster().transferLeadership(Optional.of(new NodeName("c"))))
                    .asString()
                    .contains("no node named c");
            assertThat(first.cluster().remove(name, true)).asString().contains("leaves by itself");
            assertThat(first.cluster().add(new NodeAddress(name, "host", 1)))
                    .asString()
                    .contains("joins by itself");
        }
    }

    @Test
    @Tag("long")
    void refusesTheNameOfARunningNode() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            ControlNode node = bed.start("a");
            Term term = EtcdTestbed.awaitLeadership(node);

            assertThatThrownBy(() -> bed.start("a"))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("give each node its own name");
            assertThat(node.state().term()).isGreaterThanOrEqualTo(term);
            assertThat(names(node)).containsExactly("a");
        }
    }

    @Test
    @Tag("long")
    void newKeyBecomesActiveOnceEveryRunningNodeHoldsIt() throws Exception {
        try (var bed = new EtcdTestbed(directory, 1)) {
            Path current = directory.resolve("current.keyset");
            Path outdated = directory.resolve("outdated.keyset");
            SecretKeyset keyset = SecretKeyset.generate();
            String oldKey = keyset.primary();
            Files.writeString(current, keyset.toJson());
            Files.copy(current, outdated);
            ControlNode leader =
                    bed.start(
                            bed.options("a", bed.etcd.options())
                                    .withKeyFile(KeyFile.plaintext(current)));
            write(leader, "first", "1");
            ControlNode behind =
                    bed.start(
                            bed.options("b", bed.etcd.options())
                                    .withKeyFile(KeyFile.plaintext(outdated)));
            eventually(() -> {
                assertThat(encryption(behind).nodes()).containsKey("b");
                assertThat(encryption(leader).active()).contains(oldKey);
            });

            SecretKeyset rotated = keyset.withNewKey();
            String newKey = rotated.primary();
            Files.writeString(current, rotated.toJson());
            eventually(() -> assertThat(encryption(leader).nodes().get("a")).contains(newKey));
            assertThat(encryption(leader).active()).contains(oldKey);
            behind.close();

            eventually(() -> assertThat(encryption(leader).active()).contains(newKey));
        }
    }

    @Test
    @Tag("long")
    void survivesTheLossOfOneEtcdMemberAndWaitsOutTheLossOfTheQuorum() throws Exception {
        try (var bed = new EtcdTestbed(directory, 3)) {
            ControlNode node = bed.start("a");
            Term term = EtcdTestbed.awaitLeadership(node);
            bed.etcd.kill(0);
            eventually(() -> write(node, "kept", "1"));
            Revision revision = node.store().revision();

            bed.etcd.kill(1);
            eventually(() -> assertThat(isLeader(node)).isFalse());
            assertFails(() -> read(node, "kept"), Reason.UNAVAILABLE, "etcd");
            assertFails(
                    () ->
                            node.store()
                                    .write(
                                            Write.create(
                                                    configMapKey("refused"), configMapWith("1"))),
                    Reason.UNAVAILABLE,
                    "etcd");
            assertThat(node.store().get(configMapKey("kept"), ReadConsistency.LOCAL)).isPresent();

            bed.etcd.start(0);
            assertThat(EtcdTestbed.awaitLeadership(node)).isGreaterThan(term);
            eventually(() -> assertThat(read(node, "refused")).isEmpty());
            assertThat(node.store().revision()).isEqualTo(revision);
        }
    }
}
