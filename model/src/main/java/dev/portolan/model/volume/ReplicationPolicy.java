package dev.portolan.model.volume;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The rules for replicating and failing over protected volumes ({@code portolan.dev/v1alpha1
 * ReplicationPolicy}). The platform team writes it, and ProtectedApplications refer to it.
 */
public record ReplicationPolicy(String name, Spec spec) {
    public static final String KIND = "ReplicationPolicy";

    /**
     * Snapshots are a second apart at best, so a shorter RPO would pause the writers most of the
     * time.
     */
    private static final Duration MIN_ENFORCED_RPO = Duration.ofSeconds(3);

    /**
     * The replication settings.
     *
     * @param rpo the recovery point objective: the maximum age of the latest copy, such as {@code
     *     5m}
     * @param enforceRpo whether writers are paused before the latest copy is older than the RPO,
     *     which must be at least 3s. A failover then loses no more than the RPO, but the
     *     application stops while it has no replica
     * @param replicas the number of copies in other members. 0 needs backup, and suits a federation
     *     of one member
     * @param topologyKey the failure domain that the primary and the copies must not share. Members
     *     that name no region, or no provider, count as sharing one
     * @param fencing the settings that stop a former primary from writing
     * @param autoFailover the settings for automatic failover
     * @param storageClassMap the replacement for each storage class, in the members that lack it.
     *     The empty name stands for the default class
     * @param retention the generations that each member keeps. One is kept if any of the rules
     *     selects it
     * @param bandwidthLimit the bytes per second that each volume group may send to each copy, such
     *     as 50Mi. Unlimited if absent
     * @param snapshotMethod the way in which snapshots are taken. CSI uses the member's CSI
     *     snapshots, and falls back to Freeze, which reads the volumes of frozen pods. Auto is CSI
     *     if the member has them and the RPO is at least 3m
     * @param csiAddons selects the engine for storage that mirrors its own volumes, such as Ceph
     *     RBD. If absent, the volume agents copy the data
     * @param sharedStorage selects the engine for one storage system that two members reach, such
     *     as CephFS or Gluster. A failover fences and mounts, and copies nothing
     * @param skipOwners whether a restore leaves the owners of files to the storage. Set it for
     *     volumes that refuse chown, such as those of an EFS access point
     * @param backup sends snapshots to an S3 bucket too, encrypted and incrementally
     * @param drillInterval the time between automatic drills of each application. None if absent
     */
    @RecordBuilder
    public record Spec(
            @Defaulted @OpenApi(ref = "Duration") String rpo,
            boolean enforceRpo,
            @Defaulted @OpenApi(minimum = 0) Integer replicas,
            @Defaulted @OpenApi(values = {"cluster", "region", "provider"}) String topologyKey,
            Fencing fencing,
            AutoFailover autoFailover,
            Map<String, String> storageClassMap,
            @Defaulted(eachField = true) Retention retention,
            @OpenApi(pattern = "^[1-9][0-9]{0,5}(Ki|Mi|Gi|M|G)$") Optional<String> bandwidthLimit,
            @Defaulted SnapshotMethod snapshotMethod,
            Optional<CsiAddons> csiAddons,
            Optional<SharedStorage> sharedStorage,
            boolean skipOwners,
            Optional<BackupRule> backup,
            @OpenApi(ref = "Duration") Optional<String> drillInterval)
            implements ReplicationPolicySpecBuilder.With {
        public Spec {
            rpo = rpo.isEmpty() ? "5m" : rpo;
            DurationParser.parse(rpo);
            replicas = replicas == null ? 1 : replicas;
            if (replicas < (backup.isPresent() ? 0 : 1)) {
                throw new IllegalArgumentException(
                        "replicas must be at least 1, or 0 with backup, but are " + replicas);
            }
            if (replicas == 0 && (enforceRpo || drillInterval.isPresent())) {
                throw new IllegalArgumentException(
                        "enforceRpo and drillInterval need at least one replica");
            }
            if (csiAddons.isPresent() && sharedStorage.isPresent()) {
                throw new IllegalArgumentException(
                        "csiAddons cannot be combined with sharedStorage; remove one of them");
            }
            Optional<String> external =
                    csiAddons
                            .map(ExternalStorage::field)
                            .or(() -> sharedStorage.map(ExternalStorage::field));
            if (external.isPresent() && (backup.isPresent() || drillInterval.isPresent())) {
                throw new IllegalArgumentException(
                        "backup and drillInterval need snapshots, so they cannot be combined with "
                                + external.get());
            }
            drillInterval.ifPresent(text -> BackupSchedule.parseInterval("drillInterval", text));
            topologyKey = topologyKey.isEmpty() ? "region" : topologyKey;
            fencing = fencing == null ? new Fencing("30s") : fencing;
            autoFailover =
                    autoFailover == null
                            ? new AutoFailover(false, "10m", Optional.empty())
                            : autoFailover;
            storageClassMap = ImmutableCopy.of(storageClassMap);
            retention = retention == null ? Retention.DEFAULT : retention;
            snapshotMethod = snapshotMethod == null ? SnapshotMethod.Auto : snapshotMethod;
            if (bandwidthLimit.filter(limit -> Bytes.parse(limit).value() < 1024).isPresent()) {
                throw new IllegalArgumentException(
                        "bandwidthLimit must be at least 1Ki, but is " + bandwidthLimit.get());
            }
            if (external.isPresent() && replicas != 1) {
                throw new IllegalArgumentException(
                        "replicas must be 1 with " + external.get() + ", but are " + replicas);
            }
            if (enforceRpo && external.isPresent()) {
                throw new IllegalArgumentException(
                        "enforceRpo cannot be combined with "
                                + external.get()
                                + "; remove one of them");
            }
            if (enforceRpo && DurationParser.parse(rpo).compareTo(MIN_ENFORCED_RPO) < 0) {
                throw new IllegalArgumentException(
                        "with enforceRpo, rpo must be at least "
                                + MIN_ENFORCED_RPO.toSeconds()
                                + "s, but is "
                                + rpo);
            }
        }

        /**
         * Returns the storage that makes the volumes available, or empty if the agents copy them.
         */
        public Optional<ExternalStorage> externalStorage() {
            return moverSettings().externalStorage();
        }

        /** Returns this policy with another engine, and without the settings that it refuses. */
        public Spec withEngineOf(MoverSettings mover) {
            boolean copies = mover.externalStorage().isEmpty();
            return with().enforceRpo(enforceRpo && copies)
                    .replicas(copies ? replicas : 1)
                    .backup(backup.filter(_ -> copies))
                    .drillInterval(drillInterval.filter(_ -> copies))
                    .csiAddons(mover.csiAddons())
                    .sharedStorage(mover.sharedStorage())
                    .build();
        }

        public MoverSettings moverSettings() {
            return new MoverSettings(
                    retention,
                    bandwidthLimit.map(limit -> Bytes.parse(limit).value()).orElse(0L),
                    snapshotMethod,
                    csiAddons,
                    sharedStorage,
                    skipOwners);
        }

        /** Returns a storage class, or its replacement if the member lacks it. */
        public String storageClassOn(MemberCluster member, String federationClass) {
            return member.storageClass(federationClass).isPresent()
                    ? federationClass
                    : storageClassMap.getOrDefault(federationClass, federationClass);
        }

        public Duration rpoDuration() {
            return DurationParser.parse(rpo);
        }
    }

