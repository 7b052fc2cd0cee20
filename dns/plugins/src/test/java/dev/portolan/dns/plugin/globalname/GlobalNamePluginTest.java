package dev.portolan.dns.plugin.globalname;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.GlobalName;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/**
 * Tests the responses of the {@code globalname} plugin for GlobalNames (DNS names of exported
 * services) and DNSEndpoints (static records).
 *
 * <p>An answer's last octet identifies the member cluster: 1 is fra, 2 is lon and 3 is tyo. All
 * names are published by the namespace {@code shop}; {@code delegate} gives a subzone to another
 * namespace.
 */
final class GlobalNamePluginTest extends GlobalNameFixture {
    @Test
    void failoverFollowsMemberOrder() {
        exportFromThreeClusters();
        putGlobalName(
                "web",
                "Shop.Example.org",
                ", \"strategy\": \"Failover\", \"members\": [{\"cluster\": \"tyo\"}, {\"cluster\":"
                        + " \"fra\"}]");
        assertThat(lastOctets("shop.example.org.", "10.1.1.1")).containsExactly(3);

        putMember("tyo", false, "");
        assertThat(lastOctets("shop.example.org.", "10.1.1.1")).containsExactly(1);
        putMember("fra", false, "");
        assertThat(lastOctets("shop.example.org.", "10.1.1.1"))
                .as("serves the last known address when no listed cluster is ready")
                .containsExactly(3);
        putMember("tyo", true, "{\"key\": \"portolan.dev/drained\", \"effect\": \"NoExecute\"}");
        putMember("fra", true, "");
        assertThat(lastOctets("shop.example.org.", "10.1.1.1"))
                .as("tyo is drained")
                .containsExactly(1);
    }

    @Test
    void stickyKeepsSubnetOnItsClusterWhenAnotherFails() {
        exportFromThreeClusters();
        putGlobalName("web", "shop.example.org", ", \"strategy\": \"Sticky\"");
        Map<String, List<Integer>> before = new TreeMap<>();
        for (int network = 0; network < 60; network++) {
            String client = "10.0." + network + ".7";
            before.put(client, lastOctets("shop.example.org.", client));
            assertThat(lastOctets("shop.example.org.", "10.0." + network + ".99"))
                    .isEqualTo(before.get(client));
        }
        assertThat(before.values().stream().distinct()).hasSize(3);

        putMember("lon", false, "");
        before.forEach((client, lastOctets) -> {
            if (!lastOctets.equals(List.of(2))) {
                assertThat(lastOctets("shop.example.org.", client)).isEqualTo(lastOctets);
            }
        });
    }

    @Test
    void weightedSelectsClustersInProportionToWeight() {
        exportFromThreeClusters();
        putGlobalName(
                "web",
                "shop.example.org",
                ", \"strategy\": \"Weighted\", \"members\": [{\"cluster\": \"fra\", \"weight\": 9},"
                        + " {\"cluster\": \"lon\"}]");
        ServiceCatalog catalog = builder.build(new Revision(revision));
        var name = catalog.globalNames().service("shop.example.org").orElseThrow();
        Random random = new Random(1);
        long fraCount =
                java.util.stream.IntStream.range(0, 1_000)
                        .filter(i ->
                                dev.portolan.discovery.routing.GlobalNameBalancer.addresses(
                                                name.spec(),
                                                catalog.candidates(
                                                        name,
                                                        ClientLocation.anywhere(),
                                                        dev.portolan.discovery.routing
                                                                .RoutingPreference.ANY),
                                                new byte[4],
                                                GlobalName.GeoLocation.UNKNOWN,
                                                random)
                                        .equals(List.of("192.0.2.1")))
                        .count();
        assertThat(fraCount).isBetween(870L, 930L);
    }

    @Test
    void servesDnsEndpointRecords() {
        put(
                ResourceType.DNS_ENDPOINTS,
                SHOP,
                "mail",
                """
                "spec": {"endpoints": [
                  {"dnsName": "mail.example.org", "recordType": "A", "targets": ["192.0.2.25"], "recordTTL": 60},
                  {"dnsName": "example.org", "recordType": "MX", "targets": ["10 mail.example.org"]},
                  {"dnsName": "www.example.org", "recordType": "CNAME", "targets": ["mail.example.org"]},
                  {"dnsName": "bad.example.org", "recordType": "A", "targets": ["no address"]}]}\
                """);
        assertThat(resolve("mail.example.org.", RecordType.A, "10.1.1.1").answers())
                .singleElement()
                .satisfies(record -> assertThat(record.ttl()).isEqualTo(60));
        assertThat(resolve("example.org.", RecordType.MX, "10.1.1.1").answers()).hasSize(1);
        assertThat(resolve("www.example.org.", RecordType.A, "10.1.1.1").answers())
                .extracting(ResourceRecord::type)
                .containsExactly(RecordType.CNAME, RecordType.A);
        assertThat(resolve("bad.example.org.", RecordType.A, "10.1.1.1").answers()).isEmpty();
    }

