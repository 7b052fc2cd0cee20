package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.catalog.MergedServices;
import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.fixture.DnsTestRequests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.resource.Revision;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;

/**
 * Tests for which clients, and for how long, a cached cluster set response may be reused. Answers
 * depend on the member cluster that the client is in. While no Raft quorum confirms the catalog of
 * exported services, responses are marked as stale and quote its revision, so a change in either
 * staleness or revision invalidates them.
 */
final class ResponseValidityTest {
    private static final Duration MAX_STALENESS = Duration.ofHours(1);
    private static final ClusterName FRA = new ClusterName("fra");

    private final FakeCatalogSource source = new FakeCatalogSource();
    private final PortolanPlugin plugin =
            new PortolanPlugin(
                    "portolan",
                    new PortolanPluginSettings(
                            List.of(DomainName.parse("clusterset.local.")),
                            NamingSchema.MCS,
                            5,
                            true,
                            List.of(),
                            new PortolanPluginSettings.AnswerOptions(
                                    80,
                                    RoutingPreference.Nearest.FIRST,
                                    9,
                                    false,
                                    false,
                                    MAX_STALENESS),
                            AnswerRules.COREDNS,
                            List.of()),
                    source,
                    ClientLocation.anywhere(),
                    new Random(1));

    /** A catalog source whose revision and staleness the test controls. */
    private static final class FakeCatalogSource implements CatalogSource {
        private ServiceCatalog catalog = catalogAt(7);
        private Duration staleness = Duration.ZERO;

        static ServiceCatalog catalogAt(long revision) {
            return MergedServices.catalog(
                    new Revision(revision),
                    List.of(
                            AnswerSelectionTest.cart(
                                    AnswerSelectionTest.exporter(FRA, 0, "192.0.2.1"))),
                    ClientNetworks.of(Map.of(FRA, List.of("10.1.0.0/16"))),
                    new LatencyMatrix(Map.of()));
        }

        @Override
        public Optional<ServiceCatalog> current() {
            return Optional.of(catalog);
        }

        @Override
        public Duration staleness() {
            return staleness;
        }
    }

    @Test
    void responseIsValidOnlyForClientsAtSameLocation() throws Exception {
        Reply.ClientScope validity = queryValidity();

        assertThat(validity.includes(address("127.0.0.7"))).isTrue();
        assertThat(validity.includes(address("10.1.2.3"))).isFalse();
    }

    @Test
    void staleResponseIsValidUntilConfirmedOrTooStale() throws Exception {
        Reply.ClientScope fresh = queryValidity();
        source.staleness = Duration.ofMinutes(1);
        assertThat(isValid(fresh)).as("response without a stale marker").isFalse();

        Reply.ClientScope stale = queryValidity();
        assertThat(isValid(stale)).isTrue();
        source.staleness = MAX_STALENESS.plusSeconds(1);
        assertThat(isValid(stale)).as("beyond the staleness limit").isFalse();
        source.staleness = Duration.ZERO;
        assertThat(isValid(stale)).as("confirmed").isFalse();
        assertThat(isValid(fresh)).isTrue();
    }

    @Test
    void newRevisionInvalidatesStaleResponse() throws Exception {
        source.staleness = Duration.ofMinutes(1);
        Reply.ClientScope stale = queryValidity();

        source.catalog = FakeCatalogSource.catalogAt(8);

        assertThat(isValid(stale)).isFalse();
    }

    private Reply.ClientScope queryValidity() {
        Query query = Query.of(DomainName.parse("cart.shop.svc.clusterset.local."), RecordType.A);
        Reply reply =
                plugin.serve(
                        DnsTestRequests.of(query),
                        _ -> {
                            throw new AssertionError("the query must not reach the next plugin");
                        });
        assertThat(reply.answers()).hasSize(1);
        return reply.audience().scope().orElseThrow();
    }

    private static boolean isValid(Reply.ClientScope validity) throws UnknownHostException {
        return validity.includes(address("127.0.0.1"));
    }

    private static InetAddress address(String text) throws UnknownHostException {
        return InetAddress.getByName(text);
    }
}
