package dev.portolan.api.access;

import dev.portolan.api.garbage.OwnerReference;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.PlacePermission;
import dev.portolan.model.access.RuleResolver;
import dev.portolan.model.autoscale.ScaleTarget;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.cluster.SecretReference;
import dev.portolan.model.control.NodeCertificates;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.policy.HelmMetadata;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.rollout.RolloutSnapshot;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.workload.ReservationAnnotation;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.model.workload.Workload;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Authorizes the content of a write, after {@link RbacAuthorizer} has allowed its verb. Portolan
 * acts on stored objects with its own credentials, so the caller needs permission for everything
 * that an object makes Portolan do. Thread-safe.
 */
public final class WriteAuthorizer {
    /** The fields of each kind's spec that decide where its {@code credentialsRef} is sent. */
    private static final Map<ResourceType, List<String>> CREDENTIAL_DESTINATIONS =
            Map.of(
                    ResourceType.MEMBER_CLUSTERS,
                    List.of("endpoint", "mode"),
                    ResourceType.PROMETHEUS_SERVERS,
                    List.of("endpoint", "caBundle"),
                    ResourceType.IMAGE_POLICIES,
                    List.of("repositories", "caBundle"));

    private static final ResourceKey VOLUME_AUTHORITY =
            new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "volume-authority");

    /** The namespaced types that give a tenant permissions until they are gone. */
    private static final Set<ResourceType> LENDING_TYPES =
            Set.of(
                    ResourceType.ROLES,
                    ResourceType.ROLE_BINDINGS,
                    ResourceType.PLACEMENT_POLICIES,
                    ResourceType.OVERRIDE_POLICIES);

    /**
     * Types that Portolan's controllers trust as their own state. Namespace roles never grant write
     * access to them.
     */
    private static final Set<ResourceType> SYSTEM_OWNED_TYPES =
            Set.of(
                    ResourceType.PLACEMENTS,
                    ResourceType.REMOVALS,
                    ResourceType.STAGED_ROLLOUTS,
                    ResourceType.MEMBER_SERVICES,
                    ResourceType.SERVICE_IMPORTS);

    /**
     * Types exempt from the system namespace check: controllers write them to kube-system, and they
     * never reach a member cluster.
     */
    private static final Set<ResourceType> UNPROPAGATED_TYPES =
            Set.of(ResourceType.LEASES, ResourceType.EVENTS);

    private static final String LEASE_IS_RESERVED =
            "this name is reserved for the fencing of protected volumes";

    private static final List<String[]> PRIORITY_CLASS_FIELDS =
            List.of(
                    new String[] {"spec", "priorityClassName"},
                    new String[] {"spec", "template", "spec", "priorityClassName"},
                    new String[] {
                        "spec", "jobTemplate", "spec", "template", "spec", "priorityClassName"
                    });

    private final RbacAuthorizer rbacAuthorizer;
    private final AdmissionCheck.ObjectLister objectLister;
    private final EscalationCheck escalation;
    private final PolicyAuthorizer policyAuthorizer;

    public WriteAuthorizer(
            RbacAuthorizer rbacAuthorizer, AdmissionCheck.ObjectLister objectLister) {
        this.rbacAuthorizer = rbacAuthorizer;
        this.objectLister = objectLister;
        this.escalation = new EscalationCheck(rbacAuthorizer);
        this.policyAuthorizer = new PolicyAuthorizer(rbacAuthorizer, objectLister);
    }

    /**
     * Checks a create or an update.
     *
     * @param warnings receives warnings for the client
     * @return the object to store; a placement policy has its author recorded
     * @throws ApiException 403 naming the missing permission; for a role or binding also 404 or 422
     */
    public Document authorize(ObjectWrite write, Consumer<String> warnings) {
        checkFederationKey(write.key());
        checkDecisions(write);
        if (!write.caller().inAdministratorsGroup()) {
            if (!RolloutAuthorizer.isRequest(write)) {
                checkSystemTypeAndNamespace(write.caller(), write.key());
            }
            checkVolumeStatus(write);
            checkVolumeClusters(write);
            checkHooks(write);
            checkScalingSchedule(write);
            checkRecoveryOperation(write);
            checkBackups(write);
            checkCredentials(write);
            checkPriorityClass(write);
            checkRelease(write);
            checkReservation(write);
            checkOwners(write);
            checkBlockedOwners(write);
            checkCalls(write);
            new QuotaBypassAuthorizer(rbacAuthorizer, objectLister).check(write);
        }
        if (EscalationCheck.appliesTo(write)) {
            escalation.check(write);
        }
        escalation.checkPlaceGrant(write);
        if (write.type().equals(ResourceType.STAGED_ROLLOUTS)) {
            return new RolloutAuthorizer(rbacAuthorizer).authorize(write);
        }
        if (write.type().equals(ResourceType.RECOVERY_OPERATIONS)) {
            return new RestoreAuthorizer(rbacAuthorizer, objectLister).authorize(write);
        }
        if (OverridePolicy.isType(write.type())) {
            return policyAuthorizer.authorizeOverrides(write, warnings);
        }
        return PlacementPolicy.isType(write.type())
                ? policyAuthorizer.authorize(write, warnings)
                : policyAuthorizer.authorizeGrant(write);
    }

    /** Returns true if the caller has a permission. */
    public boolean allows(UserIdentity caller, AccessRequest access) {
        return rbacAuthorizer.allows(caller, access);
    }

    /**
     * Checks a delete.
     *
     * @throws ApiException 403 naming the missing permission
     */
    public void authorizeDelete(UserIdentity caller, StoredObject object) {
        checkDelete(caller, object.key(), object.content());
    }

    /**
     * Checks a deletion that leaves a workload's pods running in the members.
     *
     * @throws ApiException 403 naming the missing permission
     */
    public void authorizeOrphanedPods(UserIdentity caller, ResourceKey workload) {
        new QuotaBypassAuthorizer(rbacAuthorizer, objectLister)
                .require(caller, workload, "--cascade=orphan");
    }

    private static void checkFederationKey(ResourceKey key) {
        if (key.equals(FederationKey.SECRET)) {
            throw ApiErrors.forbidden(key, "only Portolan writes it; every backup relies on it");
        }
    }

    /**
     * The controllers would act on an edit as if they had decided it, so administrators get no
     * exception.
     */
    private static void checkDecisions(ObjectWrite write) {
        if (VolumeGroup.isLeaseKey(write.key())) {
            throw ApiErrors.forbidden(write.key(), LEASE_IS_RESERVED);
        }
        if (write.type().equals(ResourceType.PLACEMENTS) && write.changes("spec")) {
            throw ApiErrors.forbidden(
                    write.key(),
                    "only the scheduler writes its spec; edit the workload or its policy");
        }
    }

    private void checkDelete(UserIdentity caller, ResourceKey key, Document object) {
        checkFederationKey(key);
        if (key.equals(VOLUME_AUTHORITY)) {
            throw ApiErrors.forbidden(
                    key,
                    "a new authority without an overlap could stop protected applications; run"
                            + " `portolan authority rotate volumes`");
        }
        checkSystemTypeAndNamespace(caller, key);
        if (PlacementPolicy.isType(key.type()) || OverridePolicy.isType(key.type())) {
            policyAuthorizer.checkSelectors(caller, key, object);
        }
    }

    private void checkSystemTypeAndNamespace(UserIdentity caller, ResourceKey key) {
        if (SYSTEM_OWNED_TYPES.contains(key.type())) {
            requireClusterAdmin(
                    caller, key, "only Portolan and cluster administrators write this kind");
        }
        if (VolumeGroup.isLeaseKey(key)) {
            requireClusterAdmin(caller, key, LEASE_IS_RESERVED);
        }
        if (key.equals(ControlState.TUNNEL_LEASE)) {
            requireClusterAdmin(caller, key, "the control nodes find their leader with it");
        }
        if (key.equals(RevocationList.KEY) || key.equals(RevocationList.VOLUME_AGENTS_KEY)) {
            requireClusterAdmin(caller, key, "it lists the revoked certificates");
        }
        if (key.equals(NodeCertificates.KEY)) {
            requireClusterAdmin(caller, key, "it lists the authorities that agents trust");
        }
        if (RolloutSnapshot.isKey(key)) {
            requireClusterAdmin(
                    caller, key, "this name is reserved for the versions of staged rollouts");
        }
        Namespace namespace =
                key.type().equals(ResourceType.NAMESPACES)
                        ? Namespace.of(key.name())
                        : key.namespace();
        boolean grantsCredentials =
                Namespace.WITH_CREDENTIALS.contains(key.namespace())
                        && key.type().group().equals(RuleResolver.RBAC_GROUP);
        if (grantsCredentials
                || (namespace.isSystem() && !UNPROPAGATED_TYPES.contains(key.type()))) {
            rbacAuthorizer.require(
                    caller,
                    PlacePermission.IN_SYSTEM_NAMESPACES,
                    key,
                    namespace + " is a system namespace");
        }
    }

    private void checkVolumeStatus(ObjectWrite write) {
        if ((write.type().equals(ResourceType.PROTECTED_APPLICATIONS)
                        || write.type().equals(ResourceType.RECOVERY_OPERATIONS))
                && write.changes("status")) {
            requireClusterAdmin(
                    write.caller(), write.key(), "its status decides where the workload runs");
        }
    }

    /**
     * Requires the verb {@code place} on the clusters of any existing volumes that the write
     * attaches a workload to. A ProtectedApplication ties a workload to replicated volumes, and the
     * workload follows them even to a cluster that the user may no longer use. Volume Leases count
     * too: they outlive their application and name its primary, the cluster that may write the
     * volumes.
     */
    private void checkVolumeClusters(ObjectWrite write) {
        if (!write.type().equals(ResourceType.PROTECTED_APPLICATIONS) || !write.changes("spec")) {
            return;
        }
        ProtectedApplication application = ProtectedApplication.read(write.object());
        Set<String> leases = leaseNames(application);
        Set<String> clusters = new TreeSet<>();
        if (write.changes("spec", "workload")) {
            application.status().primary().ifPresent(primary -> clusters.add(primary.value()));
            application
                    .status()
                    .replicas()
                    .forEach(replica -> clusters.add(replica.member().value()));
        } else {
            write.oldObject()
                    .ifPresent(old -> leases.removeAll(leaseNames(ProtectedApplication.read(old))));
        }
        String ownGroups = write.key().namespace() + "/" + write.key().name() + "/";
        for (Document lease : objectLister.list(ResourceType.LEASES, Namespace.SYSTEM)) {
            if (leases.contains(lease.name())
                    || (write.oldObject().isEmpty()
                            && lease.text(
                                            "metadata",
                                            "annotations",
                                            VolumeGroup.LEASE_GROUP_ANNOTATION)
                                    .startsWith(ownGroups))) {
                clusters.add(lease.text("spec", "holderIdentity"));
                new RestoreAuthorizer(rbacAuthorizer, objectLister).checkInheritance(write, lease);
            }
        }
        for (String cluster : clusters) {
            require(
                    write,
                    PlacePermission.VERB,
                    new ResourceKey(ResourceType.MEMBER_CLUSTERS, write.key().namespace(), cluster),
                    "an application of this name has volumes on " + cluster);
        }
    }

    /** Requires the right to do by hand what the schedule does. */
    private void checkScalingSchedule(ObjectWrite write) {
        if (write.type().equals(ResourceType.SCALING_SCHEDULES) && write.changes("spec")) {
            ScaleTarget target = ScaleTarget.of(write.object());
            ResourceType type = policyAuthorizer.typeOf(target.apiVersion(), target.kind());
            var changed =
                    target.isAutoscaler()
                            ? type
                            : new ResourceType(type.group(), type.plural() + "/scale");
            require(
                    write,
                    "update",
                    new ResourceKey(changed, write.key().namespace(), target.name()),
                    "the schedule scales " + target);
        }
    }

    /** Requires the right to change the workload, because hooks run any command in its pods. */
    private void checkHooks(ObjectWrite write) {
        if (write.type().equals(ResourceType.PROTECTED_APPLICATIONS)
                && write.object().has("spec", "hooks")
                && (write.changes("spec", "hooks") || write.changes("spec", "workload"))) {
            require(
                    write,
                    "update",
                    ProtectedApplication.read(write.object())
                            .workloadKey(_ ->
                                    objectLister.list(
                                            ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                                            Namespace.NONE)),
                    "spec.hooks runs commands in its pods");
        }
    }

    /**
     * Requires the verb {@code place} on the target of a recovery or, if none is given, on every
     * replica that may become it. An attestation replaces the proof that a member has stopped
     * writing, so it requires the verb {@code attest} on that member.
     */
    private void checkRecoveryOperation(ObjectWrite write) {
        if (!write.type().equals(ResourceType.RECOVERY_OPERATIONS) || !write.changes("spec")) {
            return;
        }
        Namespace namespace = write.key().namespace();
        Document operation = write.object();
        if (Set.of("Backup", "Verify").contains(operation.text("spec", "type"))) {
            return; // They move nothing.
        }
        if (operation.text("spec", "type").equals("Discard")) {
            require(
                    write,
                    "update",
                    new ResourceKey(
                            ResourceType.PROTECTED_APPLICATIONS,
                            namespace,
                            operation.text("spec", "application")),
                    "a Discard deletes its data");
            return;
        }
        List<String> targets =
                operation
                        .optionalText("spec", "target")
                        .map(List::of)
                        .orElseGet(() -> replicaMembers(operation));
        for (String target : targets) {
            require(
                    write,
                    PlacePermission.VERB,
                    new ResourceKey(ResourceType.MEMBER_CLUSTERS, namespace, target),
                    "the operation can move the workload to " + target);
        }
        operation
                .optionalText("spec", "attestStopped")
                .ifPresent(member ->
                        require(
                                write,
                                RecoveryOperation.ATTEST_VERB,
                                new ResourceKey(ResourceType.MEMBER_CLUSTERS, namespace, member),
                                "a false spec.attestStopped lets two members write at once"));
    }

    private void checkBackups(ObjectWrite write) {
        if (write.type().equals(ResourceType.BACKUP_LOCATIONS)
                && (write.changes("spec") || write.changes("status"))) {
            requireClusterAdmin(
                    write.caller(), write.key(), "it can receive all Secrets and volumes");
        }
        if (write.type().equals(ResourceType.VOLUME_BACKUPS) && write.changes("status")) {
            requireClusterAdmin(write.caller(), write.key(), "it decides what a restore reads");
        }
    }

    private List<String> replicaMembers(Document operation) {
        String name = operation.text("spec", "application");
        return objectLister
                .find(ResourceType.PROTECTED_APPLICATIONS, operation.namespace(), name)
                .stream()
                .flatMap(application -> application.items("status", "replicas").stream())
                .map(replica -> replica.path("member").asText())
                .toList();
    }

    private static Set<String> leaseNames(ProtectedApplication application) {
        return application.spec().groups().stream()
                .map(group -> VolumeGroup.leaseKey(application.groupName(group)).name())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /**
     * Requires the right to write a Helm release's records in order to add a cluster-scoped object
     * to it, because the release's policy, now or later, propagates that object. A hook names no
     * namespace, so it needs the right in all.
     */
    private void checkRelease(ObjectWrite write) {
        if (write.key().namespace().isNone()) {
            HelmMetadata.releaseOf(write.object())
                    .filter(release ->
                            !write.oldObject()
                                    .flatMap(HelmMetadata::releaseOf)
                                    .equals(Optional.of(release)))
                    .ifPresent(release ->
                            rbacAuthorizer.require(
                                    write.caller(),
                                    AccessRequest.Resource.of(
                                            "create", ResourceType.SECRETS, release.namespace()),
                                    write.key(),
                                    "its metadata adds it to a Helm release"));
        }
    }

    private void checkCredentials(ObjectWrite write) {
        List<String> destination = CREDENTIAL_DESTINATIONS.get(write.type());
        if (destination != null
                && write.object().has("spec", "credentialsRef")
                && Stream.concat(destination.stream(), Stream.of("credentialsRef"))
                        .anyMatch(field -> write.changes("spec", field))) {
            require(
                    write,
                    "get",
                    write.object().read(SecretReference.class, "spec", "credentialsRef").key(),
                    "Portolan sends the Secret in spec.credentialsRef to the endpoint");
        }
    }

    /**
     * Requires the verb {@code use} on the PriorityClass. Portolan preempts before a member's
     * ResourceQuota could reject the class.
     */
    private void checkPriorityClass(ObjectWrite write) {
        for (String[] field : PRIORITY_CLASS_FIELDS) {
            String name = write.object().text(field);
            if (!name.isEmpty() && write.changes(field)) {
                require(
                        write,
                        "use",
                        new ResourceKey(
                                ResourceType.PRIORITY_CLASSES, write.key().namespace(), name),
                        "its pods name the PriorityClass " + name);
            }
        }
    }

    /**
     * Authorizes a delete if the write turns an existing object into a reservation, or shortens
     * one. A reservation is a workload with an expiry annotation, and Portolan deletes it when that
     * time passes.
     */
    private void checkReservation(ObjectWrite write) {
        if (write.oldObject().isPresent()
                && ReservationAnnotation.hastensDeletion(write.oldObject().get(), write.object())) {
            require(
                    write,
                    "delete",
                    write.key(),
                    ReservationAnnotation.UNTIL_ANNOTATION + " deletes the object when it expires");
            checkDelete(write.caller(), write.key(), write.object());
        }
    }

    /**
     * Authorizes a delete if the write changes the owners of an existing object, because the
     * garbage collector deletes it with them. This follows the admission plugin
     * OwnerReferencesPermissionEnforcement.
     */
    private void checkOwners(ObjectWrite write) {
        if (write.oldObject().isPresent()
                && (write.changes("metadata", "ownerReferences")
                        || write.changes(
                                "metadata",
                                "annotations",
                                PropagationAnnotations.TRANSLATED_FROM))) {
            require(
                    write,
                    "delete",
                    write.key(),
                    "changing the owners, in metadata.ownerReferences or the annotation "
                            + PropagationAnnotations.TRANSLATED_FROM
                            + ", can get the object deleted");
            checkDelete(write.caller(), write.key(), write.oldObject().get());
        }
    }

    /**
     * Requires a right on each owner whose foreground deletion the object can newly block, if that
     * owner is cluster-scoped or lends permissions. Other owners are the tenant's own.
     */
    private void checkBlockedOwners(ObjectWrite write) {
        for (OwnerReference owner : write.added(OwnerReference::allOf)) {
            if (!owner.blockOwnerDeletion()) {
                continue;
            }
            ResourceType type = policyAuthorizer.typeOf(owner.apiVersion(), owner.kind());
            boolean lendsPermissions = LENDING_TYPES.contains(type);
            if (lendsPermissions
                    || (isClusterScoped(type)
                            && !rbacAuthorizer.allows(
                                    write.caller(),
                                    AccessRequest.Resource.of(
                                            "update", ResourceKey.of(type, owner.name()))))) {
                require(
                        write,
                        "update",
                        new ResourceKey(
                                new ResourceType(type.group(), type.plural() + "/finalizers"),
                                lendsPermissions ? write.key().namespace() : Namespace.NONE,
                                owner.name()),
                        "blockOwnerDeletion can hold up the deletion of " + owner);
            }
        }
    }

    private boolean isClusterScoped(ResourceType type) {
        return KindRegistry.federation()
                .byType(type)
                .map(kind -> !kind.namespaced())
                .or(() ->
                        objectLister
                                .find(
                                        ResourceType.CUSTOM_RESOURCE_DEFINITIONS,
                                        Namespace.NONE,
                                        type.toString())
                                .map(definition ->
                                        definition.text("spec", "scope").equals("Cluster")))
                .orElse(false);
    }

    /**
     * Requires permission to list Placements in every other namespace of a newly called service.
     * The scores reveal where that service runs, and draw it towards the caller.
     */
    private void checkCalls(ObjectWrite write) {
        write.added(ServiceRef::calledBy).stream()
                .map(ServiceRef::namespace)
                .filter(namespace -> !namespace.equals(write.key().namespace()))
                .distinct()
                .forEach(other ->
                        require(
                                write,
                                "list",
                                new ResourceKey(ResourceType.PLACEMENTS, other, ""),
                                Workload.CALLS_ANNOTATION + " names the namespace " + other));
    }

    private void require(ObjectWrite write, String verb, ResourceKey object, String reason) {
        rbacAuthorizer.require(
                write.caller(), AccessRequest.Resource.of(verb, object), write.key(), reason);
    }

    private void requireClusterAdmin(UserIdentity caller, ResourceKey key, String reason) {
        rbacAuthorizer.require(caller, AccessRequest.Resource.EVERYTHING, key, reason);
    }
}
