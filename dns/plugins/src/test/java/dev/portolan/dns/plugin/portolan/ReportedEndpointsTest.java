package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.CatalogBuilder;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.dns.zone.Zone;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Tests responses for unusual and oversized services reported by a member cluster. */
final class ReportedEndpointsTest {
    private static final DomainName ZONE = DomainName.parse("clusterset.local.");
    private static final Namespace SHOP = new Namespace("shop");
    private static final ClusterName FRA = new ClusterName("fra");
    private static final Revision FIRST_REVISION = new Revision(1);
    private final CatalogBuilder builder = new CatalogBuilder();

    @Test
    void theLabelOfAnAddressNeverEndsInADash() {
        report("db", true, 1, List.of(ready("2001:db8:1:2:3::")));
        assertThat(resolve("db", RecordType.SRV).answers().getFirst().target().orElseThrow())
                .hasToString("2001-db8-1-2-3--0.fra.db.shop.svc.clusterset.local.");
        assertThat(resolve("2001-db8-1-2-3--0.fra.db", RecordType.AAAA).answers()).hasSize(1);
    }

    @Test
    void aServiceWithoutAReadyPodHasNoAddresses() {
        List<ServiceEndpoint> unready =
                List.of(new ServiceEndpoint("10.0.0.1", Optional.empty(), false));
        report("db", true, 1, unready);
        report("web", false, 1, unready);
        assertThat(resolve("db", RecordType.A).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(resolve("web", RecordType.A).code()).isEqualTo(ResponseCode.NOERROR);
        assertThat(resolve("web", RecordType.A).answers()).isEmpty();
    }

    /**
     * A member's report is cut to 100 ports and 256 gateway addresses, and a response to 10,000 SRV
     * records.
     */
    @Test
    void portsGatewaysAndSrvRecordsAreLimited() {
        report("db", true, 1000, addresses().stream().map(ReportedEndpointsTest::ready).toList());
        report("web", false, 1000, List.of(ready("10.0.0.1")));
        assertThat(resolve("db", RecordType.SRV).answers()).hasSize(10_000);
        assertThat(resolve("web", RecordType.SRV).answers()).hasSize(100);
        assertThat(resolve("web", RecordType.A).answers()).hasSize(256);
    }

    @Test
    void aNameThatIsTooLongDoesNotStopTheTransferOfOthers() {
        report(
                "bad",
                true,
                1,
                List.of(new ServiceEndpoint("10.0.0.1", Optional.of("x".repeat(64)), true)));
        report("db", true, 1, List.of(ready("10.0.0.2")));
        assertThat(
                        new ClusterSetZoneBuilder(resolver(), ZONE, ClientLocation.anywhere())
                                .build()
                                .axfrRecords())
                .extracting(ResourceRecord::owner)
                .contains(name("db"));
    }

    /**
     * In quadratic time, this transfer would read over a billion endpoints and take minutes. The
     * limit is on the thread's CPU time, which does not grow with the machine's load.
     */
    @Test
    void aHugeHeadlessServiceIsTransferred() {
        // All hostnames have the same hash code.
        IntFunction<String> hostname =
                i -> Integer.toBinaryString(1 << 15 | i).replace("0", "c0").replace("1", "an");
        report(
                "db",
                true,
                1,
                IntStream.range(0, 20_000)
                        .mapToObj(i ->
                                new ServiceEndpoint(
                                        "10.0." + i / 256 + "." + i % 256,
                                        Optional.of(hostname.apply(i)),
                                        true))
                        .toList());
        DomainName endpoint = name(hostname.apply(17_921) + ".fra.db");
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long cpuNanosBefore = threads.getCurrentThreadCpuTime();

        assertThat(
                        new ClusterSetZoneBuilder(resolver(), ZONE, ClientLocation.anywhere())
                                .build()
                                .axfrRecords())
                .filteredOn(record -> record.owner().equals(endpoint))
                .extracting(ResourceRecord::type)
                .containsExactlyInAnyOrder(RecordType.A, RecordType.SRV);
        assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - cpuNanosBefore))
                .isLessThan(Duration.ofSeconds(30));
    }

    @Test
    void aTransferOmitsAServiceThatExceedsTheRecordsOfItsNamespace() {
        report("big", true, 100, List.of(ready("10.0.0.1")));
        report("db", true, 1, List.of(ready("10.0.0.2")));

        assertThat(
                        new ClusterSetZoneBuilder(resolver(), ZONE, ClientLocation.anywhere(), 250)
                                .build()
                                .axfrRecords())
                .extracting(ResourceRecord::owner)
                .contains(name("db"))
                .doesNotContain(name("big"));
    }

    /**
     * Each turn is a separate cache key. The cache's 64 MiB hold about 350 of the 1,000 huge
     * entries.
     */
    @Test
    void hugeServicesEvictEachOtherFromTheCacheButNotSmallOnes() {
        report("db", true, 1, addresses().stream().map(ReportedEndpointsTest::ready).toList());
        ClusterSetResolver resolver = resolver();
        ClientLocation client = ClientLocation.anywhere();
        ServiceName db = ServiceName.of("shop", "db");
        ResolvedService huge = resolver.resolveRecords(db, client, 0).orElseThrow();
        var cache = new ServiceRecordCache();
        for (int turn = 0; turn < 1100; turn++) {
            ResolvedService records = turn < 100 ? huge.limit(1) : huge;
            cache.getOrCompute(db, client, turn, resolver.catalog(), () -> Optional.of(records));
        }

        IntPredicate isCached =
                turn ->
                        cache.getOrCompute(db, client, turn, resolver.catalog(), Optional::empty)
                                .isPresent();
        assertThat(IntStream.range(0, 100).filter(isCached).count()).isEqualTo(100);
        assertThat(IntStream.range(100, 1100).filter(isCached).count()).isBetween(300L, 350L);
    }

    @Test
    void aQueryForOneEndpointDoesNotReadTheOthers() {
        report("db", true, 1, addresses().stream().map(ReportedEndpointsTest::ready).toList());
        ClusterSetResolver resolver = resolver();
        Function<String, Reply> ask =
                label ->
                        resolver.answer(
                                Query.of(name(label + ".fra.db"), RecordType.A),
                                ZONE,
                                ClientLocation.anywhere());
        assertThat(ask.apply("10-0-0-1").answers()).hasSize(1);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

        long before = threads.getCurrentThreadAllocatedBytes();
        Reply reply = ask.apply("10-0-3-7");
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(reply.answers()).hasSize(1);
        assertThat(allocated).isLessThan(50_000);
    }

    @Test
    void transfersRetainTheZonesOfRecentLocationsOnly() {
        var transfers = new ClusterSetTransfers("portolan");
        ClusterSetResolver resolver = resolver();
        IntFunction<Zone> zoneAt =
                i ->
                        transfers.currentZone(
                                ZONE,
                                resolver,
                                new ClientLocation.InMember(new ClusterName("m" + i)));
        Zone first = zoneAt.apply(0);
        assertThat(zoneAt.apply(0)).isSameAs(first);

        assertThat(IntStream.range(1, 300).mapToObj(zoneAt).toList().getLast())
                .isSameAs(zoneAt.apply(299));
        assertThat(zoneAt.apply(0)).isNotSameAs(first);
    }

    private void report(
            String service, boolean headless, int ports, List<ServiceEndpoint> endpoints) {
        List<ServicePort> servicePorts =
                IntStream.rangeClosed(1, ports)
                        .mapToObj(port -> new ServicePort("p" + port, "TCP", port))
                        .toList();
        var spec =
                MemberService.Spec.empty(service, FRA)
                        .withHeadless(headless)
                        .withPorts(servicePorts)
                        .withGatewayAddresses(addresses())
                        .withEndpoints(endpoints)
                        .withTargetPorts(servicePorts);
        builder.put(
                new StoredObject(
                        MemberService.key(SHOP, service, FRA),
                        FIRST_REVISION,
                        FIRST_REVISION,
                        Json.document(
                                Map.of("metadata", Map.of("namespace", SHOP), "spec", spec))));
        builder.put(
                new StoredObject(
                        new ResourceKey(ResourceType.SERVICE_EXPORTS, SHOP, service),
                        FIRST_REVISION,
                        FIRST_REVISION,
                        Document.empty()));
    }

    private static List<String> addresses() {
        return IntStream.range(0, 1000).mapToObj(i -> "10.0." + i / 256 + "." + i % 256).toList();
    }

    private static ServiceEndpoint ready(String address) {
        return new ServiceEndpoint(address, Optional.empty(), true);
    }

    private static DomainName name(String labels) {
        return DomainName.parse(labels + ".shop.svc." + ZONE);
    }

    private Reply resolve(String labels, int type) {
        return resolver().answer(Query.of(name(labels), type), ZONE, ClientLocation.anywhere());
    }

    private ClusterSetResolver resolver() {
        return new ClusterSetResolver(
                new PortolanPluginSettings(
                        List.of(ZONE),
                        NamingSchema.MCS,
                        5,
                        true,
                        List.of(),
                        PortolanPluginSettings.AnswerOptions.DEFAULT,
                        AnswerRules.COREDNS,
                        List.of()),
                builder.build(FIRST_REVISION),
                "portolan",
                new Random(1));
    }
}
