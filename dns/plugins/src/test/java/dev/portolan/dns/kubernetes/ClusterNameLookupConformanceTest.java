package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.ConformanceCases;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.NameLookupResult.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks name parsing, endpoint labels, metadata and service lookup against CoreDNS's test tables.
 */
class ClusterNameLookupConformanceTest {
    private static final Map<String, String> EXCLUDED =
            ConformanceCases.exclusions("kubernetes-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final ClusterDnsSettings SETTINGS =
            new ClusterDnsSettings(
                    List.of(
                            DomainName.parse("interwebs.test."),
                            DomainName.parse("clusterset.test.")),
                    List.of(DomainName.parse("clusterset.test.")),
                    5,
                    ClusterDnsSettings.PodMode.DISABLED,
                    false,
                    false,
                    false,
                    Set.of(),
                    List.of());

    static Stream<Case> parseCases() {
        return cases("kubernetes-name-parse");
    }

    static Stream<Case> endpointLabelCases() {
        return cases("kubernetes-endpoint-hostname");
    }

    static Stream<Case> lookupCases() {
        return cases("kubernetes-services");
    }

    static Stream<Case> externalCases() {
        return cases("kubernetes-external");
    }

    static Stream<Case> metadataCases() {
        return cases("kubernetes-metadata");
    }

    private static Stream<Case> cases(String kind) {
        return ConformanceCases.select("dns", json -> json.path("kind").asText().equals(kind))
                .stream()
                .filter(json -> !EXCLUDED.containsKey(json.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("parseCases")
    void parsesQueryNames(Case testCase) {
        JsonNode fields = testCase.fields();
        var scheme =
                new ClusterQueryName.NamingScheme(
                        fields.path("multicluster").asBoolean(), fields.path("zonal").asBoolean());
        List<String> labels =
                DomainName.parse(fields.path("query").asText())
                        .labelsBelow(DomainName.parse("inter.webs.tests."));

        Optional<ClusterQueryName> name = ClusterQueryName.parse(labels, scheme);

        Optional<String> parts =
                name.map(queryName ->
                        String.join(
                                ".",
                                queryName.port(),
                                queryName.protocol(),
                                queryName.endpoint(),
                                queryName.cluster(),
                                queryName.service(),
                                queryName.namespace(),
                                queryName.kind()));
        assertThat(parts)
                .isEqualTo(
                        Optional.ofNullable(fields.get("expected"))
                                .map(JsonNode::asText)
                                .map(text -> text.replace("\\.", ".")));
        assertThat(
                        name.flatMap(ClusterQueryName::topology)
                                .map(ClusterQueryName.TopologyFilter::zone)
                                .orElse(""))
                .isEqualTo(fields.path("zone").asText());
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("metadataCases")
    void providesQueryMetadata(Case testCase) {
        DomainName clusterZone = DomainName.parse("cluster.local.");
        DomainName clusterSetZone = DomainName.parse("clusterset.local.");
        var settings =
                new ClusterDnsSettings(
                        List.of(clusterZone, clusterSetZone),
                        List.of(clusterSetZone),
                        5,
                        ClusterDnsSettings.PodMode.VERIFIED,
                        false,
                        false,
                        false,
                        Set.of(),
                        List.of());
        var cluster =
                new ServedCluster(
                        settings, new ClusterIndexUpdater(() -> Instant.EPOCH), List.of());
        var metadata =
                new KubernetesQueryMetadata(
                        cluster,
                        DomainName.parse(testCase.json().path("qname").asText()),
                        InetAddress.getLoopbackAddress());

        testCase.fields()
                .path("Md")
                .properties()
                .forEach(entry ->
                        assertThat(metadata.value(entry.getKey()))
                                .as(entry.getKey())
                                .contains(entry.getValue().asText()));
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("endpointLabelCases")
    void derivesEndpointLabels(Case testCase) {
        JsonNode fields = testCase.fields();
        String ip = fields.path("ip").asText();
        var endpoint =
                new Endpoint(
                        InetAddress.ofLiteral(ip),
                        ip,
                        fields.path("hostname").asText(),
                        fields.path("podName").asText(),
                        "");

        assertThat(endpoint.label(fields.path("endpointNameMode").asBoolean()))
                .isEqualTo(fields.path("expected").asText());
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("lookupCases")
    void looksUpServiceTargets(Case testCase) throws UnknownHostException {
        DomainName name = DomainName.parse(testCase.json().path("qname").asText());
        DomainName zone = name.closestZone(SETTINGS.zones()).orElseThrow();
        int type = Type.value(testCase.json().path("qtype").asText());
        ClusterIndex index =
                ClusterDnsFixture.of(
                                testCase.json().path("cluster").asText("kubernetes.services_test"),
                                List.of("testns"))
                        .index();
        List<InetAddress> localAddresses = new ArrayList<>();
        for (JsonNode ip : testCase.fields().path("localIPs")) {
            localAddresses.add(InetAddress.ofLiteral(ip.path("args").path(0).asText()));
        }
        if (!localAddresses.isEmpty()) {
            Reply reply =
                    new ClusterZoneResponder(SETTINGS, index, localAddresses, "")
                            .answer(Query.of(name, type), zone, (_, _) -> Reply.drop(""));
            assertThat(reply.answers()).hasSize(testCase.json().path("answer").size());
            PASSED.incrementAndGet();
            return;
        }
        boolean clusterSet = SETTINGS.isClusterSet(zone);
        var queryName =
                ClusterQueryName.parse(
                                name.labelsBelow(zone),
                                new ClusterQueryName.NamingScheme(clusterSet, false))
                        .orElseThrow();

        Set<String> actual =
                switch (new ClusterNameLookup(SETTINGS, index).find(queryName, clusterSet)) {
                    case NameLookupResult.NxDomain _ -> Set.of();
                    case NameLookupResult.Alias alias ->
                            Set.of(alias.name() + " " + etcdKey(name.labelsBelow(zone), zone));
                    case NameLookupResult.Targets targets ->
                            targets.targets().stream()
                                    .map(target -> format(target, zone))
                                    .collect(Collectors.toSet());
                };

        Set<String> expected = new java.util.HashSet<>();
        for (JsonNode answer : testCase.json().path("answer")) {
            String host = answer.path("host").asText();
            String address =
                    ClusterIpParser.parse(host).map(InetAddress::getHostAddress).orElse(host);
            expected.add(address + " " + answer.path("key").asText());
        }
        assertThat(actual).isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    private static String format(Target target, DomainName zone) {
        return target.address().getHostAddress() + " " + etcdKey(target.labels(), zone);
    }

    /**
     * Formats a name as a key of CoreDNS's etcd plugin, such as {@code
     * /c/test/interwebs/svc/testns/svc1}.
     */
    private static String etcdKey(List<String> labels, DomainName zone) {
        return "/c/"
                + String.join("/", zone.labelsBelow(DomainName.ROOT).reversed())
                + "/"
                + String.join("/", labels.reversed());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("externalCases")
    void resolvesExternalAddresses(Case testCase) throws UnknownHostException {
        JsonNode fields = testCase.fields();
        var updater = new ClusterIndexUpdater(() -> Instant.EPOCH);
        ClusterDnsFixture.of(
                        testCase.json().path("cluster").asText("kubernetes.external"),
                        List.of("testns"))
                .publishTo(updater);
        updater.onSynced();
        DomainName zone = DomainName.parse("example.com.");
        var responder =
                new ExternalZoneResponder(
                        new ExternalZoneResponder.Settings(List.of(zone), "dns", 5, true),
                        new ServedCluster(SETTINGS, updater, List.of()),
                        "");
        DomainName name = DomainName.parse(fields.path("Qname").asText());

        Set<InetAddress> actual = new java.util.HashSet<>();
        for (int type : new int[] {RecordType.A, RecordType.AAAA}) {
            Reply reply = responder.answer(Query.of(name, type), zone, (_, _) -> Reply.drop(""));
            assertThat(ResponseCode.name(reply.code()))
                    .isEqualTo(Rcode.string(Rcode.value(testCase.json().path("rcode").asText())));
            for (ResourceRecord record : reply.answers()) {
                actual.add(InetAddress.getByAddress(record.dataCopy()));
            }
        }

        Set<InetAddress> expected = new java.util.HashSet<>();
        fields.path("Msg")
                .forEach(host -> expected.add(InetAddress.ofLiteral(host.path("Host").asText())));
        assertThat(actual).isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        ConformanceCases.report("dns-kubernetes-names", PASSED.get(), EXCLUDED.size());
    }

    record Case(JsonNode json) {
        JsonNode fields() {
            return json.path("fields");
        }

        @Override
        public String toString() {
            return json.path("id").asText() + " " + json.path("source").asText();
        }
    }
}
