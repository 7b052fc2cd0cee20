package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.workload.NewerField;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.List;
import java.util.Optional;

/**
 * Rejects clusters whose API server does not serve every kind that the workload needs. Existing
 * copies stay, because a member's discovery may be incomplete.
 */
public final class ApiFilter implements ClusterFilter {
    @Override
    public String name() {
        return PlacementVerdict.KIND_NOT_SERVED;
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        context.fleet().lackingApis(context.request().workload().apis()).stream()
                .forEach(cluster -> results.reject(cluster, FilterResult.KEEP_ONLY));
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "for not serving a kind or field that the workload needs";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        String version = context.member(cluster).status().kubernetesVersion();
        Optional<NewerField> unknown =
                context.request().workload().apis().stream()
                        .flatMap(api -> NewerField.parse(api).stream())
                        .filter(field -> !field.isKnownTo(version))
                        .findFirst();
        if (unknown.isPresent()) {
            return "%s runs Kubernetes %s, and the field %s needs 1.%d; upgrade the member, or remove the field"
                    .formatted(
                            context.member(cluster).name(),
                            version,
                            unknown.get().path(),
                            unknown.get().minor());
        }
        List<String> missing =
                context.request().workload().apis().stream()
                        .filter(api -> NewerField.parse(api).isEmpty())
                        .filter(api -> !context.member(cluster).status().apis().contains(api))
                        .sorted()
                        .toList();
        return context.member(cluster).name()
                + " (Kubernetes \""
                + version
                + "\") does not serve "
                + MessageText.list(missing)
                + "; install the CustomResourceDefinition there, or exclude the cluster in the"
                + " policy";
    }
}
