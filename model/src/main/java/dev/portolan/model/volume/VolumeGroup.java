package dev.portolan.model.volume;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One member cluster's role in replicating a consistency group of volumes ({@code
 * internal.portolan.dev/v1alpha1 VolumeGroup}). The object lives in the member. The control cluster
 * writes the spec; the member's agent acts on it and writes the status.
 *
 * <p>One member, the primary, writes the volumes and sends numbered snapshots (generations) to the
 * others. The epoch is a fencing token that increases with each grant of the primary role.
 */
public record VolumeGroup(Namespace namespace, String name, Spec spec, VolumeGroupStatus status) {
    public static final String KIND = "VolumeGroup";

    /** The kind as {@code MemberCluster.status.apis} lists it. */
    public static final String API = ResourceType.INTERNAL_API_VERSION + "/" + KIND;

    /** The annotation of a volume's Lease that holds its {@link GroupName}. */
    public static final String LEASE_GROUP_ANNOTATION = "portolan.dev/group";

    private static final String LEASE_PREFIX = "volume-";
    private static final Pattern CLAIM_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");

    public enum Role {
        /** Has write access during the epoch, and takes and sends snapshots. */
        Primary,
        /** Has the grant of the epoch, and waits until earlier primaries are fenced. */
        Candidate,
        /** Receives snapshots. Its volumes are not mounted. */
        Secondary
    }

    /**
     * The member's desired role. The agent rejects a spec whose epoch or term is lower than one
     * that it has seen.
     *
     * @param group the group as NAMESPACE/APPLICATION/GROUP
     * @param role a Primary has write access and sends snapshots. A Secondary receives them. A
     *     Candidate becomes Primary once earlier primaries are fenced
     * @param claims the group's PersistentVolumeClaims in this namespace
     * @param epoch the fencing epoch in which the role was assigned. The agent rejects an epoch
     *     lower than one that it has seen
     * @param term the Raft term of the leader that wrote the spec
     * @param promote the snapshot generation from which a new primary starts. On a secondary,
     *     higher generations from earlier epochs have diverged from the primary
     * @param sendTo the agents to which a primary sends snapshots
     * @param intervalSeconds the interval between snapshots
     * @param renewed the control cluster's vote. It repeats the latest status.lease.request that it
     *     granted
     * @param primary the primary of this epoch. Snapshots from other members are rejected
     * @param storage the templates for claims that do not exist yet
     * @param workload the facts about the application's pods that a primary needs for its snapshots
     * @param lease the terms under which a primary renews its lease. A renewal needs a majority of
     *     the primary, the control cluster and the witnesses
     * @param discardDivergences the epochs whose unreplicated writes the agent deletes
     * @param mover the settings for storing and sending generations, from the ReplicationPolicy
     * @param rollback the member's part in a Restore that is running. Retention spares the
     *     generation
     * @param trial a token that asks for a trial restore before a planned move or a Restore
     * @param backup the granted primary's work with buckets
     * @param signature proves to a restored control cluster that its federation has granted this
     *     epoch to this primary. Java: the signature of {@link #grant}
     */
    @RecordBuilder
    public record Spec(
            @Required String group,
            @Required Role role,
            @OpenApi(set = true) List<String> claims,
            Epoch epoch,
            Term term,
            Optional<Generation> promote,
            @OpenApi(keys = "member") List<Target> sendTo,
            @OpenApi(minimum = 0) long intervalSeconds,
            @OpenApi(minimum = 0) long renewed,
            Optional<ClusterName> primary,
            @OpenApi(keys = "claim") List<ClaimStorage> storage,
            Workload workload,
            Optional<LeaseTerms> lease,
            @OpenApi(maxItems = 256) List<Epoch> discardDivergences,
            MoverSettings mover,
            Optional<Rollback> rollback,
            String trial,
            Optional<BackupTask> backup,
            String signature)
            implements VolumeGroupSpecBuilder.With {
        public Spec {
            claims = List.copyOf(claims);
            claims.forEach(VolumeGroup::requireClaimName);
            sendTo = List.copyOf(sendTo);
            storage = List.copyOf(storage);
            workload = workload == null ? Workload.DEFAULT : workload;
            discardDivergences = List.copyOf(discardDivergences);
            mover = mover == null ? MoverSettings.DEFAULT : mover;
        }

        /** Returns the fields that a member must not forge. */
        public List<?> grant() {
            return grantOf(group, epoch, primary);
        }
    }

    static List<?> grantOf(String group, Epoch epoch, Optional<ClusterName> primary) {
        return List.of(group, epoch, primary.map(ClusterName::value).orElse(""));
    }

    /**
     * The facts about the application's pods that a primary needs for its snapshots.
     *
     * @param scaledToZero whether the workload has no pod, so that the agent must mount the claims
     * @param hooks commands that run in each pod around each snapshot, without a shell. If `before`
     *     fails, the snapshot is crash-consistent
     */
    public record Workload(boolean scaledToZero, Optional<SnapshotHooks> hooks) {
        public static final Workload DEFAULT = new Workload(false, Optional.empty());
    }

    /** The definition from which a claim is made. */
    public enum ClaimSource {
        /** A StatefulSet's claim template. One pod uses the claim. */
        Template,
        /**
         * A PersistentVolumeClaim in the control cluster, which is propagated with the workload.
         */
        Propagated,
        /** A PersistentVolumeClaim that was created in the first primary. */
        Member
    }

    /**
     * The address at which a member's agent receives snapshots or lease requests.
     *
     * @param member the member that receives or votes
     * @param address the agent's address
     * @param port the agent's port; for a witness, its witness port
     */
    public record Target(
            @Required ClusterName member,
            @Required String address,
            @Required @OpenApi(minimum = 1, maximum = 65535) int port) {}

