package dev.portolan.replication.fake;

import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.agent.LeaseApi;
import dev.portolan.replication.lease.VolumeLease;

import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** A {@link LeaseApi} that uses a store directly, and fails while {@code reachable} is false. */
public record FakeLeaseApi(ResourceStore store, BooleanSupplier reachable, InstantSource clock)
        implements LeaseApi {
    @Override
    public Optional<VersionedLease> find(GroupName group) {
        requireReachable();
        return store.get(VolumeGroup.leaseKey(group), ReadConsistency.LINEARIZABLE)
                .map(FakeLeaseApi::toVersionedLease);
    }

    @Override
    public Optional<VersionedLease> renew(VersionedLease current, VolumeLease lease) {
        requireReachable();
        WriteOutcome outcome =
                store.write(
                        Write.update(
                                lease.key(),
                                lease.toDocument(clock.instant()),
                                Revision.parse(current.resourceVersion())));
        return outcome instanceof WriteOutcome.Written written
                ? Optional.of(toVersionedLease(written.singleObject()))
                : Optional.empty();
    }

    private static VersionedLease toVersionedLease(StoredObject object) {
        return new VersionedLease(VolumeLease.read(object.content()), object.revision().toString());
    }

    private void requireReachable() {
        if (!reachable.getAsBoolean()) {
            throw new ReplicationException("the control cluster is unreachable");
        }
    }
}
