package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.dns.conformance.Cases;
import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.Finding.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.condition.EnabledIf;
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
@EnabledIf("dev.portolan.dns.conformance.Cases#present")
class NamePartsConformanceTest {
    private static final Map<String, String> EXCLUDED = Cases.exclusions("kubernetes-excluded.txt");
    private static final AtomicInteger PASSED = new AtomicInteger();
    private static final NamesSettings SETTINGS =
            new NamesSettings(
                    List.of(
                            DomainName.parse("interwebs.test."),
                            DomainName.parse("clusterset.test.")),
                    List.of(DomainName.parse("clusterset.test.")),
                    5,
                    NamesSettings.Pods.DISABLED,
                    false,
                    false,
                    false,
                    Set.of(),
                    Optional.empty());

    static Stream<Case> parsedNames() {
        return cases("kubernetes-name-parse");
    }

    static Stream<Case> endpointNames() {
        return cases("kubernetes-endpoint-hostname");
    }

    static Stream<Case> foundServices() {
        return cases("kubernetes-services");
    }

    static Stream<Case> outsideServices() {
        return cases("kubernetes-external");
    }

    static Stream<Case> describedQueries() {
        return cases("kubernetes-metadata");
    }

    private static Stream<Case> cases(String kind) {
        return Cases.select("dns-cases.json", json -> json.path("kind").asText().equals(kind))
                .stream()
                .filter(json -> !EXCLUDED.containsKey(json.path("id").asText()))
                .map(Case::new);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("parsedNames")
    void takesNamesApart(Case given) {
        JsonNode fields = given.fields();
        var scheme =
                new AskedName.Scheme(
                        fields.path("multicluster").asBoolean(), fields.path("zonal").asBoolean());
        List<String> labels =
                DomainName.parse(fields.path("query").asText())
                        .labelsBelow(DomainName.parse("inter.webs.tests."));

        Optional<AskedName> name = AskedName.parse(labels, scheme);

        Optional<String> parts =
                name.map(asked ->
                        String.join(
                                ".",
                                asked.port(),
                                asked.protocol(),
                                asked.endpoint(),
                                asked.cluster(),
                                asked.service(),
                                asked.namespace(),
                                asked.kind()));
        assertThat(parts)
                .isEqualTo(
                        Optional.ofNullable(fields.get("expected"))
                                .map(JsonNode::asText)
                                .map(text -> text.replace("\\.", ".")));
        assertThat(name.flatMap(AskedName::topology).map(AskedName.Topology::zone).orElse(""))
                .isEqualTo(fields.path("zone").asText());
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("describedQueries")
    void tellsOfAQuery(Case given) {
        DomainName home = DomainName.parse("cluster.local.");
        DomainName set = DomainName.parse("clusterset.local.");
        var settings =
                new NamesSettings(
                        List.of(home, set),
                        List.of(set),
                        5,
                        NamesSettings.Pods.VERIFIED,
                        false,
                        false,
                        false,
                        Set.of(),
                        Optional.empty());
        var cluster = new ServedCluster(settings, new ClusterFeed(() -> Instant.EPOCH), List.of());
        var facts =
                new QueryFacts(
                        cluster,
                        DomainName.parse(given.json().path("qname").asText()),
                        InetAddress.getLoopbackAddress());

        given.fields()
                .path("Md")
                .properties()
                .forEach(fact ->
                        assertThat(facts.value(fact.getKey()))
                                .as(fact.getKey())
                                .contains(fact.getValue().asText()));
        PASSED.incrementAndGet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("endpointNames")
    void callsEndpoints(Case given) {
        JsonNode fields = given.fields();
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
    @MethodSource("foundServices")
    void findsWhatIsBehindAName(Case given) throws UnknownHostException {
        DomainName name = DomainName.parse(given.json().path("qname").asText());
        DomainName zone = ServedCluster.longest(SETTINGS.zones(), name).orElseThrow();
        int type = Type.value(given.json().path("qtype").asText());
        ClusterIndex index =
                ClusterFixture.of("kubernetes.services_test", List.of("testns")).index();
        List<InetAddress> own = new ArrayList<>();
        for (JsonNode ip : given.fields().path("localIPs")) {
            own.add(InetAddress.ofLiteral(ip.path("args").path(0).asText()));
        }
        if (!own.isEmpty()) {
            Reply reply =
                    new ClusterNames(SETTINGS, index, own, "")
                            .answer(Query.of(name, type), zone, (_, _) -> Reply.silence(""));
            assertThat(reply.answers()).hasSize(given.json().path("answer").size());
            PASSED.incrementAndGet();
            return;
        }
        boolean clusterSet = SETTINGS.isClusterSet(zone);
        var asked =
                AskedName.parse(name.labelsBelow(zone), new AskedName.Scheme(clusterSet, false))
                        .orElseThrow();

        Set<String> found =
                switch (new Finder(SETTINGS, index).find(asked, clusterSet)) {
                    case Finding.NoName _ -> Set.of();
                    case Finding.Alias alias ->
                            Set.of(alias.name() + " " + key(name.labelsBelow(zone), zone));
                    case Finding.Targets targets ->
                            targets.targets().stream()
                                    .map(target -> text(target, zone))
                                    .collect(Collectors.toSet());
                };

        Set<String> expected = new java.util.HashSet<>();
        for (JsonNode answer : given.json().path("answer")) {
            String host = answer.path("host").asText();
            String address = IpText.parse(host).map(InetAddress::getHostAddress).orElse(host);
            expected.add(address + " " + answer.path("key").asText());
        }
        assertThat(found).isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    private static String text(Target target, DomainName zone) {
        return target.address().getHostAddress() + " " + key(target.labels(), zone);
    }

    /**
 * Formats a name as a key of CoreDNS's etcd plugin, such as {@code /c/test/interwebs/svc/testns/svc1}.
 */
    private static String key(List<String> labels, DomainName zone) {
        return "/c/"
                + String.join("/", zone.labelsBelow(DomainName.ROOT).reversed())
                + "/"
                + String.join("/", labels.reversed());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("outsideServices")
    void findsWhatClientsOutsideReach(Case given) throws UnknownHostException {
        JsonNode fields = given.fields();
        var feed = new ClusterFeed(() -> Instant.EPOCH);
        ClusterFixture.of("kubernetes.external", List.of("testns")).tell(feed);
        feed.synced();
        DomainName zone = DomainName.parse("example.com.");
        var names =
                new OutsideNames(
                        new OutsideNames.Settings(List.of(zone), "dns", 5, true),
                        new ServedCluster(SETTINGS, feed, List.of()),
                        "");
        DomainName name = DomainName.parse(fields.path("Qname").asText());

        Set<InetAddress> found = new java.util.HashSet<>();
        for (int type : new int[] {RecordType.A, RecordType.AAAA}) {
            Reply reply = names.answer(Query.of(name, type), zone, (_, _) -> Reply.silence(""));
            assertThat(ResponseCode.name(reply.code()))
                    .isEqualTo(Rcode.string(Rcode.value(given.json().path("rcode").asText())));
            for (ResourceRecord record : reply.answers()) {
                found.add(InetAddress.getByAddress(record.dataCopy()));
            }
        }

        Set<InetAddress> expected = new java.util.HashSet<>();
        fields.path("Msg")
                .forEach(host -> expected.add(InetAddress.ofLiteral(host.path("Host").asText())));
        assertThat(found).isEqualTo(expected);
        PASSED.incrementAndGet();
    }

    @AfterAll
    static void report() {
        Cases.report("dns-kubernetes-names", PASSED.get(), EXCLUDED.size());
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
