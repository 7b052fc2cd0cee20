package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The translation of a {@code Federated*} object into a template, the policy that places it, and
 * the one that overrides it.
 */
public final class FederatedObject {
    /** Outranks the placement policies that select objects by kind or label. */
    private static final int POLICY_PRIORITY = 1_000_000;

    private static final int MAX_NAME_LENGTH = 253;
    private static final Pattern PLAIN_NAME = Pattern.compile("[a-z0-9-]*[a-z0-9]");

    private final Document source;
    private final KubeFedContext context;
    private final FederatedType type;
    private final Optional<ReplicaPreference> preference;
    private final List<Translation.Problem> problems = new ArrayList<>();

    private FederatedObject(Document source, KubeFedContext context) {
        this.source = source;
        this.context = context;
        this.type =
                FederatedType.of(source.kind(), context)
                        .orElseThrow(() ->
                                new DocumentException(
                                        "kind", "no FederatedTypeConfig enables " + source.kind()));
        this.preference = ReplicaPreference.of(source, context);
    }

    static Translation translate(Document source, KubeFedContext context) {
        return new FederatedObject(source, context).translate();
    }

    /** Returns the key of a federated object's policy, such as {@code federateddeployment-web}. */
    public static ResourceKey policyKey(Document source) {
        String name = source.kind().toLowerCase(Locale.ROOT) + "-" + source.name();
        if (name.length() > MAX_NAME_LENGTH || !PLAIN_NAME.matcher(name).matches()) {
            // The name of a ClusterRole can be almost any text.
            String hash = Hashing.sha256().hashString(name, StandardCharsets.UTF_8).toString();
            name =
                    name.substring(0, Math.min(name.length(), 200)).replaceAll("[^a-z0-9]", "-")
                            + "-"
                            + hash.substring(0, 10);
        }
        return source.namespace().isNone() || source.kind().equals("FederatedNamespace")
                ? ResourceKey.of(ResourceType.CLUSTER_PLACEMENT_POLICIES, name)
                : new ResourceKey(ResourceType.PLACEMENT_POLICIES, source.namespace(), name);
    }

    /** Returns the key of a federated object's override policy, which has its policy's name. */
    public static ResourceKey overridesKey(Document source) {
        ResourceKey policy = policyKey(source);
        return new ResourceKey(
                policy.namespace().isNone()
                        ? ResourceType.CLUSTER_OVERRIDE_POLICIES
                        : ResourceType.OVERRIDE_POLICIES,
                policy.namespace(),
                policy.name());
    }

    /** Returns true if the object is placed nowhere because its namespace is not federated. */
    public static boolean lacksFederatedNamespace(Document source, KubeFedContext context) {
        return policyKey(source).type().equals(ResourceType.PLACEMENT_POLICIES)
                && federatedNamespace(source, context).isEmpty()
                && context.get(new ResourceKey(KubeFedNames.CONFIGS, source.namespace(), "kubefed"))
                        .filter(config -> config.text("spec", "scope").equals("Namespaced"))
                        .isEmpty();
    }

    /** Returns the ReplicaSchedulingPreference that takes over the object's placement. */
    public static Optional<Document> preferenceOf(Document source, KubeFedContext context) {
        return context.get(
                        new ResourceKey(
                                KubeFedNames.PREFERENCES, source.namespace(), source.name()))
                .filter(preference -> preference.text("spec", "targetKind").equals(source.kind()));
    }

    private static Optional<Document> federatedNamespace(Document source, KubeFedContext context) {
        return context.get(
                new ResourceKey(
                        KubeFedNames.FEDERATED_NAMESPACES,
                        source.namespace(),
                        source.namespace().name()));
    }

    private Translation translate() {
        if (type.isNamespace()
                && !source.namespace().isNone()
                && !source.name().equals(source.namespace().name())) {
            throw new DocumentException(
                    "metadata.name", "must be the name of its namespace, " + source.namespace());
        }
        if (!type.enabled()) {
            problems.add(
                    Translation.Problem.ignored(
                            "kind", "its FederatedTypeConfig has propagation: Disabled"));
        }
        ObjectNode target = TargetObject.of(source, type, problems);
        ObjectNode template = withTotalReplicas(TargetObject.normalize(target));
        List<Translation.Copy> copies = new ArrayList<>();
        copies.add(new Translation.Copy("spec.template", Document.copyOf(template)));
        var rules = new OverrideRules(template);
        if (type.isNamespace()) {
            rules.addForAll(template.deepCopy().set("metadata", template.objectNode()));
        }
        for (ClusterOverride override : ClusterOverride.allOf(source, target, problems)) {
            rules.addForMember(override.cluster(), withTotalReplicas(override.result()));
            copies.add(new Translation.Copy(override.field(), Document.wrap(override.result())));
        }
        List<Document> objects = new ArrayList<>();
        // A FederatedNamespace lives in its Namespace, so that exists already.
        if (!type.isNamespace()) {
            objects.add(annotate(template, rules.annotations()));
        }
        ClusterChoice clusters = clusters();
        if (!clusters.isEmpty()) {
            if (!rules.toJson().isEmpty()) {
                objects.add(overridePolicy(template, rules.toJson()));
            }
            objects.add(policy(template, clusters));
        }
        return new Translation(objects, copies, problems);
    }

