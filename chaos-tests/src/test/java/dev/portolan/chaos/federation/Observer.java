package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Multiset;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Describes a federation at rest, simulated or real, by facts that do not depend on timing. The
 * number of the act during which an object appeared stands for its UID, so a pod or claim that only
 * one side has replaced is a difference.
 */
final class Observer {
    static final List<Namespace> NAMESPACES =
            List.of(Manifests.APPS, Manifests.PROTECTED.namespace());

    private static final List<ResourceType> COPIED_TYPES =
            List.of(
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.VOLUME_CLAIMS,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SERVICES);

    private static final Map<ResourceType, List<String>> CONTROL_FIELDS =
            Map.of(
                    ResourceType.DEPLOYMENTS, List.of("/spec/replicas"),
                    ResourceType.STATEFUL_SETS, List.of("/spec/replicas"),
                    ResourceType.VOLUME_CLAIMS, List.of(),
                    ResourceType.CONFIG_MAPS, List.of("/data"),
                    ResourceType.SERVICES, List.of(),
                    ResourceType.PLACEMENT_POLICIES, List.of(),
                    ResourceType.PLACEMENTS, List.of("/status/hold/reason"),
                    ResourceType.PROTECTED_APPLICATIONS,
                            List.of("/status/phase", "/status/primary"),
                    ResourceType.RECOVERY_OPERATIONS, List.of("/status/phase"));

    /** The objects of one cluster, from all namespaces. */
    interface Cluster {
        List<StoredObject> list(ResourceType type);
    }

    private final Cluster control;
    private final Function<String, Cluster> members;
    private final Map<String, Integer> firstSeen = new HashMap<>();

    Observer(Cluster control, Function<String, Cluster> members) {
        this.control = control;
        this.members = members;
    }

    Set<String> facts(int act, List<ClusterName> writers) {
        Set<String> facts = new TreeSet<>();
        facts.add("writers " + writers);
        addPause(facts);
        addControlObjects(facts);
        for (String member : Manifests.MEMBERS) {
            addCopies(member, act, facts);
            addPods(member, act, facts);
        }
        return facts;
    }

    private void addPause(Set<String> facts) {
        ControlState state =
                ControlState.of(control.list(ResourceType.CONTROL_STATES).stream().findFirst());
        state.cause().ifPresent(cause -> facts.add("paused " + cause + " " + state.spec()));
        state.status()
                .preview()
                .ifPresent(preview -> {
                    preview.blockers()
                            .forEach(blocker -> facts.add("blocker " + blocker.describe()));
                    preview.changes().forEach(change -> facts.add("preview " + change));
                });
    }

    private void addControlObjects(Set<String> facts) {
        CONTROL_FIELDS.forEach((type, fields) ->
                ofApplications(control, type)
                        .forEach(object -> facts.add("control " + describe(object, fields))));
        control.list(ResourceType.NAMESPACES).stream()
                .filter(namespace -> NAMESPACES.contains(new Namespace(namespace.key().name())))
                .forEach(namespace -> facts.add("control " + describe(namespace, List.of())));
        for (StoredObject stored : control.list(ResourceType.MEMBER_CLUSTERS)) {
            MemberCluster member = MemberCluster.read(stored.content());
            boolean isReady =
                    member.status().conditions().stream()
                            .anyMatch(condition ->
                                    condition.type().equals("Ready") && condition.isTrue());
            facts.add("control " + describe(stored, List.of()) + " ready=" + isReady);
            member.status()
                    .strays()
                    .forEach(stray -> facts.add(member.name() + " stray " + stray.key()));
        }
    }

    private void addCopies(String member, int act, Set<String> facts) {
        for (ResourceType type : COPIED_TYPES) {
            for (StoredObject copy : ofApplications(members.apply(member), type)) {
                facts.add(
                        "%s %s managed=%s from act %d"
                                .formatted(
                                        member,
                                        describe(copy, CONTROL_FIELDS.get(type)),
                                        copy.content()
                                                .labels()
                                                .containsKey(ManagedMetadata.FEDERATION),
                                        origin(member, copy, act)));
            }
        }
    }

    private void addPods(String member, int act, Set<String> facts) {
        Multiset<String> pods = HashMultiset.create();
        for (StoredObject pod : ofApplications(members.apply(member), ResourceType.PODS)) {
            Document content = pod.content();
            pods.add(
                    "%s pods of %s %s from %s"
                            .formatted(
                                    member,
                                    content.text("metadata", "labels", "app"),
                                    ObjectFields.isTerminating(content)
                                            ? "Terminating"
                                            : content.text("status", "phase"),
                                    originOfPod(member, pod, act)));
        }
        pods.forEachEntry((description, count) -> facts.add(description + ": " + count));
    }

    /** A ReplicaSet that scales down chooses at random among pods of a similar age (KEP-2185). */
    private String originOfPod(String member, StoredObject pod, int act) {
        int origin = origin(member, pod, act);
        return origin < act && pod.content().labels().containsKey("pod-template-hash")
                ? "an earlier act"
                : "act " + origin;
    }

    private int origin(String member, StoredObject object, int act) {
        return firstSeen.computeIfAbsent(member + " " + object.content().uid(), _ -> act);
    }

    private static List<StoredObject> ofApplications(Cluster cluster, ResourceType type) {
        return cluster.list(type).stream()
                .filter(object ->
                        NAMESPACES.contains(object.key().namespace())
                                && !object.key().name().equals("kube-root-ca.crt"))
                .toList();
    }

    private static String describe(StoredObject object, List<String> fields) {
        var text = new StringBuilder(object.key().toString());
        for (String field : fields) {
            JsonNode value = object.content().node().at(field);
            // The API serves the default of a field that the store lacks.
            text.append(' ')
                    .append(field.equals("/spec/replicas") ? value.asInt(1) : sorted(value));
        }
        return text + (ObjectFields.isTerminating(object.content()) ? " terminating" : "");
    }

    private static Object sorted(JsonNode value) {
        return value.isObject() ? ImmutableSortedMap.copyOf(value.properties()) : value;
    }
}
