package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.Map;

class PodUpdatesTest extends ApplyPlannerFixture {
    private static final ResourceKey POD = key(ResourceType.PODS, "probe");

    @Test
    void whatTheMemberAddsToTheSpecIsNotDrift() {
        place(ResourceType.PODS, pod("probe:1"), 1, FRA);
        liveObjects.put(POD, admitted());
        assertThat(plan().applies()).isEmpty();

        liveObjects.put(
                POD,
                admitted().edit(root -> root.withObject("/metadata/labels").put("app", "other")));
        assertThat(plan().applies())
                .singleElement()
                .satisfies(apply ->
                        assertThat(sent(apply).at("spec")).isEqualTo(admitted().at("spec")));
    }

    @Test
    void aNewImageIsTheOnlyChangeToTheLiveSpec() {
        place(ResourceType.PODS, pod("probe:1"), 1, FRA);
        Document live = admitted();
        liveObjects.put(POD, live);
        place(ResourceType.PODS, pod("probe:2"), 1, FRA);

        assertThat(sent(plan().applies().getFirst()).at("spec"))
                .isEqualTo(
                        live.edit(root ->
                                        root.withObject("/spec/containers/1")
                                                .put("image", "probe:2"))
                                .at("spec"));
    }

    @Test
    void aFinishedPodIsNotCreatedAgain() {
        place(
                ResourceType.PODS,
                pod("probe:1").edit(root -> root.putObject("status").put("phase", "Succeeded")),
                1,
                FRA);
        assertThat(plan().applies()).isEmpty();
        assertThat(plan().waiting()).containsEntry(POD, "has finished and does not run again");
    }

    @Test
    void aPodWaitsForItsTerminatingPredecessor() {
        place(ResourceType.PODS, pod("probe:1"), 1, FRA);
        replicaCounts.put(POD, Map.of(FRA, new MemberReplicaCounts(0, 0)));
        assertThat(plan().applies()).isEmpty();
        replicaCounts.clear();
        assertThat(plan().applies()).hasSize(1);
    }

    private static Document sent(CopyPlan.Apply apply) {
        return new ApplyGuard(apply, AdoptionScope.NONE)
                .retainMemberFields(apply.body(), apply.cached().orElseThrow());
    }

    /** Returns the copy after a webhook has put a sidecar first, and the scheduler has bound it. */
    private Document admitted() {
        return render(POD, 1)
                .edit(root -> {
                    root.withObject("/spec").put("nodeName", "node-1");
                    root.withArray("/spec/containers")
                            .insertObject(0)
                            .put("name", "proxy")
                            .put("image", "proxy:1");
                    root.withArray("/spec/tolerations")
                            .addObject()
                            .put("key", "node.kubernetes.io/not-ready");
                });
    }

    private static Document pod(String image) {
        return json(
                """
                {'apiVersion': 'v1', 'kind': 'Pod',
                 'metadata': {'namespace': 'shop', 'name': 'probe', 'labels': {'app': 'probe'}},
                 'spec': {'tolerations': [{'key': 'spot'}],
                          'containers': [{'name': 'main', 'image': '%s'}]}}
                """
                        .formatted(image));
    }
}
