package dev.portolan.members.summary;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.MemberWatches;
import dev.portolan.members.informer.MemberWatches.SyncRequirement;
import dev.portolan.members.informer.ResourceWatch;
import dev.portolan.model.resource.ResourceType;

import java.util.Map;
import java.util.Optional;

/** A {@link SummaryCollector} with the watches that feed it. Used by one thread at a time. */
public final class SummaryWatches implements AutoCloseable {
    private final MemberWatches watches;
    private final boolean keepsIdentities;
    private final Runnable onChange;
    private SummaryCollector collector = new SummaryCollector();

    /**
     * @param watches unused so far; this object closes them
     * @param keepsIdentities whether the groups have the labels and addresses of their pods
     * @param onChange called when {@link #next} may differ; must not block
     */
    public SummaryWatches(MemberWatches watches, boolean keepsIdentities, Runnable onChange) {
        this.watches = watches;
        this.keepsIdentities = keepsIdentities;
        this.onChange = onChange;
    }

    /** Watches the types of the connection's last discovery, unless they are watched already. */
    public void start() {
        var all = ResourceWatch.Scope.labelled(Map.of());
        watches.dropUnserved();
        watches.watch(
                ResourceType.NODES,
                all.withReducer(node -> Optional.of(SummaryCollector.reduceNode(node).pack())),
                SyncRequirement.REQUIRED,
                onChange);
        for (ResourceType type : SummaryCollector.OPTIONAL_TYPES) {
            watches.watch(
                    type,
                    all.withReducer(object -> Optional.of(object.pack())),
                    SyncRequirement.OPTIONAL,
                    onChange);
        }
        watches.watchPods(keepsIdentities, onChange);
    }

    /** Returns the current summary; empty until all lists are complete. */
    public Optional<MemberSummary> next() {
        MemberSnapshot objects = watches.snapshot();
        SummaryCollector current = collector;
        collector = new SummaryCollector(); // A collector that throws is not used again.
        Optional<MemberSummary> summary =
                watches.pods()
                        .filter(_ -> objects.synced())
                        .map(pods ->
                                current.next(
                                        objects, pods, watches.budget().truncatedNamespaces()));
        collector = current;
        return summary;
    }

    /** Returns the watches, for their failures and their budget. */
    public MemberWatches watches() {
        return watches;
    }

    public boolean keepsIdentities() {
        return keepsIdentities;
    }

    @Override
    public void close() {
        watches.close();
        collector = new SummaryCollector();
    }
}
