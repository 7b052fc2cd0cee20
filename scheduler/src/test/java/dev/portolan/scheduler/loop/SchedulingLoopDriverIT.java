package dev.portolan.scheduler.loop;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tests the scheduling loop's driver with real threads and real time, against an in-memory store.
 */
final class SchedulingLoopDriverIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Namespace SHOP = new Namespace("shop");

    private final InMemoryStore store = new InMemoryStore();
    private final FakeLeadership leadership = new FakeLeadership();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final SchedulingLoopDriver driver =
            new SchedulingLoopDriver(
                    store,
                    new UncheckedPlanCommitter(store),
                    leadership,
                    (object, severity, reason, message) ->
                            events.add(object.key().name() + " " + reason),
                    new FirstFitDecider(),
                    PlacementPluginClient.none(),
                    InstantSource.system(),
                    _ -> {});

    @AfterEach
    void close() {
        driver.close();
        store.close();
    }

    @Test
    void closesWithoutHavingStarted() {
        assertThatCode(driver::close).doesNotThrowAnyException();
    }

    @Test
    void placesExistingAndNewWorkloadsOnlyWhileLeader() {
        store.write(
                Write.create(
                        ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "fra"),
                        aCluster("fra").document()));
        store.write(
                Write.create(
                        new ResourceKey(ResourceType.PLACEMENT_POLICIES, SHOP, "all"),
                        aPolicy("all").document()));
        createDeployment(deployment("early", 1, "100m"));
        driver.start();
        await().atMost(TIMEOUT).until(() -> placement("early-deployment").isPresent());

        createDeployment(deployment("late", 2, "100m"));
        await().atMost(TIMEOUT).until(() -> placement("late-deployment").isPresent());
        await().atMost(TIMEOUT).until(() -> events.contains("late Placed"));
        assertThat(driver.preview(deployment("asked", 1, "1")))
                .isInstanceOf(PlacementPreview.Planned.class);

        leadership.set(Optional.empty());
        createDeployment(deployment("orphan", 1, "100m"));
        assertThat(driver.preview(deployment("asked", 1, "1")))
                .isInstanceOf(PlacementPreview.Planned.class);
        assertThat(placement("orphan-deployment")).isEmpty();
        leadership.set(Optional.of(new Term(2)));
        await().atMost(TIMEOUT).until(() -> placement("orphan-deployment").isPresent());
    }

    private void createDeployment(Document object) {
        store.write(
                Write.create(
                        new ResourceKey(ResourceType.DEPLOYMENTS, SHOP, object.name()), object));
    }

    private Optional<Placement> placement(String name) {
        return store.get(
                        new ResourceKey(ResourceType.PLACEMENTS, SHOP, name), ReadConsistency.LOCAL)
                .map(StoredObject::content)
                .map(Placement::read);
    }

    /** Leadership that the test grants and revokes. */
    private static final class FakeLeadership implements Leadership {
        private final AtomicReference<Optional<Term>> term =
                new AtomicReference<>(Optional.of(new Term(1)));
        private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

        void set(Optional<Term> newTerm) {
            term.set(newTerm);
            listeners.forEach(Runnable::run);
        }

        @Override
        public Optional<Term> leaderTerm() {
            return term.get();
        }

        @Override
        public void onChange(Runnable listener) {
            listeners.add(listener);
        }
    }
}
