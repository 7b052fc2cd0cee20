package dev.portolan.discovery.routing;

import static dev.portolan.discovery.service.ServiceFixture.aService;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.routing.ExporterSelector.Candidate;
import dev.portolan.discovery.routing.ExporterSelector.HealthTier;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests the choice and order of members in a DNS answer: only the best health tier is chosen,
 * nearest first.
 *
 * <p>{@code exportedBy} takes the member, its readiness, its ready and total endpoints, and its
 * gateway. {@code RoutingPreference} takes the load percentage that counts as overloaded, and the
 * query's slot, one of ten groups over which queries are spread.
 */
class ExporterSelectorTest {
    private static final Optional<ClusterName> FROM_DUB = Optional.of(new ClusterName("dub"));
    private static final LatencyMatrix LATENCY =
            new LatencyMatrix(
                    Map.of(
                            new ClusterName("dub"),
                            Map.of(
                                    new ClusterName("fra"),
                                    25.2,
                                    new ClusterName("ams"),
                                    24.9,
                                    new ClusterName("tyo"),
                                    210.0)));

    private static final NetworkPaths ALL_REACHABLE = NetworkPaths.allReachable(LATENCY);

    /** {@code fra} is unreachable from {@code dub}. */
    private static final NetworkPaths PARTITIONED =
            new NetworkPaths(
                    LATENCY,
                    Map.of(new ClusterName("dub"), Set.of(new ClusterName("fra"))),
                    Map.of());

    @Test
    void theNearestMemberComesFirst() {
        var service =
                aService("cart")
                        .exportedBy("tyo", true, 9, 9, "127.20.3.10")
                        .exportedBy("fra", true, 1, 1, "127.20.1.10")
                        .exportedBy("dub", true, 1, 1, "127.20.2.10")
                        .build();

        assertThat(names(order(service, FROM_DUB))).containsExactly("dub", "fra", "tyo");
    }

    @Test
    void breaksLatencyTiesByReadyEndpoints() {
        var service =
                aService("cart")
                        .exportedBy("fra", true, 3, 3, "127.20.1.10")
                        .exportedBy("ams", true, 2, 2, "127.20.2.10")
                        .build();

        assertThat(names(order(service, FROM_DUB))).containsExactly("fra", "ams");
        assertThat(names(order(service, Optional.empty()))).containsExactly("fra", "ams");
    }

    @Test
    void aMemberAtAnUnknownDistanceComesAfterMeasuredOnes() {
        var service =
                aService("cart")
                        .exportedBy("nrt", true, 9, 9, "127.20.4.10")
                        .exportedBy("tyo", true, 1, 1, "127.20.3.10")
                        .build();

        assertThat(names(order(service, FROM_DUB))).containsExactly("tyo", "nrt");
    }

    @Test
    void omitsUnreadyMembersWithAReason() {
        var service =
                aService("cart")
                        .exportedBy("dub", false, 2, 2, "127.20.2.10")
                        .exportedBy("fra", true, 0, 2, "127.20.1.10")
                        .exportedBy("tyo", true, 1, 2, "127.20.3.10")
                        .build();

        List<Candidate> order = order(service, FROM_DUB);

        assertThat(names(order)).containsExactly("tyo", "dub", "fra");
        assertThat(order).extracting(Candidate::chosen).containsExactly(true, false, false);
        assertThat(order)
                .extracting(Candidate::reason)
                .containsExactly(
                        "210 ms away, 1 of 2 endpoints ready",
                        "left out: the member is not Ready",
                        "left out: it has no ready endpoint");
    }

    @Test
    void fallsBackToLastKnownEndpointsIfNoMemberIsHealthy() {
        var service =
                aService("cart")
                        .exportedBy("tyo", false, 2, 2, "127.20.3.10")
                        .exportedBy("fra", false, 2, 2, "127.20.1.10")
                        .exportedBy("dub", true, 0, 2, "127.20.2.10")
                        .build();

        List<Candidate> order = order(service, FROM_DUB);

        assertThat(names(order)).containsExactly("fra", "tyo", "dub");
        assertThat(order).extracting(Candidate::chosen).containsExactly(true, true, false);
        assertThat(order.getFirst().tier()).isEqualTo(HealthTier.LAST_KNOWN);
    }

    @Test
    void theOrderDoesNotDependOnTheOrderOfTheInput() {
        var amsFirst =
                aService("cart")
                        .exportedBy("ams", true, 2, 2, "a")
                        .exportedBy("fra", true, 2, 2, "b")
                        .build();
        var fraFirst =
                aService("cart")
                        .exportedBy("fra", true, 2, 2, "b")
                        .exportedBy("ams", true, 2, 2, "a")
                        .build();

        assertThat(names(order(amsFirst, FROM_DUB))).isEqualTo(names(order(fraFirst, FROM_DUB)));
    }

