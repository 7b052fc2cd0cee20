package dev.portolan.dns.plugin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.DnsOptions;
import dev.portolan.dns.DnsServer;
import dev.portolan.dns.corefile.Corefile;
import dev.portolan.dns.fixture.TestPluginChain;
import dev.portolan.dns.kubernetes.ClusterDnsFixture;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Tests behavior of the {@code kubernetes} plugin that the CoreDNS conformance cases do not cover.
 */
class KubernetesPluginTest {
    private static final ClusterDnsFixture CLUSTER =
            new ClusterDnsFixture()
                    .namespace("shop")
                    .object("Service", "shop/db", "{spec:{clusterIPs:['None']}}")
                    .object(
                            "EndpointSlice",
                            "shop/db-1",
                            """
                            {labels:{'kubernetes.io/service-name':'db',
                                     'multicluster.kubernetes.io/service-name':'db',
                                     'multicluster.kubernetes.io/source-cluster':'fra'},
                             endpoints:[
                              {addresses:['10.1.0.7'],targetRef:{kind:'Pod',name:'db-0'}},
                              {addresses:['10.1.0.8'],conditions:{ready:false}}],
                             ports:[{name:'sql',port:5432}]}
                            """)
                    .object("ServiceImport", "shop/db", "{spec:{type:'Headless'}}")
                    .object("Service", "shop/idle", "{spec:{clusterIPs:['None']}}")
                    .object("ServiceImport", "shop/idle", "{spec:{type:'Headless'}}")
                    .object(
                            "ServiceImport",
                            "shop/far",
                            "{spec:{type:'ClusterSetIP',ips:['10.9.0.1']}}")
                    .object(
                            "Service",
                            "shop/one",
                            "{spec:{type:'ExternalName',externalName:'two.shop.svc.cluster.local'}}")
                    .object(
                            "Service",
                            "shop/two",
                            "{spec:{type:'ExternalName',externalName:'one.shop.svc.cluster.local'}}")
                    .object(
                            "Service",
                            "shop/lost",
                            "{spec:{type:'ExternalName',externalName:'gone.shop.svc.cluster.local'}}")
                    .object("Service", "shop/dns", "{spec:{clusterIPs:['10.0.0.10']}}")
                    .object(
                            "EndpointSlice",
                            "shop/dns-1",
                            """
                            {labels:{'kubernetes.io/service-name':'dns'},
                             endpoints:[{addresses:['127.0.0.1']}]}
                            """);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    db.shop.svc.cluster.local          | A   | 10.1.0.7
                    db-0.db.shop.svc.cluster.local     | A   | 10.1.0.7
                    db-0.fra.db.shop.svc.set.local     | A   | 10.1.0.7
                    db-0.db.shop.svc.set.local         | A   | NXDOMAIN
                    idle.shop.svc.cluster.local        | A   | NXDOMAIN
                    idle.shop.svc.set.local            | A   | NXDOMAIN
                    1.0.9.10.in-addr.arpa              | PTR | far.shop.svc.set.local.
                    7.0.1.10.in-addr.arpa              | PTR | db-0.db.shop.svc.cluster.local.
                    8.0.1.10.in-addr.arpa              | PTR | NXDOMAIN
                    10.0.0.10.in-addr.arpa             | PTR | dns.shop.svc.cluster.local.
                    cluster.local                      | NS  | dns.shop.svc.cluster.local.
                    one.shop.svc.cluster.local         | A   | NOERROR
                    lost.shop.svc.cluster.local        | A   | NOERROR
                    db.shop.svc.in-addr.arpa           | A   | NXDOMAIN
                    shop.svc.in-addr.arpa              | A   | NXDOMAIN
                    z.pin._zone.db.shop.svc.cluster.local   | TXT | NOERROR
                    z.pin._zone.gone.shop.svc.cluster.local | TXT | NXDOMAIN
                    """)
    void resolvesLocalImportedAndReverseNames(String name, String type, String expected) {
        TestPluginChain chain =
                TestPluginChain.of(
                        """
                        . {
                            bind 127.0.0.1
                            kubernetes cluster.local set.local in-addr.arpa {
                                multicluster set.local
                                endpoint_pod_names
                                zonal
                            }
                        }
                        """,
                        CLUSTER.source(),
                        TestPluginChain::fallthroughReply);

        Reply reply = chain.query(Query.of(DomainName.parse(name), Type.value(type)));

        String actual =
                reply.answers().isEmpty()
                        ? ResponseCode.name(reply.code())
                        : lastField(reply.answers().getFirst());
        assertThat(actual).isEqualTo(expected);
    }

    private static String lastField(ResourceRecord record) {
        String[] words = record.toString().split("\\s+");
        return words[words.length - 1];
    }

    @Test
    void missingExternalNameTargetFallsThrough() {
        TestPluginChain chain =
                TestPluginChain.of(
                        ". {\nkubernetes cluster.local {\nfallthrough\n}\n}",
                        CLUSTER.source(),
                        request ->
                                Reply.answer(
                                        "next",
                                        List.of(
                                                ResourceRecord.address(
                                                        request.query().name(),
                                                        30,
                                                        new byte[] {10, 9, 9, 9})),
                                        List.of()));

        Reply reply =
                chain.query(Query.of(DomainName.parse("lost.shop.svc.cluster.local."), Type.A));

        assertThat(reply.answers())
                .extracting(KubernetesPluginTest::lastField)
                .containsExactly("gone.shop.svc.cluster.local.", "10.9.9.9");
    }

    @Test
    void becomesReadyAfterInitialSync() {
        String corefile = ". {\nkubernetes cluster.local {\nstartup_timeout 0s\n}\n}";

        assertThat(
                        TestPluginChain.of(
                                        corefile,
                                        KubernetesSource.NONE,
                                        TestPluginChain::fallthroughReply)
                                .unreadyPlugins())
                .containsExactly("kubernetes");
        assertThat(
                        TestPluginChain.of(
                                        corefile,
                                        CLUSTER.source(),
                                        TestPluginChain::fallthroughReply)
                                .unreadyPlugins())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubernetes", "k8s_external", "autopath"})
    void manualPageExampleIsValid(String plugin) throws IOException {
        String[] parts = readManualPage(plugin).split("## Examples\\s*~~~\\n|~~~\\s*$");

        assertThat(DnsServer.check(Corefile.parse(parts[1]), DnsOptions.DEFAULT)).isEmpty();
    }

    @Test
    void anApexThatIsNoLabelIsRefusedAtTheStart() {
        var corefile =
                Corefile.parse(
                        ". {\nkubernetes\nk8s_external {\napex " + "x".repeat(64) + "\n}\n}");

        assertThat(DnsServer.check(corefile, DnsOptions.DEFAULT))
                .singleElement()
                .asString()
                .contains("must be a DNS label");
    }

    private static String readManualPage(String plugin) throws IOException {
        return Files.readString(
                Path.of("src/main/java/dev/portolan/dns/plugin", plugin, "README.md"));
    }
}
