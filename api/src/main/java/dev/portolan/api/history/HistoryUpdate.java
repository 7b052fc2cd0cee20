package dev.portolan.api.history;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The writes that keep a workload's history in step with one update. Pure.
 *
 * @param workload the update itself, with the revision number
 * @param removed the deletions of revisions beyond the limit, and of one that becomes current again
 * @param added the creation of the revision that the update replaces
 */
record HistoryUpdate(Write workload, List<Write> removed, Optional<Write> added) {
    /** The cap on {@code spec.revisionHistoryLimit}. */
    static final int MAX_REVISIONS = 100;

    private static final int DEFAULT_REVISIONS = 10;

    /**
     * Plans an update.
     *
     * @param entries supplies the stored objects of the history's type in the workload's namespace
     */
    static HistoryUpdate plan(
            RolloutKind kind,
            StoredObject before,
            Document after,
            Supplier<List<StoredObject>> entries) {
        long number = WorkloadRevision.numberOf(kind, before.content());
        boolean sameTemplate =
                before.content().at("spec", "template").equals(after.at("spec", "template"));
        if (sameTemplate && limitOf(after) >= limitOf(before.content())) {
            return new HistoryUpdate(
                    numbered(kind, before, after, number), List.of(), Optional.empty());
        }
        WorkloadRevision past = WorkloadRevision.of(kind, before.key(), before.content());
        WorkloadRevision current = WorkloadRevision.of(kind, before.key(), after);
        boolean advances = !past.hash().equals(current.hash());
        Optional<Write> added =
                advances && limitOf(after) > 0
                        ? Optional.of(Write.create(past.key(), past.asPast()))
                        : Optional.empty();
        int room = limitOf(after) - (added.isPresent() ? 1 : 0);
        List<Write> removed = new ArrayList<>();
        Document next = after;
        for (StoredObject entry : newestFirst(before, entries.get())) {
            if (entry.key().equals(past.key())) {
                // Users can write ReplicaSets and ControllerRevisions, so the name may be taken.
                added = added.map(_ -> Write.update(past.key(), past.asPast(), entry.revision()));
            } else if (entry.key().equals(current.key())) {
                removed.add(Write.delete(entry.key(), entry.revision()));
                next = asAuthored(current, entry.content());
            } else if (room-- <= 0) {
                removed.add(Write.delete(entry.key(), entry.revision()));
            }
        }
        return new HistoryUpdate(
                numbered(kind, before, next, advances ? number + 1 : number), removed, added);
    }

    /** Returns all writes, in an order in which no two revisions ever have the same name. */
    List<Write> transaction() {
        List<Write> writes = new ArrayList<>(removed);
        writes.add(workload);
        added.ifPresent(writes::add);
        return writes;
    }

    HistoryUpdate withoutAdded() {
        return new HistoryUpdate(workload, removed, Optional.empty());
    }

    /**
     * Returns the workload with the pod template of an equivalent earlier revision. kubectl rolls a
     * Deployment back by copying the served template, whose defaults must not become authored
     * fields.
     */
    private static Document asAuthored(WorkloadRevision current, Document entry) {
        if (current.kind() != RolloutKind.DEPLOYMENT) {
            return current.workload();
        }
        Document restored =
                current.workload()
                        .edit(root ->
                                root.withObject("/spec")
                                        .set("template", WorkloadRevision.templateOf(entry)));
        // Users can edit a stored ReplicaSet, and its template has not passed admission as a
        // Deployment.
        boolean equivalent =
                WorkloadRevision.of(current.kind(), current.workloadKey(), restored)
                        .digest()
                        .equals(current.digest());
        return equivalent ? restored : current.workload();
    }

    static int limitOf(Document workload) {
        return Math.clamp(
                workload.at("spec", "revisionHistoryLimit").asLong(DEFAULT_REVISIONS),
                0,
                MAX_REVISIONS);
    }

    private static List<StoredObject> newestFirst(
            StoredObject workload, List<StoredObject> entries) {
        return WorkloadRevision.entriesNamedFor(workload.key(), entries)
                .filter(entry ->
                        entry.content()
                                .at("metadata", "ownerReferences")
                                .path(0)
                                .path("uid")
                                .asText()
                                .equals(workload.content().uid()))
                .toList();
    }

    /** Sets the revision number, which a client may have dropped or changed. */
    private static Write numbered(
            RolloutKind kind, StoredObject before, Document after, long number) {
        return Write.replace(before, WorkloadRevision.withNumber(kind, after, number));
    }
}
