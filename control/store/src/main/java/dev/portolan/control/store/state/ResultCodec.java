package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PlanCommitter.CapacityShortage;
import dev.portolan.model.placement.PlanCommitter.QuotaViolation;
import dev.portolan.model.policy.HardLimit;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.EpochStore.Grant;
import dev.portolan.model.volume.Generation;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The binary format of cached command results in a snapshot. Objects are stored as references, by
 * revision.
 */
final class ResultCodec {
    private static final int WRITTEN = 1;
    private static final int ALREADY_EXISTS = 2;
    private static final int NOT_FOUND = 3;
    private static final int CONFLICT = 4;
    private static final int COMMITTED = 5;
    private static final int REFUSED = 6;
    private static final int STALE = 7;
    private static final int EPOCH_RAISED = 8;
    private static final int EPOCH_REFUSED = 9;
    private static final int LEASED = 10;
    private static final int DONE = 11;
    private static final int REQUEST_EXPIRED = 12;
    private static final int SESSION_OPENED = 13;
    private static final int OVER_QUOTA = 14;

    private ResultCodec() {}

    /** Returns the object versions that a snapshot must include for this result. */
    static List<StoredObject> referencedObjects(StoreResult result) {
        if (!(result instanceof StoreResult.WriteResult writeResult)) {
            return List.of();
        }
        return switch (writeResult.outcome()) {
            case WriteOutcome.Written written -> written.objects();
            case WriteOutcome.AlreadyExists exists -> List.of(exists.existing());
            case WriteOutcome.NotFound missing -> List.of();
            case WriteOutcome.Conflict conflict -> List.of(conflict.actual());
        };
    }

    static void write(BinaryWriter out, StoreResult result) {
        switch (result) {
            case StoreResult.WriteResult writeResult -> write(out, writeResult.outcome());
            case StoreResult.PlanResult planResult -> write(out, planResult.outcome());
            case StoreResult.EpochResult epochResult -> write(out, epochResult.outcome());
            case StoreResult.LeaseResult leaseResult -> {
                out.writeTag(LEASED);
                write(out, leaseResult.lease());
            }
            case StoreResult.Done done -> out.writeTag(DONE);
            case StoreResult.RequestExpired requestExpired -> {
                out.writeTag(REQUEST_EXPIRED);
                out.writeString(requestExpired.id().client());
                out.writeNumber(requestExpired.id().sequence());
            }
            case StoreResult.SessionOpened opened -> {
                out.writeTag(SESSION_OPENED);
                out.writeString(opened.client());
            }
        }
    }

    static StoreResult read(BinaryReader in, Function<Revision, StoredObject> objectByRevision) {
        Supplier<StoredObject> readObject = () -> objectByRevision.apply(in.readRevision());
        int tag = in.readTag();
        return switch (tag) {
            case WRITTEN ->
                    new StoreResult.WriteResult(
                            new WriteOutcome.Written(in.readRevision(), in.readList(readObject)));
            case ALREADY_EXISTS ->
                    new StoreResult.WriteResult(new WriteOutcome.AlreadyExists(readObject.get()));
            case NOT_FOUND -> new StoreResult.WriteResult(new WriteOutcome.NotFound(in.readKey()));
            case CONFLICT ->
                    new StoreResult.WriteResult(
                            new WriteOutcome.Conflict(readObject.get(), in.readRevision()));
            case COMMITTED ->
                    new StoreResult.PlanResult(new PlanCommitter.Committed(in.readRevision()));
            case REFUSED ->
                    new StoreResult.PlanResult(new PlanCommitter.Refused(readShortages(in)));
            case OVER_QUOTA ->
                    new StoreResult.PlanResult(new PlanCommitter.OverQuota(readExcesses(in)));
            case STALE -> new StoreResult.PlanResult(new PlanCommitter.Stale(in.readString()));
            case EPOCH_RAISED -> new StoreResult.EpochResult(new EpochStore.Raised(readGrant(in)));
            case EPOCH_REFUSED ->
                    new StoreResult.EpochResult(
                            new EpochStore.Refused(
                                    in.readOptional(() -> readGrant(in)), in.readString()));
            case LEASED -> new StoreResult.LeaseResult(readLease(in));
            case DONE -> StoreResult.DONE;
            case REQUEST_EXPIRED ->
                    new StoreResult.RequestExpired(new RequestId(in.readString(), in.readLong()));
            case SESSION_OPENED -> new StoreResult.SessionOpened(in.readString());
            default -> throw new StateFormatException("unknown result tag " + tag);
        };
    }

