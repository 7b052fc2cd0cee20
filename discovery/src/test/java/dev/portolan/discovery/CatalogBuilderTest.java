package dev.portolan.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class CatalogBuilderTest {
    private static final ServiceName CART = ServiceName.of("boutique", "cart");
    private static final ClientLocation IN_FRA =
            new ClientLocation.InMember(new ClusterName("fra"));

    private CatalogBuilder builder = new CatalogBuilder();
    private long revision;

    @Test
    void aStartTimeInTheFutureDoesNotFreezeOtherMembers() {
        builder = new CatalogBuilder(new SlowStart(Duration.ofSeconds(90)));
        Instant back = Instant.parse("2026-01-02T00:00:00Z");
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, serving("fra"));
        put(ResourceType.MEMBER_SERVICES, serving("dub"));
        put(ResourceType.MEMBER_CLUSTERS, member("fra", "True"));
        put(ResourceType.MEMBER_CLUSTERS, member("dub", "True", back));
        put(
                ResourceType.MEMBER_CLUSTERS,
                member("sin", "True", Instant.parse("9000-01-01T00:00:00Z")));
        assertThat(shares(back)).containsExactly(1, SlowStart.FULL);
        assertThat(shares(back.plusSeconds(90))).containsExactly(SlowStart.FULL, SlowStart.FULL);
    }

    @Test
    void aServiceNeedsAnExportAndAMemberThatHasIt() {
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        assertThat(build().find(CART)).isEmpty();

        put(ResourceType.SERVICE_EXPORTS, export());
        assertThat(build().find(CART)).isPresent();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        assertThat(build().find(CART)).isEmpty();
    }

    @Test
    void aMemberThatOnlyImportsIsNoExporter() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, service("dub", "\"clusterIps\":[\"10.42.0.9\"]"));
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"importIps\":[\"10.41.0.7\"]"));

        ImportedService cart = build().find(CART).orElseThrow();

        assertThat(cart.exporters())
                .extracting(Exporter::cluster)
                .containsExactly(new ClusterName("dub"));
        assertThat(cart.importIps(new ClusterName("fra"))).containsExactly("10.41.0.7");
    }

    @Test
    void addressesComeBackAsTheyWereWrittenAndAsRecordsCarryThem() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_CLUSTERS, member("fra", "True"));
        put(
                ResourceType.MEMBER_SERVICES,
                service(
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
    void aMembersReadinessReachesItsServices() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        put(ResourceType.MEMBER_CLUSTERS, member("fra", "True"));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().member().ready())
                .isTrue();

        put(ResourceType.MEMBER_CLUSTERS, member("fra", "False"));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().member().ready())
                .isFalse();

        builder.remove(
                ResourceKey.of(ResourceType.MEMBER_CLUSTERS, "fra"), new Revision(++revision));
        assertThat(build().find(CART).orElseThrow().exporters().getFirst().member().ready())
                .isFalse();
    }

    @Test
    void aReportThatIsRemovedTakesItsExporterAlong() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        put(ResourceType.MEMBER_SERVICES, service("dub", "\"clusterIps\":[\"10.42.0.9\"]"));

        builder.remove(key(ResourceType.MEMBER_SERVICES, "cart.fra"), new Revision(++revision));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(Exporter::cluster)
                .containsExactly(new ClusterName("dub"));
    }

    @Test
    void whatCannotBeReadChangesNothing() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"clusterIps\":[\"10.41.0.9\"]"));

        assertThatThrownBy(
                        () -> put(ResourceType.MEMBER_SERVICES, service("fra", "\"endpoints\":7")))
                .isInstanceOf(DocumentException.class);

        assertThat(build().find(CART).orElseThrow().exporters()).hasSize(1);
    }

    @Test
    void aCatalogueStaysAsItWasWhenTheBuilderGoesOn() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(
                ResourceType.MEMBER_SERVICES,
                service("fra", "\"importIps\":[\"10.41.0.7\"],\"clusterIps\":[\"10.41.0.9\"]"));
        ServiceCatalog before = build();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        ServiceCatalog after = build();

        assertThat(before.resolve(CART, IN_FRA)).isPresent();
        assertThat(after.resolve(CART, IN_FRA)).isEmpty();
        assertThat(after.revision()).isEqualTo(new Revision(revision));
    }

    @Test
    void aMemberExportsByItselfWhatTheFederationDoesNot() {
        put(
                ResourceType.MEMBER_SERVICES,
                service(
                        "fra",
                        "\"clusterIps\":[\"10.41.0.9\"],\"exportedAt\":\"2026-01-01T00:00:00Z\""));
        put(ResourceType.MEMBER_SERVICES, service("dub", "\"clusterIps\":[\"10.42.0.9\"]"));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(Exporter::cluster)
                .containsExactly(new ClusterName("fra"));

        put(ResourceType.SERVICE_EXPORTS, export());
        assertThat(build().find(CART).orElseThrow().exporters()).hasSize(2);
    }

    @Test
    void theOldestExportWinsWhoeverWasSeenFirst() {
        String exported = "\"exportedAt\":\"2026-01-0%dT00:00:00Z\"";
        put(
                ResourceType.MEMBER_SERVICES,
                service("fra", "\"clusterIps\":[\"10.41.0.9\"]," + exported.formatted(2)));
        put(
                ResourceType.MEMBER_SERVICES,
                service("dub", "\"headless\":true," + exported.formatted(1)));

        ImportedService cart = build().find(CART).orElseThrow();

        assertThat(cart.type()).isEqualTo(ImportType.HEADLESS);
        assertThat(cart.exporters())
                .extracting(Exporter::cluster)
                .containsExactly(new ClusterName("dub"));
    }

    @Test
    void whoComesBackGetsItsShareStepByStep() {
        var slow = new CatalogBuilder(new SlowStart(Duration.ofSeconds(90)));
        builder = slow;
        Instant back = Instant.parse("2026-01-02T00:00:00Z");
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, serving("fra"));
        put(ResourceType.MEMBER_SERVICES, serving("dub"));
        put(ResourceType.MEMBER_CLUSTERS, member("fra", "True"));
        put(ResourceType.MEMBER_CLUSTERS, member("dub", "True", back));

        assertThat(shares(back)).containsExactly(1, SlowStart.FULL);
        assertThat(slow.nextStep()).contains(back.plusSeconds(10));
        assertThat(shares(back.plusSeconds(9))).as("before the first step ends").containsExactly(1, SlowStart.FULL);
        assertThat(shares(back.plusSeconds(10))).containsExactly(2, SlowStart.FULL);
        assertThat(shares(back.plusSeconds(55))).containsExactly(6, SlowStart.FULL);
        assertThat(slow.nextStep()).contains(back.plusSeconds(60));
        assertThat(shares(back.plusSeconds(90))).containsExactly(SlowStart.FULL, SlowStart.FULL);
        assertThat(slow.nextStep()).isEmpty();
    }

    @Test
    void whatCannotBeReachedFromAMemberIsKnown() {
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, serving("dub"));
        put(
                ResourceType.MEMBER_CLUSTERS,
                member("fra", "True")
                        .replace("\"status\":{", "\"status\":{\"unreachable\":[\"dub\"],"));
        put(ResourceType.MEMBER_CLUSTERS, member("dub", "True"));

        ServiceCatalog catalog = build();

        assertThat(catalog.candidates(catalog.find(CART).orElseThrow(), IN_FRA, Preference.ANY))
                .extracting(EndpointPicker.Candidate::standing)
                .containsExactly(EndpointPicker.Standing.UNREACHABLE);
    }

    private List<Integer> shares(Instant now) {
        return builder
                .build(new Revision(revision), now)
                .find(CART)
                .orElseThrow()
                .exporters()
                .stream()
                .map(Exporter::share)
                .toList();
    }

    private static String serving(String cluster) {
        return service(
                cluster,
                "\"clusterIps\":[\"10.41.0.9\"],\"endpoints\":[{\"address\":\"10.1.0.1\",\"ready\":true}]");
    }

    /**
 * Applies the changes in random order, then replays them.
 */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anOlderChangeNeverTakesThePlaceOfANewerOne(long seed) {
        Random random = new Random(seed);
        put(ResourceType.SERVICE_EXPORTS, export());
        build();
        Map<String, List<String>> expected = new TreeMap<>();
        List<Runnable> changes = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String cluster = List.of("fra", "dub", "tyo").get(random.nextInt(3));
            Revision at = new Revision(++revision);
            if (random.nextInt(4) == 0) {
                expected.remove(cluster);
                ResourceKey key = key(ResourceType.MEMBER_SERVICES, "cart." + cluster);
                changes.add(() -> builder.remove(key, at));
            } else {
                String address = "10.9.0." + i;
                expected.put(cluster, List.of(address));
                Document content =
                        Document.parse(
                                service(cluster, "\"gatewayAddresses\":[\"" + address + "\"]"));
                ResourceKey key = key(ResourceType.MEMBER_SERVICES, content.name());
                changes.add(() -> builder.put(new StoredObject(key, at, at, content)));
            }
        }
        Collections.shuffle(changes, random);

        changes.forEach(Runnable::run);
        ServiceCatalog catalog = build();
        changes.forEach(Runnable::run);

        for (ServiceCatalog one : List.of(catalog, build())) {
            Map<String, List<String>> found = new TreeMap<>();
            one.find(CART)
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
    void namesBehindAnAddressComeAndGoWithIt() {
        put(ResourceType.SERVICE_EXPORTS, export());
        String endpoints = "\"headless\":true,\"endpoints\":[{\"address\":\"%s\",\"ready\":%s}]";
        put(ResourceType.MEMBER_SERVICES, service("fra", endpoints.formatted("10.1.0.1", true)));
        put(ResourceType.MEMBER_SERVICES, service("dub", endpoints.formatted("10.1.0.1", true)));
        assertThat(membersBehind("10.1.0.1")).containsExactly("dub", "fra");

        put(ResourceType.MEMBER_SERVICES, service("fra", endpoints.formatted("2001:DB8::1", true)));
        assertThat(membersBehind("10.1.0.1")).containsExactly("dub");
        assertThat(membersBehind("2001:db8:0::1")).containsExactly("fra");

        put(ResourceType.MEMBER_SERVICES, service("dub", endpoints.formatted("10.1.0.1", false)));
        assertThat(membersBehind("10.1.0.1")).isEmpty();

        builder.remove(key(ResourceType.SERVICE_EXPORTS, "cart"), new Revision(++revision));
        assertThat(membersBehind("2001:db8::1")).isEmpty();
    }

    @Test
    void aChangeOfOneServiceLeavesTheOthersAsTheyWere() {
        ServiceName ads = ServiceName.of("boutique", "ads");
        put(ResourceType.SERVICE_EXPORTS, export());
        put(ResourceType.MEMBER_SERVICES, service("fra", "\"clusterIps\":[\"10.41.0.9\"]"));
        ServiceCatalog before = build();
        put(ResourceType.SERVICE_EXPORTS, export().replace("cart", "ads"));
        ServiceCatalog after = build();

        assertThat(after.isAkinTo(before)).isTrue();
        assertThat(after.changed(CART)).isEqualTo(before.changed(CART)).isPositive();
        assertThat(after.changed(ads)).isNotEqualTo(before.changed(ads));

        put(ResourceType.MEMBER_CLUSTERS, member("fra", "True"));
        assertThat(build().isAkinTo(after)).isFalse();
    }

    @Test
    void headlessEndpointsHaveTheTargetPortsThatTheirMemberBacks() {
        put(ResourceType.SERVICE_EXPORTS, export());
        String report =
                """
                "headless":true,"endpoints":[{"address":"10.1.0.1","ready":true}],
                "ports":[{"name":"%1$s","port":%2$d}],"targetPorts":[{"name":"%1$s","port":80%2$d}]
                """;
        put(ResourceType.MEMBER_SERVICES, service("ams", report.formatted("http", 80)));
        put(ResourceType.MEMBER_SERVICES, service("dub", report.formatted("admin", 90)));
        put(ResourceType.MEMBER_SERVICES, service("fra", report.formatted("http", 81)));

        assertThat(build().find(CART).orElseThrow().exporters())
                .extracting(exporter -> exporter.endpointPorts().orElseThrow())
                .containsExactly(
                        List.of(new ServicePort("http", "TCP", 8080)),
                        List.of(new ServicePort("admin", "TCP", 8090)));
        assertThat(membersBehind("10.1.0.1"))
                .as("fra lost its only port")
                .containsExactly("ams", "dub");
    }

    private List<String> membersBehind(String address) {
        return build()
                .pointers(InetAddress.ofLiteral(address).getAddress(), ClientLocation.anywhere())
                .stream()
                .map(pointer -> pointer.member().value())
                .toList();
    }

    private ServiceCatalog build() {
        return builder.build(new Revision(revision));
    }

    private void put(ResourceType type, String json) {
        Document content = Document.parse(json);
        revision++;
        builder.put(
                new StoredObject(
                        new ResourceKey(type, content.namespace(), content.name()),
                        new Revision(revision),
                        new Revision(revision),
                        content));
    }

    private static ResourceKey key(ResourceType type, String name) {
        return new ResourceKey(type, CART.namespace(), name);
    }

    private static String export() {
        return "{\"metadata\":{\"namespace\":\"boutique\",\"name\":\"cart\"}}";
    }

    private static String service(String cluster, String rest) {
        return """
        {"metadata":{"namespace":"boutique","name":"cart.%s"},
         "spec":{"service":"cart","cluster":"%s",%s}}
        """
                .formatted(cluster, cluster, rest);
    }

    private static String member(String name, String ready) {
        return member(name, ready, Instant.parse("2026-01-01T00:00:00Z"));
    }

    private static String member(String name, String ready, Instant since) {
        return """
        {"metadata":{"name":"%s"},"spec":{"endpoint":"https://127.0.0.1:6443"},
         "status":{"conditions":[{"type":"Ready","status":"%s","reason":"","message":"",
          "lastTransitionTime":"%s"}]}}
        """
                .formatted(name, ready, since);
    }
}
