package dev.portolan.scheduler.loop.workload;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.scheduler.loop.SchedulingManifests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.PolicyFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.Workload;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Tests the bounds on the work for a template of 1 MB and 200 members. */
final class OverrideEvaluatorTest {
    private static final WorkloadReader READER =
            new WorkloadReader(
                    _ -> List.of(), _ -> Optional.empty(), List::of, _ -> Optional.empty());
    private static final Document LARGE =
            deployment("web", 1, "1")
                    .edit(root ->
                            root.withObject("/metadata/annotations")
                                    .put("padding", "x".repeat(1 << 20)));
    private static final List<MemberCluster> MEMBERS =
            IntStream.range(0, 200).mapToObj(i -> aCluster("c" + i).build()).toList();

    @Test
    void membersWithEqualCopiesShareOneEvaluation() {
        PolicyFixture policy = patching("'value': 2");
        OverrideEvaluator evaluator = evaluator(policy);

        assertThat(evaluator.applyTo(MEMBERS).overridden().values())
                .hasSize(200)
                .allMatch(demand -> demand.replicas() == 2);
        assertThat(evaluator.spentBytes())
                .isLessThan(2 << 20)
                .isEqualTo(OverrideEvaluator.estimateBytes(LARGE, policy.overridesFor(LARGE), 200));
    }

    @Test
    void membersBeyondTheBudgetFailAndTheTenantPaysForAllOfIt() {
        PolicyFixture policy = patching("'valueExpression': 'size(cluster.name)'");

        Workload workload = evaluator(policy).applyTo(MEMBERS);

        assertThat(workload.overridden().values())
                .filteredOn(demand -> demand.failure().isEmpty())
                .hasSizeBetween(50, 64);
        assertThat(workload.demandOn(MEMBERS.getLast().name()).failure().orElseThrow())
                .startsWith(
                        "override \"OverridePolicy/p/count\" fails for member c199: the scheduler"
                                + " cannot count");
        assertThat(OverrideEvaluator.estimateBytes(LARGE, policy.overridesFor(LARGE), 200))
                .isEqualTo(OverrideEvaluator.MAX_BYTES);
    }

    @Test
    void theBudgetDoesNotFailOverridesThatLeaveTheDemandAlone() {
        PolicyFixture policy =
                aPolicy("p")
                        .withOverride(
                                "{'name': 'env', 'env': [{'name': 'A', 'valueExpression':"
                                        + " 'cluster.name'}]}");

        assertThat(evaluator(policy).applyTo(MEMBERS).overridden()).isEmpty();
    }

    private static PolicyFixture patching(String value) {
        return aPolicy("p")
                .withOverride(
                        "{'name': 'count', 'jsonPatch': [{'op': 'replace', 'path':"
                                + " '/spec/replicas', "
                                + value
                                + "}]}");
    }

    private static OverrideEvaluator evaluator(PolicyFixture policy) {
        return new OverrideEvaluator(
                READER, LARGE, READER.read(LARGE), policy.build(), policy.overridesFor(LARGE));
    }
}
