package dev.portolan.discovery.catalog;

import static dev.portolan.discovery.catalog.CatalogManifests.exportJson;
import static dev.portolan.discovery.catalog.CatalogManifests.memberJson;
import static dev.portolan.discovery.catalog.CatalogManifests.memberServiceJson;
import static dev.portolan.discovery.catalog.CatalogManifests.readyServiceJson;
import static dev.portolan.model.resource.ResourceType.MEMBER_CLUSTERS;
import static dev.portolan.model.resource.ResourceType.MEMBER_SERVICES;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.routing.ExporterSelector;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceAnswer;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.service.ServicePort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tests how stored objects become the catalog that DNS answers from. A MemberService is one
 * member's report of a service. A stored ServiceExport exports the service from every member that
 * has it, and {@code exportedAt} in a report exports it from that member alone.
 */
class CatalogBuilderTest extends CatalogBuilderFixture {
    @Test
    void aStartTimeInTheFutureDoesNotFreezeOtherMembers() {
        builder = new CatalogBuilder(new SlowStart(Duration.ofSeconds(90)));
        Instant recoveredAt = Instant.parse("2026-01-02T00:00:00Z");
        exportWithRecoveredMember(recoveredAt);
        put(MEMBER_CLUSTERS, memberJson("sin", "True", Instant.parse("9000-01-01T00:00:00Z")));
        assertThat(shares(recoveredAt)).containsExactly(1, SlowStart.FULL_SHARE);
        assertThat(shares(recoveredAt.plusSeconds(90)))
                .containsExactly(SlowStart.FULL_SHARE, SlowStart.FULL_SHARE);
    }

    @Test
    void aServiceNeedsAnExportAndAMemberThatHasIt() {
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        assertThat(build().find(CART)).isEmpty();

        put(ResourceType.SERVICE_EXPORTS, exportJson());
        assertThat(build().find(CART)).isPresent();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        assertThat(build().find(CART)).isEmpty();
    }

