package dev.portolan.propagation.observe;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/**
 * Tests the detection of pods that a member refuses to create, given a {@code FailedCreate} event
 * at second 5. Events outlive their cause, so one counts only if no pod was created after it. A
 * refusal is movable if another member could run the missing pods.
 */
class PodRefusalsTest {
    private final PodRefusals refusals =
            new PodRefusals(
                    List.of(
                            json(
                                    "{'involvedObject': {'uid': 'u'}, 'message': 'quota',"
                                            + " 'lastTimestamp': '2026-01-01T00:00:05Z'}")));

    @Test
    void refusedSurgePodIsReportedButNotMovable() {
        Document deployment =
                json(
                        "{'status': {'conditions': [{'type': 'ReplicaFailure', 'status': 'True',"
                                + " 'reason': 'FailedCreate', 'message': 'quota'}]}}");
        assertThat(refusals.find(ResourceType.DEPLOYMENTS, deployment, List.of()))
                .contains(refused(0, true));
        assertThat(refusals.find(ResourceType.DEPLOYMENTS, deployment, pod(1, "True")))
                .contains(refused(1, false));
    }

    @Test
    void anEventCountsOnlyWhileTheStatefulSetIsBlockedByIt() {
        Document statefulSet = workload("'spec': {'replicas': 2}");
        assertThat(refusals.find(ResourceType.STATEFUL_SETS, statefulSet, pod(1, "True")))
                .contains(refused(1, true));
        assertThat(refusals.find(ResourceType.STATEFUL_SETS, statefulSet, pod(6, "True")))
                .as("a later pod was accepted")
                .isEmpty();
        assertThat(refusals.find(ResourceType.STATEFUL_SETS, statefulSet, pod(5, "False")))
                .as("waits for its first pod")
                .isEmpty();
    }

    @Test
    void aJobMovesOnlyBeforeItsFirstPod() {
        assertThat(refusalOfJob("'spec': {}")).contains(refused(0, true));
        assertThat(refusalOfJob("'spec': {'completions': 2}, 'status': {'succeeded': 1}"))
                .contains(refused(0, false));
        assertThat(refusalOfJob("'status': {'conditions': [{'type': 'Failed', 'status': 'True'}]}"))
                .isEmpty();
    }

    private Optional<WorkloadReport.Refused> refusalOfJob(String fields) {
        return refusals.find(ResourceType.JOBS, workload(fields), List.of());
    }

    private static WorkloadReport.Refused refused(int accepted, boolean movable) {
        return new WorkloadReport.Refused(accepted, movable, "quota");
    }

    private static Document workload(String fields) {
        return json("{'metadata': {'uid': 'u'}, " + fields + "}");
    }

    private static List<PodGroup> pod(int createdSecond, String ready) {
        return List.of(
                TestCaches.group(
                        json(
                                """
                                {'metadata': {'creationTimestamp': '2026-01-01T00:00:0%dZ'},
                                 'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}
                                """
                                        .formatted(createdSecond, ready))));
    }
}
