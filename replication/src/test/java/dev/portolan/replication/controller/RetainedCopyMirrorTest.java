package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;

import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.replication.ReplicationOptions;
import dev.portolan.replication.fake.BreakableStore;
import dev.portolan.replication.fake.FakeEpochs;
import dev.portolan.replication.fake.FakeVolumeMember;
import dev.portolan.replication.fake.FakeVolumeMemberPort;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Executors;

final class RetainedCopyMirrorTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final RetainedCopy COPY =
            new RetainedCopy(
                    "db",
                    RetainedCopy.Spec.NONE,
                    new RetainedCopy.Status(
                            FRA,
                            "",
                            "shop/db/data",
                            List.of(),
                            1,
                            Instant.EPOCH,
                            Optional.empty()));

    @AutoClose private final BreakableStore store = new BreakableStore();
    private final FakeVolumeMember fra = new FakeVolumeMember(Path.of("unused"));
    private VirtualTimeDriver driver;

    @BeforeEach
    void mirrorACopy() {
        store.put(MemberCluster.key(FRA), MemberClusterFixture.aCluster("fra").document());
        fra.createRetainedCopy(COPY);
        var ports =
                new ReplicationControllers.Ports(
                        store,
                        store::state,
                        new FakeVolumeMemberPort(Map.of(FRA, fra)),
                        new FakeEpochs(),
                        _ -> new PlacementPreview.NotSelected("no policy"),
                        CopyAdmission.NONE,
                        (_, _, _, _) -> {},
                        () -> Instant.EPOCH.plus(driver.elapsed()));
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        ports.events(),
                        ReplicationControllers.of(
                                ports,
                                ReplicationOptions.DEFAULTS,
                                Ticker.systemTicker(),
                                Executors.newVirtualThreadPerTaskExecutor()));
        driver.advance(Duration.ofMinutes(1));
        fra.reads().set(0);
    }

    @Test
    void aMirroredCopyCausesNoRequestUntilItIsAbandoned() {
        driver.advance(Duration.ofHours(1));
        assertThat(mirror()).isPresent();
        assertThat(fra.reads()).hasValue(0);

        driver.skip(Duration.ofDays(1));
        driver.advance(Duration.ZERO);
        assertThat(fra.reads()).hasPositiveValue();
    }

    @Test
    void aPurgeReachesTheMemberAndItsEndComesBack() {
        store.put(
                COPY.key(),
                mirror().orElseThrow().edit(root -> root.withObject("/spec").put("purge", true)));
        driver.advance(Duration.ofSeconds(1));
        assertThat(fra.listRetainedCopies().getFirst().spec().purge()).isTrue();

        fra.deleteRetainedCopy(COPY.name());
        driver.advance(ReplicationOptions.DEFAULTS.statusInterval());
        assertThat(mirror()).isEmpty();
    }

    @Test
    void noSweepAsksAMemberThatIsNotConnected() {
        fra.setReachable(false);
        driver.advance(Duration.ofMinutes(10));
        assertThat(fra.reads()).hasValue(0);
        assertThat(mirror()).isPresent();
    }

    @Test
    void onlyACopyOfAGroupThatWasGivenToTheMemberIsListed() {
        store.put(FederationKey.SECRET, FederationKey.newSecret(new Random(1), Instant.EPOCH));
        RetainedCopy held = signed("held", FRA, "shop/db/data");
        List.of(
                        held,
                        signed("stolen", new ClusterName("lon"), "shop/db/data"),
                        signed("x".repeat(70_000), FRA, "shop/db/data"),
                        signed("other", FRA, "shop/cart/data"))
                .forEach(fra::createRetainedCopy);

        driver.advance(Duration.ofMinutes(1));

        assertThat(store.listLocal(ResourceType.RETAINED_COPIES, Namespace.NONE))
                .extracting(StoredObject::key)
                .containsExactly(held.key());
    }

    /** Returns a copy of {@code shop/db/data} in fra, with the grant of any member and group. */
    private RetainedCopy signed(String name, ClusterName member, String group) {
        var epoch = new Epoch(3);
        String signature = FederationKey.in(store).sign(member, List.of(group, epoch, "lon"));
        var grant =
                new RetainedCopy.SignedGrant(epoch, Optional.of(new ClusterName("lon")), signature);
        return new RetainedCopy(
                name,
                RetainedCopy.Spec.NONE,
                new RetainedCopy.Status(
                        FRA, "", "shop/db/data", List.of(), 1, Instant.EPOCH, Optional.of(grant)));
    }

    private Optional<Document> mirror() {
        return store.get(COPY.key(), ReadConsistency.LOCAL).map(StoredObject::content);
    }
}