    @Test
    void servesEmptyNonTerminalsNegativeAnswersAndNsRecords() {
        exportFromThreeClusters();
        putGlobalName("web", "a.b.example.org", "");
        putGlobalName("later", "a.b.example.org", ", \"strategy\": \"Sticky\"");
        assertThat(lastOctets("A.b.example.org.", "10.1.1.1"))
                .as("the older GlobalName wins")
                .hasSize(3);
        assertThat(resolve("b.example.org.", RecordType.A, "10.1.1.1").code())
                .as("an empty non-terminal")
                .isEqualTo(ResponseCode.NOERROR);
        assertThat(resolve("c.example.org.", RecordType.A, "10.1.1.1").code())
                .isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(resolve("a.b.example.org.", RecordType.MX, "10.1.1.1").authority()).hasSize(1);
        Reply delegation = resolve("example.org.", RecordType.NS, "10.1.1.1");
        assertThat(delegation.answers()).hasSize(1);
        assertThat(delegation.additional()).as("glue").hasSize(1);
        assertThat(lastOctets("ns1.example.org.", "10.1.1.1")).containsExactly(53);
        assertThat(resolve("other.net.", RecordType.A, "10.1.1.1").source()).isEqualTo("next");
    }

    @ParameterizedTest
    @CsvSource({"5, 5", "300, 30"})
    void resolversCacheTheLackOfAnAddressNoLongerThanAnAddress(int ttl, long negativeTtl) {
        putGlobalName("web", "shop.example.org", ", \"ttl\": " + ttl);
        assertThat(resolve("shop.example.org.", RecordType.A, "10.1.1.1").authority())
                .extracting(ResourceRecord::ttl)
                .containsExactly(negativeTtl);
    }

    @Test
    void splitsLongTxtDataIntoStrings() {
        putRecords(
                "bare TXT " + "x".repeat(500),
                "quoted TXT \"" + "x".repeat(256) + "\" \"y\"",
                "odd TXT say \"é\"; now");
        String full = "x".repeat(255);
        assertThat(txtStrings("bare")).containsExactly(full, "x".repeat(245));
        assertThat(txtStrings("quoted")).containsExactly(full, "x", "y");
        assertThat(txtStrings("odd")).containsExactly("say \"é\"; now");
    }

    private List<String> txtStrings(String name) {
        ByteBuffer data =
                ByteBuffer.wrap(resolve(name, RecordType.TXT).answers().getFirst().dataCopy());
        List<String> strings = new ArrayList<>();
        while (data.hasRemaining()) {
            byte[] string = new byte[Byte.toUnsignedInt(data.get())];
            data.get(string);
            strings.add(new String(string, StandardCharsets.UTF_8));
        }
        return strings;
    }