    /** A preference replaces the replica counts of the template and of all overrides. */
    private ObjectNode withTotalReplicas(ObjectNode object) {
        if (preference.isPresent() && object.get("spec") instanceof ObjectNode spec) {
            spec.put("replicas", preference.get().totalReplicas());
        }
        return object;
    }

    private Document annotate(ObjectNode template, ObjectNode annotations) {
        if (type.namespaced() && !Set.of("ConfigMap", "Secret", "Service").contains(type.kind())) {
            // In KubeFed, only an object's own placement decides where it goes.
            annotations.put(PropagationAnnotations.DEPENDENCIES, "false");
        }
        if (Set.of("HorizontalPodAutoscaler", "PodDisruptionBudget").contains(type.kind())) {
            // In KubeFed, each copy applies to the workload of its own member.
            annotations.put(Autoscaler.PER_MEMBER_ANNOTATION, "true");
        }
        if (!annotations.isEmpty()) {
            template.withObject("/metadata").set("annotations", annotations);
        }
        return Document.copyOf(template);
    }

    private ClusterChoice clusters() {
        ClusterChoice placement = ClusterChoice.ofPlacement(source, problems);
        ClusterChoice own =
                preference
                        .map(rule ->
                                rule.choice()
                                        .intersect(
                                                rule.intersectWithClusterSelector()
                                                        ? ClusterChoice.ofSelector(source)
                                                                .orElse(placement)
                                                        : ClusterChoice.ALL))
                        .orElse(placement);
        return type.namespaced() ? own.intersect(namespaceClusters()) : own;
    }

    private ClusterChoice namespaceClusters() {
        if (context.isComplete() && lacksFederatedNamespace(source, context)) {
            return ClusterChoice.NONE;
        }
        try {
            return federatedNamespace(source, context)
                    .map(namespace -> ClusterChoice.ofPlacement(namespace, new ArrayList<>()))
                    .orElse(ClusterChoice.ALL);
        } catch (DocumentException e) {
            throw new DocumentException(
                    "metadata.namespace", "its FederatedNamespace is invalid: " + e.getMessage());
        }
    }

    /** Returns a policy that selects only the template. */
    private ObjectNode selecting(ObjectNode template, String kind) {
        ObjectNode policy =
                ObjectSkeleton.of(
                        NativeManifests.PORTOLAN_VERSION,
                        type.namespaced() ? kind : "Cluster" + kind,
                        type.namespaced() ? source.namespace() : Namespace.NONE,
                        policyKey(source).name());
        source.optionalText("metadata", "annotations", PolicyAuthor.TAKE_OVER_ANNOTATION)
                .ifPresent(value ->
                        policy.withObject("/metadata/annotations")
                                .put(PolicyAuthor.TAKE_OVER_ANNOTATION, value));
        policy.putObject("spec")
                .putArray("resourceSelectors")
                .addObject()
                .put("apiVersion", template.path("apiVersion").asText())
                .put("kind", type.kind())
                .put("name", source.name());
        return policy;
    }

    /** Returns a policy that applies first, so that the user's own override policies win. */
    private Document overridePolicy(ObjectNode template, ArrayNode rules) {
        ObjectNode policy = selecting(template, OverridePolicy.KIND);
        policy.withObject("/spec").put("priority", -POLICY_PRIORITY).set("overrides", rules);
        return Document.wrap(policy);
    }

    private Document policy(ObjectNode template, ClusterChoice clusters) {
        ObjectNode policy = selecting(template, PlacementPolicy.KIND);
        ObjectNode spec = policy.withObject("/spec");
        spec.put("priority", POLICY_PRIORITY).set("clusterAffinity", clusters.toAffinity());
        spec.put("evictUnmatched", true);
        preference.ifPresentOrElse(
                rule -> spec.set("replicas", rule.toReplicaRule()),
                // KubeFed never takes a copy from a member because the member is down.
                () -> spec.putObject("failover").put("whenUnreachable", "Stay"));

        if (source.text("metadata", "annotations", KubeFedNames.ORPHAN_ANNOTATION).equals("true")) {
            spec.withObject("/propagation").put("onDelete", "Keep");
        }
        if (source.at("spec", "retainReplicas").booleanValue()) {
            spec.withArray("/propagation/drift/ignore").add("/spec/replicas");
        }
        return Document.wrap(policy);
    }
}
