package dev.portolan.propagation.report;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.Controller;
import dev.portolan.controller.VirtualTimeDriver;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberStatusCache;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Tests when a member's view is passed on to the status of Placements. */
class MemberStatusReporterTest {
    private static final ClusterName FRA = new ClusterName("fra");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final List<String> events = new ArrayList<>();
    private Function<Write, WriteOutcome> writer = store::write;
    private LeaderContext leader;
    private VirtualTimeDriver driver;

    @BeforeEach
    void lead() {
        var _ =
                store.write(
                        Write.create(
                                MemberCluster.key(FRA),
                                json(
                                        "{'metadata': {'name': 'fra'}, 'spec': {'endpoint':"
                                                + " 'https://a'}}")));
        var intercepted =
                (ResourceStore)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {ResourceStore.class},
                                (_, method, arguments) ->
                                        method.getName().equals("write")
                                                ? writer.apply((Write) arguments[0])
                                                : method.invoke(store, arguments));
        leader =
                new LeaderContext(
                        intercepted,
                        (_, _, reason, _) -> events.add(reason),
                        new FederationFeed(),
                        new MemberStatusCache(),
                        new MemberStatusCache(),
                        FEDERATION,
                        MembersOptions.DEFAULTS,
                        () -> Instant.EPOCH.plusSeconds(60).plus(driver.elapsed()));
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        leader.events(),
                        List.of(
                                FederationFeed.controller(_ -> leader.feed()),
                                Controller.of(
                                        "status",
                                        Controller.Concurrency.PER_KEY,
                                        MemberCluster::key,
                                        _ -> new MemberStatusReporter(leader))));
        leader.views().put(TestMemberViews.ready(FRA));
    }

    /**
     * A Placement's status releases the reservation of started pods. If the member's status still
     * showed that capacity as free, the scheduler could assign it twice.
     */
    @Test
    void memberClusterConflictBlocksPlacementWrites() {
        writer = write -> new WriteOutcome.NotFound(write.key());
        driver.advance(Duration.ofSeconds(5));
        assertThat(leader.reportedViews().all()).isEmpty();

        writer = store::write;
        driver.advance(Duration.ofSeconds(5));
        assertThat(leader.reportedViews().all()).containsOnlyKeys(FRA);
    }

    @Test
    void skipsOversizedStatusAndWritesOthers() {
        writer =
                _ -> {
                    throw new StoreException(StoreException.Reason.TOO_LARGE, "too large");
                };

        driver.advance(Duration.ofMinutes(1));

        assertThat(leader.reportedViews().all()).containsOnlyKeys(FRA);
        assertThat(events).containsExactly("SetAside");
    }
}