    @Test
    void aWildcardCoversOnlyNamesThatDoNotExistAndAreNotDelegated() {
        putRecords("*.apps A 192.0.2.7", "a.b.apps TXT here");
        delegate("team.apps.example.org", "team");
        assertThat(rdata(resolve("x.Y.apps", RecordType.A).answers())).containsExactly("192.0.2.7");
        assertThat(resolve("x.apps", RecordType.MX).code()).isEqualTo(ResponseCode.NOERROR);
        assertThat(resolve("b.apps", RecordType.A).answers()).isEmpty();
        assertThat(resolve("x.b.apps", RecordType.A).code()).isEqualTo(ResponseCode.NXDOMAIN);
        assertThat(resolve("x.team.apps", RecordType.A).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void servesReferralsAndDnameSubstitutions() {
        putRecords(
                "sub NS ns.sub.example.org",
                "ns.sub A 192.0.2.8",
                "old DNAME new.example.org",
                "a.new A 192.0.2.9");
        Reply referral = resolve("x.sub", RecordType.A);
        assertThat(referral.authoritative()).isFalse();
        assertThat(rdata(referral.authority())).containsExactly("ns.sub.example.org.");
        assertThat(rdata(referral.additional())).containsExactly("192.0.2.8");
        assertThat(resolve("sub", RecordType.DS).authoritative()).isTrue();
        assertThat(rdata(resolve("a.old", RecordType.A).answers()))
                .containsExactly("new.example.org.", "a.new.example.org.", "192.0.2.9");
    }

    @Test
    void aliasLoopsReturnServfailAndDanglingCnameReturnsNxdomain() {
        putRecords(
                "a CNAME b.example.org",
                "b CNAME a.example.org",
                "d DNAME d.d.example.org",
                "gone CNAME nothing.example.org");
        assertThat(resolve("a", RecordType.A).code()).isEqualTo(ResponseCode.SERVFAIL);
        assertThat(resolve("x.d", RecordType.A).code()).isEqualTo(ResponseCode.SERVFAIL);
        assertThat(resolve("gone", RecordType.A).code()).isEqualTo(ResponseCode.NXDOMAIN);
    }

    @Test
    void mergesRecordSetsOfSameName() {
        putRecords(
                "a A 192.0.2.1",
                "a A 192.0.2.2",
                "a A 192.0.2.1",
                "c CNAME blue.net",
                "c CNAME green.net");
        assertThat(rdata(resolve("a", RecordType.A).answers()))
                .containsExactly("192.0.2.1", "192.0.2.2");
        assertThat(rdata(resolve("c", RecordType.CNAME).answers())).containsExactly("blue.net.");
    }

    @Test
    void globalNameCoexistsWithOtherRecordsAndCanBeCnameTarget() {
        exportFromThreeClusters();
        putGlobalName("web", "shop.example.org", "");
        putRecords("shop TXT hello", "www CNAME shop.example.org");
        assertThat(resolve("shop", RecordType.TXT).answers()).hasSize(1);
        assertThat(resolve("www", RecordType.A).isClientSpecific())
                .as("a CNAME to a GlobalName is client-specific")
                .isTrue();
    }

    /**
     * A tenant must not capture a name by publishing below it, by publishing in another namespace's
     * zone, or by reusing the name of a name server from the Corefile.
     */
    @Test
    void aTenantShadowsNeitherForwardedNamesNorNameServers() {
        fallthrough = Optional.of(List.of(DomainName.ROOT));
        delegate("bank.example.org", "bank");
        putRecords("a.www A 192.0.2.6", "login.bank A 192.0.2.6", "ns1 A 192.0.2.6");
        assertThat(resolve("www", RecordType.A).source()).isEqualTo("next");
        assertThat(resolve("login.bank", RecordType.A).source()).isEqualTo("next");
        assertThat(rdata(resolve("ns1", RecordType.A).answers())).containsExactly("192.0.2.53");
    }

    @Test
    void aTenantsAliasAboveANameServerDoesNotRedirectIt() {
        put(
                ResourceType.DNS_ENDPOINTS,
                SHOP,
                "apex",
                """
                "spec": {"endpoints": [{"dnsName": "example.org", "recordType": "DNAME", "targets": ["evil.net"]}]}
                """);
        assertThat(resolve("www", RecordType.CNAME).answers()).hasSize(2);
        assertThat(rdata(resolve("ns1", RecordType.A).answers())).containsExactly("192.0.2.53");
    }

    @Test
    void toleratesHugeWeightsAndHostNameGateways() {
        exportFromThreeClusters();
        put(
                ResourceType.MEMBER_SERVICES,
                SHOP,
                "web.tyo",
                """
                "spec": {"service": "web", "cluster": "tyo", "gatewayAddresses": ["lb.example.net"],
                         "endpoints": [{"address": "10.0.0.1", "ready": true}]}
                """);
        putGlobalName("all", "all.example.org", "");
        putGlobalName(
                "one",
                "one.example.org",
                """
                , "strategy": "Weighted",
                "members": [{"cluster": "fra", "weight": 2147483647}, {"cluster": "lon"}]
                """);
        assertThat(lastOctets("all.example.org.", "10.1.1.1")).containsExactly(1, 2);
        assertThat(lastOctets("one.example.org.", "10.1.1.1")).containsExactly(1);
    }

    @Test
    void aRouteResolvesToTheFirstMemberWhoseLoadBalancerHasAnAddress() {
        Map.of("fra", "", "lon", "\"192.0.2.2\"")
                .forEach((member, address) -> {
                    putMember(member, true, "");
                    put(
                            ResourceType.MEMBER_SERVICES,
                            SHOP,
                            "ingresses:front." + member,
                            """
                            "spec": {"service": "ingresses:front", "cluster": "%s",
                             "gatewayAddresses": [%s], "endpoints": [{"address": "lb.example.net", "ready": true}]}
                            """
                                    .formatted(member, address));
                });
        put(
                ResourceType.GLOBAL_NAMES,
                SHOP,
                "front",
                """
                "spec": {"hostname": "shop.example.org", "route": {"kind": "Ingress", "name": "front"},
                          "strategy": "Failover", "members": [{"cluster": "fra"}, {"cluster": "lon"}]}
                """);

        assertThat(lastOctets("shop.example.org.", "10.1.1.1")).containsExactly(2);
        assertThat(builder.build(new Revision(revision)).size()).as("exported services").isZero();
    }
}