    @Test
    void aMemberThatOnlyImportsIsNoExporter() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, memberServiceJson("dub", "\"clusterIps\":[\"10.42.0.9\"]"));
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"importIps\":[\"10.41.0.7\"]"));

        ImportedService cart = build().find(CART).orElseThrow();

        assertThat(cart.exporters())
                .extracting(ServiceExporter::cluster)
                .containsExactly(new ClusterName("dub"));
        assertThat(cart.importIps(new ClusterName("fra"))).containsExactly("10.41.0.7");
    }

    @Test
    void preservesAddressTextAndConvertsIpsToBytes() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_CLUSTERS, memberJson("fra", "True"));
        put(
                MEMBER_SERVICES,
                memberServiceJson(
                        "fra",
                        "\"clusterIps\":[\"10.41.0.9\"],"
                            + "\"endpoints\":[{\"address\":\"10.141.0.1\",\"ready\":true}],"
                            + "\"gatewayAddresses\":[\"lb.example.com\",\"203.0.113.7\",\"2001:DB8::1\"]"));

        var answer =
                (ServiceAnswer.Addresses)
                        build().resolve(CART, ClientLocation.anywhere()).orElseThrow();

        assertThat(answer.addresses())
                .containsExactly("lb.example.com", "203.0.113.7", "2001:DB8::1");
        assertThat(answer.bytes())
                .containsExactly(
                        new byte[] {(byte) 203, 0, 113, 7},
                        new byte[] {0x20, 1, 0xd, (byte) 0xb8, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
    }

    @Test
    void exporterReadinessFollowsItsMember() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        put(MEMBER_CLUSTERS, memberJson("fra", "True"));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().availability().ready())
                .isTrue();

        put(MEMBER_CLUSTERS, memberJson("fra", "False"));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().availability().ready())
                .isFalse();

        builder.remove(ResourceKey.of(MEMBER_CLUSTERS, "fra"), new Revision(++revision));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().availability().ready())
                .isFalse();
    }

    @Test
    void removingAReportRemovesItsExporter() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        put(MEMBER_SERVICES, memberServiceJson("dub", "\"clusterIps\":[\"10.42.0.9\"]"));

        builder.remove(key(MEMBER_SERVICES, "cart.fra"), new Revision(++revision));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(ServiceExporter::cluster)
                .containsExactly(new ClusterName("dub"));
    }

    @Test
    void malformedObjectKeepsThePreviousVersion() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"clusterIps\":[\"10.41.0.9\"]"));

        assertThatThrownBy(() -> put(MEMBER_SERVICES, memberServiceJson("fra", "\"endpoints\":7")))
                .isInstanceOf(DocumentException.class);

        assertThat(build().find(CART).orElseThrow().exporters()).hasSize(1);
    }

    @Test
    void builtCatalogIsUnaffectedByLaterChanges() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(
                MEMBER_SERVICES,
                memberServiceJson(
                        "fra", "\"importIps\":[\"10.41.0.7\"],\"clusterIps\":[\"10.41.0.9\"]"));
        ServiceCatalog before = build();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        ServiceCatalog after = build();

        assertThat(before.resolve(CART, IN_FRA)).isPresent();
        assertThat(after.resolve(CART, IN_FRA)).isEmpty();
        assertThat(after.revision()).isEqualTo(new Revision(revision));
    }

    @Test
    void localExportWorksWithoutAFederationWideExport() {
        put(
                MEMBER_SERVICES,
                memberServiceJson(
                        "fra",
                        "\"clusterIps\":[\"10.41.0.9\"],\"exportedAt\":\"2026-01-01T00:00:00Z\""));
        put(MEMBER_SERVICES, memberServiceJson("dub", "\"clusterIps\":[\"10.42.0.9\"]"));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(ServiceExporter::cluster)
                .containsExactly(new ClusterName("fra"));

        put(ResourceType.SERVICE_EXPORTS, exportJson());
        assertThat(build().find(CART).orElseThrow().exporters()).hasSize(2);
    }

    @Test
    void oldestExportWinsRegardlessOfArrivalOrder() {
        String exported = "\"exportedAt\":\"2026-01-0%dT00:00:00Z\"";
        put(
                MEMBER_SERVICES,
                memberServiceJson(
                        "fra", "\"clusterIps\":[\"10.41.0.9\"]," + exported.formatted(2)));
        put(
                MEMBER_SERVICES,
                memberServiceJson("dub", "\"headless\":true," + exported.formatted(1)));

        ImportedService cart = build().find(CART).orElseThrow();

        assertThat(cart.type()).isEqualTo(ImportType.HEADLESS);
        assertThat(cart.exporters())
                .extracting(ServiceExporter::cluster)
                .containsExactly(new ClusterName("dub"));
    }

    @Test
    void recoveredMemberRegainsTrafficInSteps() {
        builder = new CatalogBuilder(new SlowStart(Duration.ofSeconds(90)));
        Instant recoveredAt = Instant.parse("2026-01-02T00:00:00Z");
        exportWithRecoveredMember(recoveredAt);

        assertThat(shares(recoveredAt)).containsExactly(1, SlowStart.FULL_SHARE);
        assertThat(builder.nextRebuildAt()).contains(recoveredAt.plusSeconds(10));
        assertThat(shares(recoveredAt.plusSeconds(9)))
                .as("before the first step ends")
                .containsExactly(1, SlowStart.FULL_SHARE);
        assertThat(shares(recoveredAt.plusSeconds(10))).containsExactly(2, SlowStart.FULL_SHARE);
        assertThat(shares(recoveredAt.plusSeconds(55))).containsExactly(6, SlowStart.FULL_SHARE);
        assertThat(builder.nextRebuildAt()).contains(recoveredAt.plusSeconds(60));
        assertThat(shares(recoveredAt.plusSeconds(90)))
                .containsExactly(SlowStart.FULL_SHARE, SlowStart.FULL_SHARE);
        assertThat(builder.nextRebuildAt()).isEmpty();
    }

    @Test
    void marksExporterUnreachableFromTheClientsMember() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, readyServiceJson("dub"));
        put(
                MEMBER_CLUSTERS,
                memberJson("fra", "True")
                        .replace("\"status\":{", "\"status\":{\"unreachable\":[\"dub\"],"));
        put(MEMBER_CLUSTERS, memberJson("dub", "True"));

        ServiceCatalog catalog = build();

        assertThat(
                        catalog.candidates(
                                catalog.find(CART).orElseThrow(), IN_FRA, RoutingPreference.ANY))
                .extracting(ExporterSelector.Candidate::tier)
                .containsExactly(ExporterSelector.HealthTier.UNREACHABLE);
    }

    private void exportWithRecoveredMember(Instant recoveredAt) {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, readyServiceJson("fra"));
        put(MEMBER_SERVICES, readyServiceJson("dub"));
        put(MEMBER_CLUSTERS, memberJson("fra", "True"));
        put(MEMBER_CLUSTERS, memberJson("dub", "True", recoveredAt));
    }

    /**
     * Returns, for each exporter in name order, the number of DNS answers out of ten that may
     * include it. Slow start raises this from 1 to 10 after a member recovers.
     */
    private List<Integer> shares(Instant now) {
        return builder
                .build(new Revision(revision), now)
                .find(CART)
                .orElseThrow()
                .exporters()
                .stream()
                .map(ServiceExporter::shareTenths)
                .toList();
    }

    /** Applies the changes in random order, then replays them. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void olderChangeNeverOverwritesANewerOne(long seed) {
        Random random = new Random(seed);
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        build();
        Map<String, List<String>> expected = new TreeMap<>();
        List<Runnable> changes = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String cluster = List.of("fra", "dub", "tyo").get(random.nextInt(3));
            Revision changeRevision = new Revision(++revision);
            if (random.nextInt(4) == 0) {
                expected.remove(cluster);
                ResourceKey key = key(MEMBER_SERVICES, "cart." + cluster);
                changes.add(() -> builder.remove(key, changeRevision));
            } else {
                String address = "10.9.0." + i;
                expected.put(cluster, List.of(address));
                Document content =
                        Document.parse(
                                memberServiceJson(
                                        cluster, "\"gatewayAddresses\":[\"" + address + "\"]"));
                ResourceKey key = key(MEMBER_SERVICES, content.name());
                changes.add(() ->
                        builder.put(
                                new StoredObject(key, changeRevision, changeRevision, content)));
            }
        }
        Collections.shuffle(changes, random);

        changes.forEach(Runnable::run);
        ServiceCatalog catalog = build();
        changes.forEach(Runnable::run);

        for (ServiceCatalog snapshot : List.of(catalog, build())) {
            Map<String, List<String>> found = new TreeMap<>();
            snapshot.find(CART)
                    .ifPresent(cart ->
                            cart.exporters()
                                    .forEach(member ->
                                            found.put(
                                                    member.cluster().value(),
                                                    member.gatewayAddresses())));
            assertThat(found).isEqualTo(expected);
        }
    }

    @Test
    void reverseLookupFollowsEndpointChanges() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        String endpoints = "\"headless\":true,\"endpoints\":[{\"address\":\"%s\",\"ready\":%s}]";
        put(MEMBER_SERVICES, memberServiceJson("fra", endpoints.formatted("10.1.0.1", true)));
        put(MEMBER_SERVICES, memberServiceJson("dub", endpoints.formatted("10.1.0.1", true)));
        assertThat(reverseLookupMembers("10.1.0.1")).containsExactly("dub", "fra");

        put(MEMBER_SERVICES, memberServiceJson("fra", endpoints.formatted("2001:DB8::1", true)));
        assertThat(reverseLookupMembers("10.1.0.1")).containsExactly("dub");
        assertThat(reverseLookupMembers("2001:db8:0::1")).containsExactly("fra");

        put(MEMBER_SERVICES, memberServiceJson("dub", endpoints.formatted("10.1.0.1", false)));
        assertThat(reverseLookupMembers("10.1.0.1")).isEmpty();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        assertThat(reverseLookupMembers("2001:db8::1")).isEmpty();
    }

    @Test
    void changingOneServiceDoesNotInvalidateOthers() {
        ServiceName ads = ServiceName.of("boutique", "ads");
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        put(MEMBER_SERVICES, memberServiceJson("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        ServiceCatalog before = build();
        put(ResourceType.SERVICE_EXPORTS, exportJson().replace("cart", "ads"));
        ServiceCatalog after = build();

        assertThat(after.isCacheCompatibleWith(before)).isTrue();
        assertThat(after.lastChangeRevision(CART))
                .isEqualTo(before.lastChangeRevision(CART))
                .isPositive();
        assertThat(after.lastChangeRevision(ads)).isNotEqualTo(before.lastChangeRevision(ads));

        put(MEMBER_CLUSTERS, memberJson("fra", "True"));
        assertThat(build().isCacheCompatibleWith(after)).isFalse();
    }

    @Test
    void headlessEndpointsHaveTheTargetPortsThatTheirMemberBacks() {
        put(ResourceType.SERVICE_EXPORTS, exportJson());
        String report =
                """
                "headless":true,"endpoints":[{"address":"10.1.0.1","ready":true}],
                "ports":[{"name":"%1$s","port":%2$d}],"targetPorts":[{"name":"%1$s","port":80%2$d}]
                """;
        put(MEMBER_SERVICES, memberServiceJson("ams", report.formatted("http", 80)));
        put(MEMBER_SERVICES, memberServiceJson("dub", report.formatted("admin", 90)));
        put(MEMBER_SERVICES, memberServiceJson("fra", report.formatted("http", 81)));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(exporter -> exporter.endpointPorts().orElseThrow())
                .containsExactly(
                        List.of(new ServicePort("http", "TCP", 8080)),
                        List.of(new ServicePort("admin", "TCP", 8090)));
        assertThat(reverseLookupMembers("10.1.0.1"))
                .as("fra lost its only port")
                .containsExactly("ams", "dub");
    }
}
