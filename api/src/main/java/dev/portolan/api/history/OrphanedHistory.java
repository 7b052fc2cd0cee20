package dev.portolan.api.history;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.ArrayList;
import java.util.List;

/**
 * The history that outlives a workload after {@code --cascade=orphan}, and that a new workload of
 * the same name adopts, as in Kubernetes. Pure.
 *
 * @param workload the new workload, with the number of its revision
 * @param transactions one for each adopted revision
 */
record OrphanedHistory(Document workload, List<List<Write>> transactions) {
    /**
     * Returns the write that keeps the current revision of a terminating workload. The entry has
     * another name than the derived one, which exists until the workload is gone.
     */
    static Write leave(RolloutKind kind, StoredObject workload) {
        var current = WorkloadRevision.of(kind, workload.key(), workload.content());
        String otherDigest = new StringBuilder(current.digest()).reverse().toString();
        var left = new WorkloadRevision(kind, workload.key(), workload.content(), otherDigest);
        return Write.create(
                left.key(),
                left.asPast().edit(root -> root.withObject("/metadata").remove("ownerReferences")));
    }

    /**
     * Plans the adoption. Each entry is stored anew, because its name depends on its owner's UID.
     *
     * @param entries the stored objects of the history's type in the workload's namespace
     */
    static OrphanedHistory adopt(
            RolloutKind kind, ResourceKey key, Document workload, List<StoredObject> entries) {
        List<StoredObject> orphans =
                WorkloadRevision.entriesNamedFor(key, entries)
                        .filter(entry -> isAdoptable(entry, workload))
                        .limit(HistoryUpdate.MAX_REVISIONS + 1)
                        .toList();
        if (orphans.isEmpty()) {
            return new OrphanedHistory(workload, List.of());
        }
        ResourceKey current = WorkloadRevision.of(kind, key, workload).key();
        long newest = WorkloadRevision.numberOfEntry(orphans.getFirst().content());
        long number = newest + 1;
        List<List<Write>> transactions = new ArrayList<>();
        for (StoredObject orphan : orphans) {
            var past = WorkloadRevision.of(kind, key, stateAt(kind, workload, orphan.content()));
            Write removal = Write.delete(orphan.key(), orphan.revision());
            if (past.key().equals(current)) {
                transactions.add(List.of(removal));
                number = orphan.equals(orphans.getFirst()) ? newest : number;
            } else {
                transactions.add(List.of(removal, Write.create(past.key(), past.asPast())));
            }
        }
        return new OrphanedHistory(
                WorkloadRevision.withNumber(kind, workload, number), transactions);
    }

    private static boolean isAdoptable(StoredObject entry, Document workload) {
        return entry.content().items("metadata", "ownerReferences").isEmpty()
                && ObjectFields.tryRead(
                                workload,
                                found -> found.read(LabelSelector.class, "spec", "selector"))
                        .filter(selector -> selector.matches(entry.content().labels()))
                        .isPresent();
    }

    /** Returns the workload with the pod template, annotations and number of an entry. */
    private static Document stateAt(RolloutKind kind, Document workload, Document entry) {
        JsonNode template =
                kind == RolloutKind.DEPLOYMENT
                        ? WorkloadRevision.templateOf(entry)
                        : entry.at("data", "spec", "template").deepCopy();
        Document state =
                workload.edit(root -> {
                    ObjectNode pods = root.withObject("/spec").putObject("template");
                    template.forEachEntry(pods::set);
                    pods.remove("$patch");
                    entry.annotations()
                            .forEach(root.withObject("/metadata").putObject("annotations")::put);
                });
        return WorkloadRevision.withNumber(kind, state, WorkloadRevision.numberOfEntry(entry));
    }
}
