package dev.portolan.propagation.observe;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.desired.FederationFeed;
import dev.portolan.propagation.desired.FederationSnapshot;

import org.slf4j.Logger;

import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Function;

/**
 * The caches and ports that the controllers of members share during one term as leader.
 *
 * @param views the latest view of each member
 * @param reportedViews the latest view of each member that its MemberCluster's status reflects
 */
public record LeaderContext(
        ResourceStore store,
        EventSink events,
        FederationFeed feed,
        MemberStatusCache views,
        MemberStatusCache reportedViews,
        FederationUid federation,
        MembersOptions options,
        InstantSource clock) {
    /** Records an event about a MemberCluster, if it exists. */
    public void recordOnMember(
            ClusterName member, EventSink.Severity severity, String reason, String message) {
        store.getLocal(MemberCluster.key(member))
                .ifPresent(object -> events.record(object, severity, reason, message));
    }

    /** Records an event about a copy on its template, or else on its member. */
    public void recordOnCopy(
            CopyKey copy, EventSink.Severity severity, String reason, String message) {
        Optional<StoredObject> template =
                feed.current().flatMap(snapshot -> snapshot.objects().find(copy.object()));
        if (template.isPresent()) {
            events.record(template.get(), severity, reason, message);
        } else {
            recordOnMember(copy.member(), severity, reason, copy.object() + ": " + message);
        }
    }

    /** Records a warning with {@link #recordOnCopy}. */
    public void warn(CopyKey copy, String reason, String message) {
        recordOnCopy(copy, EventSink.Severity.Warning, reason, message);
    }

    /** Returns a reporter that records events and writes to a controller's log. */
    public SkippedObjectReporter newSkippedObjectReporter(Logger log) {
        return new SkippedObjectReporter(
                events, (key, cause) -> log.warn("event=set-aside object=\"{}\"", key, cause));
    }

    /** Reconciles with the current snapshot. Before the first one, there is nothing to do. */
    public ReconcileResult withSnapshot(Function<FederationSnapshot, ReconcileResult> reconcile) {
        return feed.current().map(reconcile).orElse(ReconcileResult.DONE);
    }

    /**
     * Returns true if the store has another version of an object than a snapshot. A write would
     * then conflict, and the next snapshot will announce the change.
     */
    public boolean isOutdated(FederationSnapshot snapshot, ResourceKey key) {
        return !store.getLocal(key)
                .map(StoredObject::revision)
                .equals(snapshot.objects().find(key).map(StoredObject::revision));
    }
}