    static void write(BinaryWriter out, Grant grant) {
        CommandCodec.encodeGroup(out, grant.group());
        out.writeNumber(grant.epoch().value());
        out.writeString(grant.primary().value());
        out.writeNumber(grant.floor().value());
        GrantCauseCodec.write(out, grant.cause());
    }

    static Grant readGrant(BinaryReader in) {
        return new Grant(
                CommandCodec.decodeGroup(in),
                new Epoch(in.readLong()),
                new ClusterName(in.readString()),
                new Generation(in.readLong()),
                GrantCauseCodec.read(in));
    }

    static void write(BinaryWriter out, Lease lease) {
        out.writeString(lease.name());
        out.writeString(lease.holder());
        out.writeInstant(lease.expires());
    }

    static Lease readLease(BinaryReader in) {
        return new Lease(in.readString(), in.readString(), in.readInstant());
    }

    private static void write(BinaryWriter out, WriteOutcome outcome) {
        switch (outcome) {
            case WriteOutcome.Written written -> {
                out.writeTag(WRITTEN);
                out.writeNumber(written.revision().value());
                out.writeList(
                        written.objects(), object -> out.writeNumber(object.revision().value()));
            }
            case WriteOutcome.AlreadyExists exists -> {
                out.writeTag(ALREADY_EXISTS);
                out.writeNumber(exists.existing().revision().value());
            }
            case WriteOutcome.NotFound missing -> {
                out.writeTag(NOT_FOUND);
                out.writeKey(missing.key());
            }
            case WriteOutcome.Conflict conflict -> {
                out.writeTag(CONFLICT);
                out.writeNumber(conflict.actual().revision().value());
                out.writeNumber(conflict.expected().value());
            }
        }
    }

    private static void write(BinaryWriter out, PlanCommitter.Outcome outcome) {
        switch (outcome) {
            case PlanCommitter.Committed committed -> {
                out.writeTag(COMMITTED);
                out.writeNumber(committed.revision().value());
            }
            case PlanCommitter.Refused refused -> {
                out.writeTag(REFUSED);
                out.writeList(refused.shortages(), shortage -> write(out, shortage));
            }
            case PlanCommitter.OverQuota overQuota -> {
                out.writeTag(OVER_QUOTA);
                out.writeList(overQuota.violations(), violation -> write(out, violation));
            }
            case PlanCommitter.Stale stale -> {
                out.writeTag(STALE);
                out.writeString(stale.message());
            }
        }
    }

    private static void write(BinaryWriter out, EpochStore.Outcome outcome) {
        switch (outcome) {
            case EpochStore.Raised raised -> {
                out.writeTag(EPOCH_RAISED);
                write(out, raised.grant());
            }
            case EpochStore.Refused refused -> {
                out.writeTag(EPOCH_REFUSED);
                out.writeOptional(refused.current(), grant -> write(out, grant));
                out.writeString(refused.message());
            }
        }
    }

    private static void write(BinaryWriter out, QuotaViolation quotaViolation) {
        QuotaLimit limit = quotaViolation.limit();
        out.writeString(limit.namespace().name());
        out.writeString(limit.quota());
        out.writeOptional(limit.cluster(), cluster -> out.writeString(cluster.value()));
        out.writeString(limit.hard().name());
        out.writeNumber(limit.hard().amount());
        out.writeNumber(limit.used());
        out.writeNumber(limit.usedByPlacement());
        out.writeResources(quotaViolation.requested());
    }

    private static void write(BinaryWriter out, CapacityShortage shortage) {
        out.writeString(shortage.cluster().value());
        out.writeString(shortage.resource());
        out.writeResources(shortage.requested());
        out.writeResources(shortage.free());
    }

    private static List<QuotaViolation> readExcesses(BinaryReader in) {
        return in.readList(() -> {
            QuotaLimit limit =
                    new QuotaLimit(
                            Namespace.of(in.readString()),
                            in.readString(),
                            in.readOptional(() -> new ClusterName(in.readString())),
                            new HardLimit(in.readString(), in.readLong()),
                            in.readLong(),
                            in.readLong());
            return new QuotaViolation(limit, in.readResources());
        });
    }

    private static List<CapacityShortage> readShortages(BinaryReader in) {
        return in.readList(() ->
                new CapacityShortage(
                        new ClusterName(in.readString()),
                        in.readString(),
                        in.readResources(),
                        in.readResources()));
    }
}
