package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Verdict;
import dev.portolan.scheduler.fleet.Scene;

import java.util.List;

/**
 * Rejects clusters whose API server does not serve every kind that the workload needs.
 */
public final class ApiFilter implements Filter {
    @Override
    public String name() {
        return Verdict.KIND_NOT_SERVED;
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        scene.fleet().lacking(scene.request().workload().apis()).stream()
                .forEach(cluster -> rulings.rule(cluster, Ruling.LEAVES));
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        List<String> missing =
                scene.request().workload().apis().stream()
                        .filter(api -> !scene.member(cluster).status().apis().contains(api))
                        .sorted()
                        .toList();
        return scene.member(cluster).name()
                + " (Kubernetes \""
                + scene.member(cluster).status().kubernetesVersion()
                + "\") does not serve "
                + String.join(", ", missing)
                + "; install the CustomResourceDefinition there, or exclude the cluster in the"
                + " policy";
    }
}