    /**
     * The template from which this member creates one PersistentVolumeClaim.
     *
     * @param claim the claim's name
     * @param storageClass this member's name for the class; empty for its default
     * @param size the size of the volume
     * @param accessModes the claim's access modes. Defaults to ReadWriteOnce
     * @param labels the claim's labels
     * @param volumeMode the claim's volume mode. Defaults to Filesystem
     * @param source the origin of the claim: a StatefulSet's template, the control cluster, or a
     *     member. The agent does not create a propagated claim
     */
    public record ClaimStorage(
            @Required String claim,
            String storageClass,
            @Defaulted @OpenApi(format = "quantity") String size,
            @OpenApi(
                            values = {
                                "ReadWriteOnce",
                                "ReadOnlyMany",
                                "ReadWriteMany",
                                "ReadWriteOncePod"
                            })
                    List<String> accessModes,
            Map<String, String> labels,
            @OpenApi(values = {"Filesystem", "Block"}) String volumeMode,
            ClaimSource source) {
        public ClaimStorage {
            requireClaimName(claim);
            size = size.isEmpty() ? "1Gi" : size;
            var _ = Bytes.parse(size);
            accessModes =
                    accessModes.isEmpty() ? List.of("ReadWriteOnce") : List.copyOf(accessModes);
            labels = ImmutableCopy.of(labels);
            volumeMode = volumeMode.isEmpty() ? "Filesystem" : volumeMode;
            source = source == null ? ClaimSource.Template : source;
        }

        /** Returns this template with a member's storage class, and at least the given size. */
        public ClaimStorage adapted(String memberClass, Bytes minSize) {
            String newSize =
                    minSize.compareTo(Bytes.parse(size)) > 0
                            ? Long.toString(minSize.value())
                            : size;
            return new ClaimStorage(
                    claim, memberClass, newSize, accessModes, labels, volumeMode, source);
        }

        /** Returns the spec of a new PersistentVolumeClaim with this storage. */
        public ObjectNode toClaimSpec() {
            ObjectNode spec = Json.mapper().createObjectNode().put("volumeMode", volumeMode);
            accessModes.forEach(spec.putArray("accessModes")::add);
            spec.withObject("/resources/requests").put("storage", size);
            if (!storageClass.isEmpty()) {
                spec.put("storageClassName", storageClass);
            }
            return spec;
        }
    }

    /**
     * A primary's report on its lease.
     *
     * @param version the version of the terms in use. The agent never uses a lower one again
     * @param seconds the duration of a lease under those terms
     * @param request a random number that asks for the control cluster's vote. Java: 0 for no
     *     request
     * @param paused the reason why the enforced RPO pauses the writers; otherwise empty
     */
    public record LeaseStatus(
            @OpenApi(minimum = 0) long version,
            @OpenApi(minimum = 0) long seconds,
            @OpenApi(minimum = 0) long request,
            String paused) {
        public static final LeaseStatus NONE = new LeaseStatus(0, 0, 0, "");
    }

    /**
     * A demoted primary's confirmation that it will never write in this epoch again.
     *
     * @param epoch the epoch in which the member will never write again
     * @param generation the final snapshot, taken after the last write
     */
    public record StepDown(@Required Epoch epoch, @Required Generation generation) {}

    /**
     * The result of an agent's latest trial restore.
     *
     * @param token the spec.trial that it answers
     * @param failure the reason why a restore would fail. Empty if the trial passed or was
     *     inconclusive
     * @param pending true while a secondary has not yet tried its storage with the current settings
     */
    public record TrialResult(String token, String failure, boolean pending) {
        public static final TrialResult NONE = new TrialResult("", "", false);
    }

    /**
     * The newest generation acknowledged by one target.
     *
     * @param member the receiving member
     * @param generation the acknowledged generation
     */
    public record TargetProgress(@Required ClusterName member, Generation generation) {}

    /**
     * Validates a claim's name, because tenants choose it and agents use it in file paths and URLs.
     */
    private static void requireClaimName(String name) {
        if (!CLAIM_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\""
                            + name
                            + "\" is not a valid claim name; use at most 253 lower-case letters,"
                            + " digits, '-' and '.'");
        }
    }

    /** Returns the name of a group's VolumeGroup in every member: {@code APPLICATION-GROUP}. */
    public static String objectName(GroupName group) {
        return group.application() + "-" + group.group();
    }

    /**
     * Returns the key of the Lease in the control cluster that records the group's lease terms:
     * {@code portolan-system/volume-NAMESPACE.APPLICATION-GROUP}. The name of a namespace has no
     * dot, so namespaces never share a Lease.
     */
    public static ResourceKey leaseKey(GroupName group) {
        return new ResourceKey(
                ResourceType.LEASES,
                Namespace.SYSTEM,
                LEASE_PREFIX + group.namespace() + "." + objectName(group));
    }

    /** Returns true for a key that {@link #leaseKey} may return. */
    public static boolean isLeaseKey(ResourceKey key) {
        return key.type().equals(ResourceType.LEASES)
                && key.namespace().equals(Namespace.SYSTEM)
                && key.name().startsWith(LEASE_PREFIX);
    }

    /**
     * Decodes a VolumeGroup object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static VolumeGroup read(Document document) {
        return document.decodeCached(VolumeGroup.class, VolumeGroup::decode);
    }

    private static VolumeGroup decode(Document document) {
        VolumeGroupStatus status =
                document.has("status")
                        ? document.read(VolumeGroupStatus.class, "status")
                        : VolumeGroupStatus.EMPTY;
        return new VolumeGroup(
                document.namespace(), document.name(), document.read(Spec.class, "spec"), status);
    }
}
