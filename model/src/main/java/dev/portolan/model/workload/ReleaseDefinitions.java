package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;

import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the CustomResourceDefinitions of a chart's {@code crds/} folder. Helm neither annotates
 * them nor records those of subcharts. But an operator needs permission for each kind that it
 * watches, so they follow the release's ClusterRoles that name their kinds. Pure.
 */
public final class ReleaseDefinitions {
    private ReleaseDefinitions() {}

    /**
     * Returns the definitions that follow an object. One that belongs to a release is left to that
     * release's policy.
     *
     * @param definitions lists all definitions; called only for a ClusterRole of a release
     */
    public static List<ResourceKey> following(
            Document object, Supplier<List<Document>> definitions) {
        if (!object.kind().equals("ClusterRole")
                || !ResourceType.groupOf(object.apiVersion())
                        .equals(ResourceType.CLUSTER_ROLES.group())
                || HelmMetadata.releaseOf(object).isEmpty()
                || !PropagationAnnotations.bringsDependencies(object)) {
            return List.of();
        }
        SetMultimap<String, Integer> rulesByGroup = HashMultimap.create();
        SetMultimap<String, Integer> rulesByResource = HashMultimap.create();
        List<JsonNode> rules = object.items("rules");
        for (int i = 0; i < rules.size(); i++) {
            int rule = i;
            rules.get(i).path("apiGroups").forEach(group -> rulesByGroup.put(group.asText(), rule));
            rules.get(i)
                    .path("resources")
                    .forEach(name -> rulesByResource.put(name.asText(), rule));
        }
        Predicate<ResourceType> isNamed =
                type ->
                        Stream.of(type.plural(), "*")
                                .anyMatch(name ->
                                        !Collections.disjoint(
                                                rulesByResource.get(name),
                                                rulesByGroup.get(type.group())));
        return definitions.get().stream()
                .filter(definition -> HelmMetadata.releaseOf(definition).isEmpty())
                .map(definition -> ResourceType.parse(definition.name()))
                .filter(isNamed)
                .map(CustomKind::definitionKey)
                .toList();
    }
}
