package dev.portolan.dns.plugin.portolan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ClientNetworks;
import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.fixture.Requests;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.zone.Rules;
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
 * Tests for which clients, and for how long, a cached cluster set response may be reused.
 */
final class HoldingTest {
    private static final Duration LONGEST = Duration.ofHours(1);
    private static final ClusterName FRA = new ClusterName("fra");

    private final Source source = new Source();
    private final PortolanPlugin plugin =
            new PortolanPlugin(
                    "portolan",
                    new PortolanSettings(
                            List.of(DomainName.parse("clusterset.local.")),
                            Schema.MCS,
                            5,
                            true,
                            Optional.empty(),
                            new PortolanSettings.Choice(
                                    80, Preference.Nearest.FIRST, 9, false, false, LONGEST),
                            Rules.COREDNS,
                            List.of()),
                    source,
                    ClientLocation.anywhere(),
                    new Random(1));

    /**
 * A catalog source whose revision and staleness the test controls.
 */
    private static final class Source implements CatalogSource {
        private ServiceCatalog catalog = at(7);
        private Duration staleness = Duration.ZERO;

        static ServiceCatalog at(long revision) {
            return ServiceCatalog.of(
                    new Revision(revision),
                    List.of(ChoiceTest.cart(ChoiceTest.exporter(FRA, 0, "192.0.2.1"))),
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
    void anAnswerIsForAllClientsAtOnePlace() throws Exception {
        Reply.Repeat answer = ask();

        assertThat(answer.isGoodFor(address("127.0.0.7"))).isTrue();
        assertThat(answer.isGoodFor(address("10.1.2.3"))).isFalse();
    }

    @Test
    void whatMayBeOutOfDateIsGivenAgainUntilItIsConfirmedOrTooOld() throws Exception {
        Reply.Repeat fresh = ask();
        source.staleness = Duration.ofMinutes(1);
        assertThat(holds(fresh)).as("response without a stale marker").isFalse();

        Reply.Repeat stale = ask();
        assertThat(holds(stale)).isTrue();
        source.staleness = LONGEST.plusSeconds(1);
        assertThat(holds(stale)).as("beyond the staleness limit").isFalse();
        source.staleness = Duration.ZERO;
        assertThat(holds(stale)).as("confirmed").isFalse();
        assertThat(holds(fresh)).isTrue();
    }

    @Test
    void whatMayBeOutOfDateNamesItsRevisionAndEndsWithIt() throws Exception {
        source.staleness = Duration.ofMinutes(1);
        Reply.Repeat stale = ask();

        source.catalog = Source.at(8);

        assertThat(holds(stale)).isFalse();
    }

    private Reply.Repeat ask() {
        Query query = Query.of(DomainName.parse("cart.shop.svc.clusterset.local."), RecordType.A);
        Reply reply =
                plugin.serve(
                        Requests.of(query),
                        _ -> {
                            throw new AssertionError("the query must not reach the next plugin");
                        });
        assertThat(reply.answers()).hasSize(1);
        return reply.delivery().repeat().orElseThrow();
    }

    private static boolean holds(Reply.Repeat answer) throws UnknownHostException {
        return answer.isGoodFor(address("127.0.0.1"));
    }

    private static InetAddress address(String text) throws UnknownHostException {
        return InetAddress.getByName(text);
    }
}