    /**
     * The settings that stop an isolated primary from writing.
     *
     * @param leaseTtl the time for which a primary may write without a renewal of its lease
     */
    public record Fencing(@Defaulted @OpenApi(ref = "Duration") String leaseTtl) {
        public Fencing {
            leaseTtl = leaseTtl.isEmpty() ? "30s" : leaseTtl;
            DurationParser.parse(leaseTtl);
        }

        public Duration ttl() {
            return DurationParser.parse(leaseTtl);
        }
    }

    /**
     * The settings for automatic failover.
     *
     * @param enabled whether failover is automatic
     * @param after the time for which the primary's cluster must have been lost
     * @param maxLag the maximum lag of a copy that may be promoted automatically
     */
    public record AutoFailover(
            @Defaulted boolean enabled,
            @Defaulted @OpenApi(ref = "Duration") String after,
            @OpenApi(ref = "Duration") Optional<String> maxLag) {
        public AutoFailover {
            after = after.isEmpty() ? "10m" : after;
            DurationParser.parse(after);
            maxLag.ifPresent(DurationParser::parse);
        }

        public Duration afterDuration() {
            return DurationParser.parse(after);
        }

        public Optional<Duration> maxLagDuration() {
            return maxLag.map(DurationParser::parse);
        }
    }

    /**
     * Decodes a ReplicationPolicy object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static ReplicationPolicy read(Document document) {
        return new ReplicationPolicy(document.name(), document.read(Spec.class, "spec"));
    }
}
