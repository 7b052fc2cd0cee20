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
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberStatusCache;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tests what the report of an Ingress with a resolved host name outlasts. */
class ServiceReporterTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Namespace SHOP = Namespace.of("shop");
    private static final ResourceKey REPORT = MemberService.key(SHOP, "ingresses:www.shop", FRA);
    private static final MemberService.Spec OBSERVED =
            MemberService.Spec.empty("ingresses:www.shop", FRA)
                    .withLoadBalancerHosts(List.of("lb.example.org"));

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    private final LeaderContext leader =
            new LeaderContext(
                    store,
                    (_, _, _, _) -> {},
                    new FederationFeed(),
                    new MemberStatusCache(),
                    new MemberStatusCache(),
                    FEDERATION,
                    MembersOptions.DEFAULTS,
                    () -> Instant.EPOCH);
    private VirtualTimeDriver driver;

    @BeforeEach
    void becomeLeader() {
        create(MemberCluster.key(FRA), "{'endpoint': 'https://x:1'}");
        create(
                new ResourceKey(ResourceType.GLOBAL_NAMES, SHOP, "www"),
                "{'hostname': 'shop.example.org', 'route': {'kind': 'Ingress', 'name':"
                        + " 'www.shop'}}");
        create(REPORT, Json.tree(OBSERVED.withGatewayAddresses(List.of("192.0.2.1"))).toString());
        driver =
                new VirtualTimeDriver(
                        store,
                        new Term(1),
                        leader.events(),
                        List.of(
                                FederationFeed.controller(_ -> leader.feed()),
                                Controller.of(
                                        "services",
                                        Controller.Concurrency.PER_NAMESPACE,
                                        _ -> new ServiceReporter(leader))));
    }

    @Test
    void aFailedListKeepsTheAddressesAndAnEmptyOneDoesNot() {
        assertThat(observe(TestMemberViews.ready(FRA), Set.of())).contains(List.of("192.0.2.1"));
        assertThat(observe(TestMemberViews.ready(FRA), Set.of(ResourceType.INGRESSES))).isEmpty();
    }

    @Test
    void onlyAnotherHostNameDropsTheResolvedAddresses() {
        assertThat(observe(OBSERVED.withDrained(true))).contains(List.of("192.0.2.1"));
        assertThat(observe(OBSERVED.withLoadBalancerHosts(List.of("new.example.org"))))
                .contains(List.of());
    }

    private Optional<List<String>> observe(MemberService.Spec report) {
        return observe(
                TestMemberViews.withService(FRA, new MemberService(SHOP, report)),
                Set.of(ResourceType.INGRESSES));
    }

    /** Returns the stored addresses after an observation. */
    private Optional<List<String>> observe(MemberView view, Set<ResourceType> listed) {
        leader.views()
                .put(
                        view.withFacts(
                                new MemberFacts(
                                        listed, Map.of(), Map.of(), Map.of(), Map.of(), Set.of(),
                                        Set.of())));
        driver.advance(Duration.ofMinutes(5));
        return store.get(REPORT, ReadConsistency.LOCAL)
                .map(stored -> MemberService.read(stored.content()).spec().gatewayAddresses());
    }

    private void create(ResourceKey key, String spec) {
        store.write(
                Write.create(
                        key,
                        json(
                                "{'metadata': {'namespace': '%s', 'name': '%s'}, 'spec': %s}"
                                        .formatted(key.namespace().name(), key.name(), spec))));
    }
}
