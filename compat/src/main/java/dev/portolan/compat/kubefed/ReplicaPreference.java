package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.SizeLimit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The spec of a ReplicaSchedulingPreference.
 *
 * @param clusters the preferences by member name, and under {@code *} for all others
 */
record ReplicaPreference(
        String targetKind,
        int totalReplicas,
        boolean rebalance,
        boolean intersectWithClusterSelector,
        Map<String, Share> clusters) {
    private static final String OTHERS = "*";

    /** The preferences for one member. */
    record Share(int minReplicas, Optional<Integer> maxReplicas, int weight) {
        Share {
            if (minReplicas < 0 || weight < 0 || maxReplicas.orElse(0) < 0) {
                throw new IllegalArgumentException(
                        "minReplicas, maxReplicas and weight must not be negative");
            }
        }

        /** A policy's limit of 0 means no limit, so such a member is left out instead. */
        boolean getsNothing() {
            return maxReplicas.equals(Optional.of(0));
        }
    }

    ReplicaPreference {
        clusters =
                clusters.isEmpty()
                        ? Map.of(OTHERS, new Share(0, Optional.empty(), 1))
                        : Map.copyOf(clusters);
    }

    /** Returns the preference that applies to a federated object. */
    static Optional<ReplicaPreference> of(Document federated, KubeFedContext context) {
        return FederatedObject.preferenceOf(federated, context)
                .map(preference -> {
                    try {
                        return read(preference);
                    } catch (DocumentException e) {
                        throw new DocumentException(
                                "metadata.name",
                                "the ReplicaSchedulingPreference of this name is invalid: "
                                        + e.getMessage());
                    }
                });
    }

    /** Returns the problems of a preference, which has no native object of its own. */
    static Translation check(Document source) {
        List<Translation.Problem> problems = new ArrayList<>();
        var _ = read(source).memberNames(problems);
        return new Translation(List.of(), List.of(), problems);
    }

    private static ReplicaPreference read(Document source) {
        if (!Set.of("FederatedDeployment", "FederatedReplicaSet")
                .contains(source.text("spec", "targetKind"))) {
            throw new DocumentException(
                    "spec.targetKind", "must be FederatedDeployment or FederatedReplicaSet");
        }
        SizeLimit.require(
                "spec.clusters",
                source.at("spec", "clusters").size(),
                ClusterChoice.MAX_CLUSTERS,
                "entries");
        ReplicaPreference preference = source.read(ReplicaPreference.class, "spec");
        if (!source.has("spec", "totalReplicas") || preference.totalReplicas < 0) {
            throw new DocumentException("spec.totalReplicas", "must be 0 or more");
        }
        return preference;
    }

    private List<String> memberNames(List<Translation.Problem> problems) {
        return clusters.keySet().stream()
                .sorted()
                .filter(name ->
                        !name.equals(OTHERS)
                                && NativeManifests.checkMemberName(
                                        name, "spec.clusters." + name, problems))
                .toList();
    }

    private Share shareOf(String name) {
        return clusters.getOrDefault(name, new Share(0, Optional.of(0), 0));
    }

    /** Returns the members that may get replicas. */
    ClusterChoice choice() {
        boolean allowsOthers = !shareOf(OTHERS).getsNothing();
        Set<String> exceptions =
                memberNames(new ArrayList<>()).stream()
                        .filter(name -> shareOf(name).getsNothing() == allowsOthers)
                        .collect(Collectors.toSet());
        return allowsOthers
                ? new ClusterChoice(Optional.empty(), exceptions, List.of())
                : ClusterChoice.named(exceptions);
    }

    /**
     * Returns a policy's {@code replicas}. The first matching entry applies, so {@code *} is last.
     */
    ObjectNode toReplicaRule() {
        ObjectNode rule =
                Json.mapper()
                        .createObjectNode()
                        .put("mode", "Divide")
                        .put("division", "KubeFed")
                        .put("rescheduling", rebalance ? "Always" : "IfRequired");
        for (String name :
                Stream.concat(memberNames(new ArrayList<>()).stream(), Stream.of(OTHERS))
                        .toList()) {
            Share share = shareOf(name);
            if (share.getsNothing()) {
                continue;
            }
            ObjectNode entry = rule.withArrayProperty("perCluster").addObject();
            entry.set(
                    "clusters",
                    name.equals(OTHERS) ? entry.objectNode() : NativeManifests.only(name));
            entry.put("weight", share.weight());
            entry.put(
                    "min",
                    Math.min(share.minReplicas(), share.maxReplicas().orElse(Integer.MAX_VALUE)));
            share.maxReplicas().ifPresent(max -> entry.put("max", max));
        }
        return rule;
    }
}
