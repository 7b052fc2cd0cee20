package dev.portolan.scheduler.filter;

import static dev.portolan.model.fixture.FleetFixture.aFleet;
import static dev.portolan.model.fixture.MemberClusterFixture.TRANSITION_TIME;
import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aConfigMap;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.fixture.FleetFixture;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.fixture.WorkloadFixture;
import dev.portolan.model.placement.FleetView;
import dev.portolan.scheduler.fleet.FleetIndex;
import dev.portolan.scheduler.fleet.SchedulingContext;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Table-driven tests of the workload affinity and anti-affinity filters. {@code dub} and {@code
 * lon} share a region; {@code dub} and {@code fra} share a provider. Each row gives all three
 * results and the message for {@code fra}.
 */
final class WorkloadAffinityTableTest {
    private static final String DRAINED = "drained";

    private static FleetFixture fleet() {
        return aFleet(
                aCluster("dub").inRegion("aws", "west", "a"),
                aCluster("fra").inRegion("aws", "central", "a"),
                aCluster("lon").inRegion("gcp", "west", "b"));
    }

    private static FleetFixture drained(String cluster) {
        FleetFixture fleet = fleet();
        fleet.cluster(cluster).withTaint(DRAINED, "", Taint.Effect.NoExecute);
        return fleet;
    }

    private static WorkloadFixture web() {
        return aDeployment("web");
    }

    private static PolicyFixture policy() {
        return aPolicy("p");
    }

    static Stream<Arguments> affinity() {
        return Stream.of(
                row(
                        "allows only the matching workload's cluster",
                        fleet().withWorkload("db", "lon"),
                        web(),
                        policy().withAffinity("db", "cluster"),
                        "dub evict, fra evict, lon allow",
                        "no workload with app=db runs on fra, as PlacementPolicy shop/p requires;"
                                + " deployment/db runs on lon"),
                row(
                        "allows the matching workload's whole region",
                        fleet().withWorkload("db", "lon"),
                        web(),
                        policy().withAffinity("db", "region"),
                        "dub allow, fra evict, lon allow",
                        "no workload with app=db runs in the same region as fra, as PlacementPolicy"
                                + " shop/p requires; deployment/db runs on lon"),
                row(
                        "waits for a missing workload and keeps running replicas",
                        fleet(),
                        web().placedOn("fra", 1),
                        policy().withAffinity("db", "cluster"),
                        "dub keep_only, fra keep_only, lon keep_only",
                        "waits for a workload with app=db, but none is running"),
                row(
                        "the first workload that matches its own term may go anywhere",
                        fleet(),
                        web(),
                        policy().withAffinity("web", "cluster"),
                        "dub allow, fra allow, lon allow",
                        ""),
                row(
                        "each of two terms must hold",
                        fleet().withWorkload("db", "lon").withWorkload("cache", "lon", "fra"),
                        web(),
                        policy().withAffinity("cache", "cluster").withAffinity("db", "cluster"),
                        "dub evict, fra evict, lon allow",
                        "no workload with app=db runs on fra, as PlacementPolicy shop/p requires;"
                                + " deployment/db runs on lon"),
                row(
                        "does not follow a workload that must follow this one",
                        fleet().withWorkload(
                                        "db", "PlacementPolicy shop/db", true, List.of(), "lon"),
                        web().placedOn("fra", 1),
                        policy().withAffinity("db", "cluster"),
                        "dub keep_only, fra keep_only, lon allow",
                        "no workload with app=db runs on fra, as PlacementPolicy shop/p requires;"
                                + " deployment/db runs on lon"),
                row(
                        "ignores a cluster that the matching workload must leave",
                        drained("fra").withWorkload("db", "fra"),
                        web().placedOn("fra", 1),
                        policy().withAffinity("db", "cluster"),
                        "dub keep_only, fra evict, lon keep_only",
                        "fra has the taint drained:NoExecute, which PlacementPolicy shop/p does"
                                + " not tolerate"),
                row(
                        "stays in a region that is only partly drained",
                        drained("dub").withWorkload("db", "dub"),
                        web().placedOn("dub", 1),
                        policy().withAffinity("db", "region"),
                        "dub evict, fra evict, lon allow",
                        "no workload with app=db runs in the same region as fra, as PlacementPolicy"
                                + " shop/p requires; deployment/db runs on dub"),
                row(
                        "workloads of one policy leave a deselected cluster together",
                        fleet().withWorkload(
                                        "web", "PlacementPolicy shop/p", true, List.of(), "fra"),
                        aDeployment("web").placedOn("fra", 1),
                        policy().withAffinity("web", "cluster").onClusters("dub", "lon"),
                        "dub allow, fra evict, lon allow",
                        "PlacementPolicy shop/p names only dub and lon"),
                row(
                        "stays bound to a workload that another policy keeps in place",
                        fleet().withWorkload(
                                        "web", "PlacementPolicy shop/q", false, List.of(), "fra"),
                        aDeployment("web"),
                        policy().withAffinity("web", "cluster").onClusters("dub", "lon"),
                        "dub evict, fra evict, lon evict",
                        "PlacementPolicy shop/p names only dub and lon"),
                row(
                        "affinity does not apply to an object without pods",
                        fleet(),
                        aConfigMap("settings"),
                        policy().withAffinity("db", "cluster"),
                        "dub allow, fra allow, lon allow",
                        ""));
    }

