package dev.portolan.propagation.pause;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.WriteAuthority;
import dev.portolan.members.gateway.GatewayObjects;
import dev.portolan.members.gateway.GatewaySecret;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Blocker;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Enforces the {@link ControlState} on every write of a control node's loops to a member. A stale
 * control cluster may only vote on leases and keep traffic flowing. Under a requested pause,
 * endpoints, backups and protected workloads are still served. Thread-safe.
 */
public final class PauseGate implements WriteAuthority {
    private static final Set<ResourceType> UNPAUSED_TYPES =
            Set.of(
                    ResourceType.VOLUME_GROUPS,
                    ResourceType.RETAINED_COPIES,
                    ResourceType.SERVICE_EXPORTS);

    private final ResourceStore store;
    private final Supplier<Optional<FederationSnapshot>> snapshots;
    private final AtomicLong changes = new AtomicLong();

    public PauseGate(ResourceStore store, Supplier<Optional<FederationSnapshot>> snapshots) {
        this.store = store;
        this.snapshots = snapshots;
    }

    @Override
    public Term authorize(Request write, Term raftTerm) {
        ControlState control = ControlState.in(store);
        boolean isVote = isVote(write);
        if (control.isStale()
                && (isVote || (leadsAlone(control, write.member()) && servesTraffic(write)))) {
            // A higher term would shut out the rightful leader, which may return.
            return write.live().flatMap(ManagedMetadata::term).orElse(new Term(0));
        }
        if (control.isStale() || (control.isPaused() && !goesOn(write))) {
            throw new MemberException(
                    write.member(),
                    MemberException.Reason.PAUSED,
                    control.cause().orElseThrow().describe());
        }
        if (!isVote && !write.key().type().equals(ResourceType.LEASES)) {
            changes.incrementAndGet();
        }
        return control.memberTerm(raftTerm);
    }

    /**
     * Returns true if a stale control cluster has seen a member's lease expire, and no live one
     * elsewhere. It must also know all members, or it would withdraw their endpoints.
     */
    public static boolean leadsAlone(ControlState control, ClusterName member) {
        Predicate<Blocker> objects =
                blocker ->
                        blocker.suggestsLeader()
                                || blocker.reason() == Blocker.Reason.NotJoined
                                || (blocker.member().equals(member) && blocker.object().isEmpty());
        return control.status().preview().isPresent()
                && control.blockers().stream().noneMatch(objects);
    }

    /**
     * Returns true for a write of endpoints, an existing route or a renewed gateway certificate.
     */
    public static boolean servesTraffic(Request write) {
        ResourceType type = write.key().type();
        boolean isUpdate = write.live().isPresent() && write.body().isPresent();
        if (isUpdate && write.key().equals(GatewayObjects.SECRET)) {
            return GatewaySecret.trustSamePeers(write.live().get(), write.body().get());
        }
        return write.live().or(write::body).filter(ManagedMetadata::isImport).isPresent()
                && (type.equals(ResourceType.ENDPOINT_SLICES)
                        || (isUpdate && !type.equals(ResourceType.SERVICES)));
    }

    /** Returns the number of writes that have passed, without those that renew a lease. */
    long changes() {
        return changes.get();
    }

    private static boolean isVote(Request write) {
        Function<Document, VolumeGroup.Spec> rest =
                group -> group.read(VolumeGroup.Spec.class, "spec").withRenewed(0);
        return write.key().type().equals(ResourceType.VOLUME_GROUPS)
                && write.body().isPresent()
                && write.live().map(rest).equals(write.body().map(rest));
    }

    private boolean goesOn(Request write) {
        ResourceKey key = write.key();
        boolean patchesMetadata =
                write.body()
                        .filter(body -> body.node().size() == 1 && body.has("metadata"))
                        .isPresent();
        return patchesMetadata
                || UNPAUSED_TYPES.contains(key.type())
                || key.namespace().equals(Namespace.SYSTEM)
                || (key.type().equals(ResourceType.NAMESPACES) && write.body().isPresent())
                || write.live()
                        .or(write::body)
                        .filter(object -> object.has("metadata", "labels", ManagedMetadata.DERIVED))
                        .isPresent()
                || snapshots
                        .get()
                        .filter(snapshot -> servesProtectedWorkload(key, snapshot))
                        .isPresent();
    }

    private static boolean servesProtectedWorkload(ResourceKey key, FederationSnapshot snapshot) {
        return snapshot.usersOf(key).stream()
                .flatMap(user -> snapshot.desired(user.workload()).stream())
                .anyMatch(DesiredObject::isProtected);
    }
}
