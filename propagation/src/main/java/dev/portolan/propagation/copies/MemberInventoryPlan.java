package dev.portolan.propagation.copies;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.InventoryOptions;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.inventory.ClusterProfiles;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.MemberFacts;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The inventory objects that one member should have: its ClusterProperties and, if it asks for
 * them, copies of all ClusterProfiles. An object that cannot be written is left out and explained,
 * so that propagation does not retry it. Pure.
 */
public record MemberInventoryPlan(Map<ResourceKey, Document> objects, Set<Warning> warnings) {
    /** Annotation of a MemberCluster: the member's namespace that gets the ClusterProfiles. */
    public static final String COPY_ANNOTATION = "portolan.dev/cluster-profiles";

    private static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?";

    /** The reason and message of an event about the member. */
    public record Warning(String reason, String message) {}

    /**
     * @param member the MemberCluster
     * @param liveProperties all ClusterProperties in the member, whoever wrote them
     * @param profiles the control cluster's ClusterProfiles
     */
    public record Input(
            Document member,
            ApiCatalog catalog,
            MemberFacts facts,
            Collection<Document> liveProperties,
            List<StoredObject> profiles,
            InventoryOptions options,
            FederationUid federation) {}

    public static MemberInventoryPlan of(Input input) {
        var plan = new MemberInventoryPlan(new HashMap<>(), new HashSet<>());
        plan.addProperties(input);
        plan.addProfileCopies(input);
        return plan;
    }

    private void addProperties(Input input) {
        ResourceType type = ResourceType.CLUSTER_PROPERTIES;
        if (input.facts().unwatchableTypes().containsKey(type)) {
            warn(
                    "ClusterPropertiesUnavailable",
                    "the member lacks the CRD %s, or Portolan may not list it; to get ClusterProperties, run `portolan join %s` again"
                            .formatted(type, input.member().name()));
        }
        syncedApiVersion(type, input)
                .ifPresent(apiVersion ->
                        ClusterProfiles.identity(
                                        MemberCluster.read(input.member()), input.options())
                                .forEach((name, value) ->
                                        addProperty(apiVersion, name, value, input)));
    }

    private void addProperty(String apiVersion, String name, String value, Input input) {
        Optional<Document> foreign =
                input.liveProperties().stream()
                        .filter(live -> live.name().equals(name) && !mayOverwrite(live, input))
                        .findAny();
        if (foreign.isEmpty()) {
            ObjectNode property = Json.object(apiVersion, "ClusterProperty");
            property.putObject("spec").put("value", value);
            add(ResourceKey.of(ResourceType.CLUSTER_PROPERTIES, name), property, input);
        } else if (!foreign.get().text("spec", "value").equals(value)) {
            warn(
                    "ClusterPropertyConflict",
                    "ClusterProperty %s is \"%.128s\" in the member, not \"%s\", and stays so because Portolan did not set it; delete it, or annotate it with %s=true"
                            .formatted(
                                    name,
                                    foreign.get().text("spec", "value"),
                                    value,
                                    WorkloadAdoption.ANNOTATION));
        }
    }

    private static boolean mayOverwrite(Document live, Input input) {
        return ManagedMetadata.isManagedBy(live, input.federation())
                || WorkloadAdoption.isAllowedBy(live)
                || (ManagedMetadata.isManagedByOtherFederation(live, input.federation())
                        && WorkloadAdoption.isAllowedBy(input.member()));
    }

    private void addProfileCopies(Input input) {
        String target = input.member().text("metadata", "annotations", COPY_ANNOTATION);
        if (target.isEmpty()) {
            return;
        }
        ResourceType type = ResourceType.CLUSTER_PROFILES;
        if (!target.matches(DNS_LABEL)) {
            warn(
                    "ClusterProfilesNotCopied",
                    "the annotation " + COPY_ANNOTATION + " must name one namespace");
        } else if (input.facts().unwatchableTypes().containsKey(type)) {
            warn(
                    "ClusterProfilesNotCopied",
                    "the member lacks the CRD %s, or Portolan may not list it; install the CRD, and run `portolan join %s` again"
                            .formatted(type, input.member().name()));
        } else if (input.facts().syncedTypes().contains(type)) {
            input.profiles().stream()
                    .filter(profile ->
                            profile.key().namespace().equals(input.options().namespace()))
                    .map(StoredObject::content)
                    .filter(profile ->
                            ClusterProfiles.isOurs(profile) && !ObjectFields.isTerminating(profile))
                    .forEach(profile ->
                            add(
                                    new ResourceKey(type, Namespace.of(target), profile.name()),
                                    copyOf(profile),
                                    input));
        }
    }

    private static ObjectNode copyOf(Document profile) {
        ObjectNode copy = profile.mutableCopy().put("apiVersion", ClusterProfiles.API_VERSION);
        copy.withObject("/metadata").retain("labels");
        return copy;
    }

    private static Optional<String> syncedApiVersion(ResourceType type, Input input) {
        return input.catalog()
                .find(type)
                .filter(_ -> input.facts().syncedTypes().contains(type))
                .map(ApiCatalog.Resource::apiVersion);
    }

    private void add(ResourceKey key, ObjectNode object, Input input) {
        ObjectNode metadata = object.withObject("/metadata").put("name", key.name());
        if (!key.namespace().isNone()) {
            metadata.put("namespace", key.namespace().name());
        }
        metadata.withObject("/labels").put(ManagedMetadata.DERIVED, "inventory");
        objects.put(key, ManagedMetadata.stamp(Document.wrap(object), input.federation()));
    }

    private void warn(String reason, String message) {
        warnings.add(new Warning(reason, message));
    }
}