    @Test
    void omitsOverloadedAndDrainedMembersWhileAnotherIsHealthy() {
        var service =
                aService("cart")
                        .exportedBy("dub", new MemberAvailability(true, false, 85), "127.20.2.10")
                        .exportedBy("fra", new MemberAvailability(true, true, 0), "127.20.1.10")
                        .exportedBy("tyo", new MemberAvailability(true, false, 75), "127.20.3.10")
                        .build();

        List<Candidate> order =
                order(service, FROM_DUB, ALL_REACHABLE, new RoutingPreference(80, 0));
        assertThat(order)
                .extracting(Candidate::reason)
                .containsExactly(
                        "210 ms away, 1 of 1 endpoint ready",
                        "left out: overloaded at 85% utilization, 0 ms away",
                        "left out: the member is drained, 25 ms away");
        assertThat(order(service, FROM_DUB, ALL_REACHABLE, new RoutingPreference(70, 0)))
                .extracting(Candidate::chosen)
                .as("both dub and tyo are overloaded")
                .containsExactly(true, true, false);
    }

    @Test
    void aServiceCanBeDrainedInOneMemberAlone() {
        var service =
                aService("cart")
                        .exportedBy("fra", MemberAvailability.READY, "127.20.1.10")
                        .drained()
                        .exportedBy("tyo", MemberAvailability.READY, "127.20.3.10")
                        .build();

        assertThat(order(service, FROM_DUB))
                .extracting(Candidate::reason)
                .containsExactly(
                        "210 ms away, 1 of 1 endpoint ready",
                        "left out: the service there is drained, 25 ms away");
    }

    @Test
    void omitsUnreachableMemberOnlyForAffectedClients() {
        var service =
                aService("cart")
                        .exportedBy("fra", true, 2, 2, "127.20.1.10")
                        .exportedBy("tyo", true, 1, 1, "127.20.3.10")
                        .build();

        assertThat(order(service, FROM_DUB, PARTITIONED, RoutingPreference.ANY))
                .extracting(Candidate::cluster, Candidate::chosen, Candidate::reason)
                .containsExactly(
                        tuple(new ClusterName("tyo"), true, "210 ms away, 1 of 1 endpoint ready"),
                        tuple(
                                new ClusterName("fra"),
                                false,
                                "left out: its gateway cannot be reached from here"));
        assertThat(names(order(service, Optional.empty(), PARTITIONED, RoutingPreference.ANY)))
                .containsExactly("fra", "tyo");
    }

    @Test
    void selectsUnreachableMemberAsALastResort() {
        var service =
                aService("cart")
                        .exportedBy("fra", true, 2, 2, "127.20.1.10")
                        .exportedBy("tyo", true, 0, 1, "127.20.3.10")
                        .build();

        assertThat(order(service, FROM_DUB, PARTITIONED, RoutingPreference.ANY))
                .extracting(Candidate::tier, Candidate::chosen)
                .containsExactly(
                        tuple(HealthTier.UNREACHABLE, true), tuple(HealthTier.UNUSABLE, false));
    }

    @Test
    void prefersUnreadyMemberToOneThatTheClientCannotReach() {
        var service =
                aService("cart")
                        .exportedBy("fra", true, 2, 2, "127.20.1.10")
                        .exportedBy("tyo", false, 1, 1, "127.20.3.10")
                        .build();

        assertThat(order(service, FROM_DUB, PARTITIONED, RoutingPreference.ANY))
                .extracting(Candidate::tier, Candidate::chosen)
                .containsExactly(
                        tuple(HealthTier.LAST_KNOWN, true), tuple(HealthTier.UNREACHABLE, false));
    }

    @Test
    void memberInSlowStartAppearsOnlyInItsSlots() {
        var service =
                aService("cart")
                        .exportedBy("fra", true, 1, 1, "127.20.1.10")
                        .inSlowStart(3)
                        .exportedBy("tyo", true, 1, 1, "127.20.3.10")
                        .build();

        for (int slot = 0; slot <= RoutingPreference.LAST_SLOT; slot++) {
            assertThat(order(service, FROM_DUB, ALL_REACHABLE, new RoutingPreference(101, slot)))
                    .as("slot %d", slot)
                    .filteredOn(Candidate::chosen)
                    .extracting(candidate -> candidate.cluster().value())
                    .isEqualTo(slot < 3 ? List.of("fra", "tyo") : List.of("tyo"));
        }
        assertThat(
                        order(service, FROM_DUB, ALL_REACHABLE, new RoutingPreference(101, 9))
                                .getLast()
                                .reason())
                .isEqualTo("left out: in slow start, included in 3 of 10 answers, 25 ms away");
    }

    private static List<Candidate> order(ImportedService service, Optional<ClusterName> origin) {
        return order(service, origin, ALL_REACHABLE, RoutingPreference.ANY);
    }

    private static List<Candidate> order(
            ImportedService service,
            Optional<ClusterName> origin,
            NetworkPaths paths,
            RoutingPreference preference) {
        return ExporterSelector.order(service, origin, paths, preference);
    }

    private static List<String> names(List<Candidate> candidates) {
        return candidates.stream().map(candidate -> candidate.cluster().value()).toList();
    }
}
