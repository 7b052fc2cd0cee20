package dev.portolan.scheduler.loop;

import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

/**
 * A fake committer that writes the Placement directly to the store, without checking capacity or
 * quotas.
 */
public record UncheckedPlanCommitter(ResourceStore store) implements PlanCommitter {
    @Override
    public Outcome commit(Commit commit) {
        WriteOutcome outcome =
                store.write(
                        commit.expected()
                                .map(revision ->
                                        Write.update(commit.key(), commit.placement(), revision))
                                .orElseGet(() -> Write.create(commit.key(), commit.placement())));
        return outcome instanceof WriteOutcome.Written written
                ? new Committed(written.singleObject().revision())
                : new Stale(outcome.toString());
    }
}
