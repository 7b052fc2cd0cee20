package dev.portolan.replication.fake;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.EpochStore;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.GroupName;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * An in-memory {@link EpochStore} that rejects stale terms and epochs like the real state machine.
 * A grant names the member that may write a volume group, under an increasing fencing token, the
 * epoch.
 */
public final class FakeEpochs implements EpochStore {
    private final Map<GroupName, Grant> grants = new HashMap<>();
    private Term highestTerm = new Term(0);

    @Override
    public synchronized Optional<Grant> current(GroupName group) {
        return Optional.ofNullable(grants.get(group));
    }

    /** Resets a group's grant to the one in a backup. The highest term is retained. */
    public synchronized void restore(GroupName group, Optional<Grant> backup) {
        grants.remove(group);
        backup.ifPresent(grant -> grants.put(group, grant));
    }

    @Override
    public synchronized Outcome raise(
            GroupName group,
            Epoch expected,
            ClusterName primary,
            Generation floor,
            GrantCause cause,
            Term term) {
        Optional<Grant> currentGrant = current(group);
        if (term.compareTo(highestTerm) < 0) {
            return new Refused(currentGrant, "term " + term.value() + " is stale");
        }
        if (!currentGrant.map(Grant::epoch).orElse(Epoch.NONE).equals(expected)) {
            return new Refused(currentGrant, "not at epoch " + expected);
        }
        highestTerm = term;
        Grant grant = new Grant(group, expected.next(), primary, floor, cause);
        grants.put(group, grant);
        return new Raised(grant);
    }
}