    static Stream<Arguments> antiAffinity() {
        return Stream.of(
                row(
                        "rejects the matching workload's cluster",
                        fleet().withWorkload("batch", "fra"),
                        web(),
                        policy().withAntiAffinity("batch", "cluster"),
                        "dub allow, fra evict, lon allow",
                        "deployment/batch runs on fra, which violates the anti-affinity of"
                                + " PlacementPolicy shop/p"),
                row(
                        "rejects the matching workload's whole provider",
                        fleet().withWorkload("batch", "dub"),
                        web(),
                        policy().withAntiAffinity("batch", "provider"),
                        "dub evict, fra evict, lon allow",
                        "deployment/batch runs on dub, in the same provider as fra, which violates"
                                + " the anti-affinity of PlacementPolicy shop/p"),
                row(
                        "another workload's anti-affinity blocks only new replicas",
                        fleet().withAntiAffineWorkload("bank", "cluster", "fra"),
                        web().placedOn("fra", 1),
                        policy(),
                        "dub allow, fra keep_only, lon allow",
                        "deployment/bank runs on fra, and the anti-affinity of PlacementPolicy"
                                + " shop/bank excludes this workload"),
                row(
                        "names nothing of another namespace",
                        fleet().withForeignAntiAffineWorkload("fra"),
                        web(),
                        policy(),
                        "dub allow, fra keep_only, lon allow",
                        "a workload of another namespace runs on fra, and its anti-affinity"
                                + " excludes this workload"),
                row(
                        "ignores workloads that do not match",
                        fleet().withWorkload("db", "fra"),
                        web(),
                        policy().withAntiAffinity("batch", "cluster"),
                        "dub allow, fra allow, lon allow",
                        ""),
                row(
                        "anti-affinity does not apply to an object without pods",
                        fleet().withWorkload("batch", "fra"),
                        aConfigMap("settings"),
                        policy().withAntiAffinity("batch", "cluster"),
                        "dub allow, fra allow, lon allow",
                        ""));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({"affinity", "antiAffinity"})
    void returnsTheExpectedResultsAndMessage(
            String description,
            FleetFixture fleet,
            WorkloadFixture workload,
            PolicyFixture policy,
            String expected,
            String fraMessage) {
        FleetView view = fleet.build();
        SchedulingContext context =
                new SchedulingContext(
                        new FleetIndex(view.members()),
                        view,
                        workload.requestWith(policy),
                        TRANSITION_TIME);
        FilterResults results =
                FilterResults.evaluate(
                        context,
                        List.of(
                                new ClusterAffinityFilter(),
                                new TaintFilter(),
                                new WorkloadAffinityFilter(),
                                new WorkloadAntiAffinityFilter()));

        assertThat(
                        IntStream.range(0, context.clusterCount())
                                .mapToObj(c ->
                                        context.member(c).name()
                                                + " "
                                                + results.get(c)
                                                        .toString()
                                                        .toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", ")))
                .isEqualTo(expected);
        ClusterFilter rejectedBy = results.rejectedBy(1);
        assertThat(rejectedBy == null ? "" : rejectedBy.explainRejection(context, 1))
                .isEqualTo(fraMessage);
    }

    private static Arguments row(
            String description,
            FleetFixture fleet,
            WorkloadFixture workload,
            PolicyFixture policy,
            String expected,
            String fraMessage) {
        return Arguments.of(description, fleet, workload, policy, expected, fraMessage);
    }
}
