package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.PodTemplatePaths;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.model.workload.WorkloadInterpreter;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A template (an object stored in the control cluster) and the member clusters to which it must be
 * propagated.
 *
 * @param uid the template's UID, which its staged versions lack; empty to keep that of the
 *     content's annotation
 * @param asked the replicas requested across the federation; 0 for objects without pods
 * @param shares the replicas assigned to each target member; 0 for objects without replicas
 * @param isProtected whether its volumes are replicated, so that its pods need the {@link
 *     GateContainer}
 * @param substituteClasses the ReplicationPolicy's replacements for the storage classes that the
 *     primary lacks
 * @param custom present if the template is a workload of a custom kind
 * @param overrides the rules that change the copies in some members
 * @param lacksPolicy true while a Placement that propagates it names a policy that is gone, or that
 *     no longer selects it
 * @param pins the versions that a staged rollout gives members in place of template and overrides
 * @param ordinals the first ordinal of a divided StatefulSet in each member
 */
@RecordBuilder
public record DesiredObject(
        StoredObject template,
        String uid,
        int asked,
        Map<ClusterName, Integer> shares,
        boolean isProtected,
        Map<String, String> substituteClasses,
        Optional<CustomWorkload> custom,
        Overrides overrides,
        boolean lacksPolicy,
        PodLimits limits,
        ContentPins pins,
        Map<ClusterName, Long> ordinals)
        implements DesiredObjectBuilder.With {

    /**
     * The interpretation of a custom object as a workload.
     *
     * @param mountsClaims whether it depends on a PersistentVolumeClaim, or its operator creates
     *     some
     */
    public record CustomWorkload(WorkloadInterpreter interpreter, boolean mountsClaims) {}

    /** The built-in types with {@code spec.replicas}. */
    public static final Set<ResourceType> SCALABLE_TYPES =
            Set.of(
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.REPLICA_SETS,
                    ResourceType.REPLICATION_CONTROLLERS);

    public DesiredObject {
        shares = ImmutableCopy.of(shares);
        ordinals = ImmutableCopy.of(ordinals);
        substituteClasses = ImmutableCopy.of(substituteClasses);
    }

    /** Creates an object whose volumes are not replicated. */
    public DesiredObject(StoredObject template, int asked, Map<ClusterName, Integer> shares) {
        this(
                template,
                template.content().uid(),
                asked,
                shares,
                /* isProtected= */ false,
                Map.of(),
                Optional.empty(),
                Overrides.NONE,
                /* lacksPolicy= */ false,
                PodLimits.DEFAULT,
                ContentPins.NONE,
                Map.of());
    }

    DesiredObject withProtection(boolean gated, Map<String, String> classes) {
        return with().isProtected(gated).substituteClasses(classes).build();
    }

    DesiredObject withCustom(CustomWorkload workload) {
        return withCustom(Optional.of(workload));
    }

    /** Returns a dependency that also goes to further members. */
    public DesiredObject alsoIn(Collection<ClusterName> members) {
        Map<ClusterName, Integer> all = new HashMap<>(shares);
        members.forEach(member -> all.putIfAbsent(member, 0));
        return withShares(all);
    }

    /**
     * Returns the object in a member's version. It keeps the newest template's revision, so that a
     * copy's revision does not fall in a rollback.
     */
    public DesiredObject in(ClusterName member) {
        if (pins.equals(ContentPins.NONE)) {
            return this;
        }
        ContentPins.Pin pin = pins.of(member);
        return pin instanceof ContentPins.Pin.Snapshot snapshot
                ? withContent(snapshot.content(), snapshot.overrides())
                        .withPins(ContentPins.everywhere(pin))
                : withPins(ContentPins.everywhere(pin));
    }

    /**
     * Returns the object with a member's ordinals and then its overrides applied to its template,
     * ready to {@link #render}.
     *
     * @throws OverrideFailure if a rule fails
     */
    public DesiredObject overriddenFor(MemberCluster member) {
        Long first = ordinals.get(member.name());
        Document numbered =
                first == null
                        ? template.content()
                        : StatefulSetOrdinals.startingAt(template.content(), first);
        return switch (overrides.apply(numbered, member)) {
            case OverrideResult.Failed failed -> throw new OverrideFailure(failed);
            case OverrideResult.Applied(Document content) ->
                    withContent(content, new Overrides(overrides.variantFor(member).rules()));
        };
    }

    private DesiredObject withContent(Document content, Overrides rules) {
        var stored = new StoredObject(key(), template.created(), template.revision(), content);
        return with().template(stored).overrides(rules).build();
    }

    public Optional<WorkloadInterpreter> interpreter() {
        return custom.map(CustomWorkload::interpreter);
    }

    public ResourceKey key() {
        return template.key();
    }

    /**
     * Returns true if no write to a member depends on the differences from another version. Only
     * the runs of a Job, CronJob or Pod are read from a template's status.
     */
    public boolean isPropagatedLike(DesiredObject other) {
        StoredObject theirs = other.template;
        return !JobOutcome.appliesTo(key().type())
                && !key().type().equals(ResourceType.CRON_JOBS)
                && template.created().equals(theirs.created())
                && other.equals(withTemplate(theirs))
                && template.content().equalsIgnoringStatus(theirs.content());
    }

    /** Returns true if the copy was made from an earlier template of the same name. */
    public boolean isNewerThan(Document copy) {
        return ManagedMetadata.revision(copy).filter(template.created()::isAfter).isPresent();
    }

    /** Returns true if the template is of a type that runs pods. */
    public boolean isWorkload() {
        return custom.isPresent() || isWorkload(key().type());
    }

    /**
     * Returns true for a protected custom workload whose interpreter names no place for the gate.
     */
    boolean cannotBeGated() {
        return isProtected
                && !isWorkload(key().type())
                && interpreter().flatMap(WorkloadInterpreter::initContainersPath).isEmpty();
    }

    /** Returns true if a second copy would repeat the work. */
    public boolean runsOnce() {
        return JobOutcome.appliesTo(key().type())
                || interpreter().filter(WorkloadInterpreter::runsOnce).isPresent();
    }

    /** Returns true if the copies have a replica count. */
    public boolean isScalable() {
        return SCALABLE_TYPES.contains(key().type())
                || interpreter().filter(WorkloadInterpreter::isScalable).isPresent();
    }

    /** Returns true if the {@link RollingUpdateRule} limits the updates of the copies. */
    public boolean updatesAsAWhole() {
        return limits.isDivided() && !isProtected && RollingUpdate.appliesTo(key().type());
    }

    /** Returns true for a workload whose changes reach its members in waves. */
    public boolean isStagedWorkload() {
        return isWorkload() && !pins.equals(ContentPins.NONE);
    }

    /** Returns true if the type is built in and its objects run pods. */
    public static boolean isWorkload(ResourceType type) {
        return PodTemplatePaths.of(type).isPresent() && !type.equals(ResourceType.CRON_JOBS);
    }

    /**
     * Returns true if the pods mount PersistentVolumeClaims, so that a move must stop the old copy
     * before it starts the new one.
     */
    public boolean hasSingleWriter() {
        Document content = template.content();
        if (custom.filter(CustomWorkload::mountsClaims).isPresent()
                || overrides.mayAddClaims()
                || !content.items("spec", "volumeClaimTemplates").isEmpty()) {
            return true;
        }
        return content.items("spec", "template", "spec", "volumes").stream()
                .anyMatch(volume -> volume.has("persistentVolumeClaim"));
    }

    /**
     * Renders the manifest for a member, with all {@link ManagedMetadata} except the term, which is
     * added on write. Call it on the result of {@link #overriddenFor}.
     *
     * @param gateImage the image of the {@link GateContainer}; empty to add none
     */
    public Document render(
            StorageClassMap classes, String gateImage, int replicas, FederationUid federation) {
        Document sanitized = TemplateSanitizer.sanitize(template.content());
        Document mapped =
                classes.applyTo(
                        substituteClasses.isEmpty()
                                ? sanitized
                                : new StorageClassMap(substituteClasses)
                                        .applyTo(sanitized, interpreter()),
                        interpreter());
        Document content =
                gateImage.isEmpty()
                        ? mapped
                        : GateContainer.addTo(mapped, interpreter(), gateImage);
        return content.edit(root -> {
            putShare(root, replicas);
            if (overrides.hasRules()) {
                root.withObject("/metadata/annotations")
                        .put(ManagedMetadata.OVERRIDES, ruleNames());
            }
            ManagedMetadata.stampInPlace(root, federation);
            root.withObject("/metadata/annotations")
                    .put(ManagedMetadata.REVISION, template.revision().toString());
            if (!uid.isEmpty()) {
                root.withObject("/metadata/annotations").put(ManagedMetadata.TEMPLATE_UID, uid);
            }
            // The member's ReplicaSet inherits the number, which ties its pods to the revision.
            long rollout = RolloutHistory.numberOfDeployment(template.content());
            if (rollout > 1) {
                root.withObject("/metadata/annotations")
                        .put(RolloutHistory.REVISION, Long.toString(rollout));
            }
        });
    }

    private void putShare(ObjectNode root, int replicas) {
        if (isScalable()) {
            interpreter()
                    .ifPresentOrElse(
                            interpreter -> interpreter.putReplicas(root, replicas),
                            () -> root.withObject("/spec").put("replicas", replicas));
            root.withObject("/metadata/annotations")
                    .put(ManagedMetadata.SHARE, Integer.toString(replicas));
        }
    }

    private String ruleNames() {
        return MessageText.abbreviate(
                overrides.rules().stream()
                        .map(OverrideRule::name)
                        .collect(Collectors.joining(",")));
    }
}
