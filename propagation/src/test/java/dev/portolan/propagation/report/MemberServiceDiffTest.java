package dev.portolan.propagation.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MemberTestManifests;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.TrafficSettings;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Tests the writes that maintain MemberServices, the stored reports of one service in one member.
 * DNS answers depend on them, so a report is deleted only if its member has left or was observed
 * without the service.
 */
class MemberServiceDiffTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ResourceKey WEB = MemberService.key(Namespace.of("shop"), "web", FRA);

    @Test
    void createsThenUpdatesThenRemoves() {
        Write created =
                singleWrite(
                        writes(List.of(), TestMemberViews.withService(FRA, service("10.0.0.1"))));
        Document content = ((Write.Create) created).content();
        assertThat(content.name()).isEqualTo("web.fra");
        assertThat(content.uid()).isNotEmpty();
        StoredObject stored = MemberTestManifests.stored(ResourceType.MEMBER_SERVICES, content, 3);
        assertThat(writes(List.of(stored), TestMemberViews.withService(FRA, service("10.0.0.1"))))
                .isEmpty();
        assertThat(
                        singleWrite(
                                writes(
                                        List.of(stored),
                                        TestMemberViews.withService(FRA, service("10.0.0.2")))))
                .isInstanceOf(Write.Update.class);
        assertThat(singleWrite(writes(List.of(stored), TestMemberViews.ready(FRA))))
                .isInstanceOf(Write.Delete.class);
    }

    @Test
    void anUnreadableObjectIsReplacedByTheMembersReport() {
        StoredObject broken =
                MemberTestManifests.stored(
                        ResourceType.MEMBER_SERVICES,
                        stored().content().edit(root -> root.put("spec", 1)),
                        3);

        assertThat(
                        stored(
                                        singleWrite(
                                                writes(
                                                        List.of(broken),
                                                        TestMemberViews.withService(
                                                                FRA, service("10.0.0.1")))))
                                .content()
                                .text("spec", "service"))
                .isEqualTo("web");
    }

    @Test
    void tracksServingSince() {
        StoredObject stored = stored();
        assertThat(servingSince(stored)).contains(Instant.EPOCH);

        Write moved =
                singleWrite(
                        writes(
                                List.of(stored),
                                Map.of(FRA, TestMemberViews.withService(FRA, service("10.0.0.2"))),
                                Set.of(FRA),
                                Instant.EPOCH.plusSeconds(60)));
        assertThat(servingSince(stored(moved)))
                .as("the service never stopped serving")
                .contains(Instant.EPOCH);

        Write stopped =
                singleWrite(writes(List.of(stored), TestMemberViews.withService(FRA, service(""))));
        assertThat(servingSince(stored(stopped))).isEmpty();
        Write resumed =
                singleWrite(
                        writes(
                                List.of(stored(stopped)),
                                Map.of(FRA, TestMemberViews.withService(FRA, service("10.0.0.2"))),
                                Set.of(FRA),
                                Instant.EPOCH.plusSeconds(60)));
        assertThat(servingSince(stored(resumed))).contains(Instant.EPOCH.plusSeconds(60));
    }

    @Test
    void aFullNamespaceCannotGrowButItsEndpointsStillChange() {
        var full = new ServiceReportBudget(0);
        full.count(WEB, Optional.of(service("10.0.0.1")));

        assertThat(full.tryReplace(WEB, service("10.0.0.2"))).isTrue();
        assertThat(
                        full.tryReplace(
                                MemberService.key(WEB.namespace(), "other", FRA),
                                service("10.0.0.2")))
                .isFalse();
    }

    @Test
    void tinyExportsAndEveryTextCountAgainstAMember() {
        var budget = new ServiceReportBudget(1 << 20);
        MemberService tiny = service("10.0.0.1");
        var huge = new TrafficSettings(List.of(), "", "x".repeat(2 << 20));
        assertThat(
                        budget.tryReplace(
                                WEB,
                                new MemberService(WEB.namespace(), tiny.spec().withTraffic(huge))))
                .isFalse();
        assertThat(
                        IntStream.range(0, 10_000)
                                .filter(i ->
                                        budget.tryReplace(
                                                MemberService.key(
                                                        Namespace.of("n" + i), "web", FRA),
                                                tiny)))
                .hasSize(512);
    }

    @Test
    void aMemberCannotFillTheStoreThroughInventedNamespaces() {
        var budget = new ServiceReportBudget(1 << 20);
        MemberService large =
                new MemberService(
                        WEB.namespace(),
                        service("10.0.0.1")
                                .spec()
                                .withImportIps(Collections.nCopies(30_000, "10.0.0.1")));

        assertThat(
                        IntStream.range(0, 100)
                                .filter(i ->
                                        budget.tryReplace(
                                                MemberService.key(
                                                        Namespace.of("n" + i), "web", FRA),
                                                large)))
                .hasSizeBetween(1, 6);
        assertThat(
                        budget.tryReplace(
                                WEB,
                                new MemberService(WEB.namespace(), large.spec().withPlaced(true))))
                .isTrue();
    }

    private static StoredObject stored(Write write) {
        return MemberTestManifests.stored(
                ResourceType.MEMBER_SERVICES, ((Write.Update) write).content(), 4);
    }

    private static Optional<Instant> servingSince(StoredObject stored) {
        return MemberService.read(stored.content()).spec().servingSince();
    }

    @Test
    void keepsServicesOfUnobservedMember() {
        StoredObject stored = stored();
        assertThat(writes(List.of(stored), Map.of(), Set.of(FRA), Instant.EPOCH)).isEmpty();
    }

    @Test
    void deletesServicesOfRemovedMember() {
        assertThat(singleWrite(writes(List.of(stored()), Map.of(), Set.of(), Instant.EPOCH)))
                .isInstanceOf(Write.Delete.class);
    }

    private static StoredObject stored() {
        Write created =
                singleWrite(
                        writes(List.of(), TestMemberViews.withService(FRA, service("10.0.0.1"))));
        return MemberTestManifests.stored(
                ResourceType.MEMBER_SERVICES, ((Write.Create) created).content(), 3);
    }

    private static List<Write> writes(List<StoredObject> stored, MemberView view) {
        return writes(stored, Map.of(FRA, view), Set.of(FRA), Instant.EPOCH);
    }

    private static List<Write> writes(
            List<StoredObject> stored,
            Map<ClusterName, MemberView> views,
            Set<ClusterName> members,
            Instant now) {
        return MemberServiceDiff.next(
                        WEB, stored.stream().findAny(), views, members, Optional::of, false, now)
                .map(MemberServiceDiff.Change::write)
                .stream()
                .toList();
    }

    private static Write singleWrite(List<Write> writes) {
        assertThat(writes).hasSize(1);
        return writes.getFirst();
    }

    /**
     * @param address the address of the only endpoint; empty for no endpoints
     */
    private static MemberService service(String address) {
        return new MemberService(
                Namespace.of("shop"),
                MemberService.Spec.empty("web", FRA)
                        .withClusterIps(List.of("10.40.0.1"))
                        .withEndpoints(
                                address.isEmpty()
                                        ? List.of()
                                        : List.of(
                                                new ServiceEndpoint(
                                                        address, Optional.empty(), true))));
    }
}
