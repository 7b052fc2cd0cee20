package dev.portolan.scheduler.loop.preemption;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.List;

/**
 * Tests how a victim's replicas split into units, the smallest groups that preemption can evict. A
 * Job cannot be scaled down.
 */
class PreemptionUnitsTest {
    @Test
    void aJobIsPreemptedWholeOrNotAtAll() {
        assertThat(sizes(template("batch/v1", "Job"))).containsExactly(4);
    }

    @Test
    void aRetentionPolicyDoesNotShieldAStatefulSet() {
        Document retaining = template("apps/v1", "StatefulSet");
        Document deleting =
                retaining.edit(root ->
                        root.withObject("/spec/persistentVolumeClaimRetentionPolicy")
                                .put("whenScaled", "Delete"));
        assertThat(sizes(retaining)).containsExactly(1, 1, 1);
        assertThat(sizes(deleting)).containsExactly(1, 1, 1);
    }

    @Test
    void stopsAtTheLimitOfUnits() {
        assertThat(sizes(template("apps/v1", "Deployment"))).hasSize(3);
    }

    private static Document template(String apiVersion, String kind) {
        return Document.empty()
                .edit(root -> {
                    root.put("apiVersion", apiVersion).put("kind", kind);
                    root.withObject("/metadata").put("namespace", "shop").put("name", "victim");
                });
    }

    /** Returns the sizes of at most three units, for four replicas in one cluster. */
    private static List<Integer> sizes(Document template) {
        var shares = List.of(new ClusterReplicas(new ClusterName("fra"), 4));
        return PreemptionUnits.of(template, shares, 3).stream()
                .map(ClusterReplicas::replicas)
                .toList();
    }
}
