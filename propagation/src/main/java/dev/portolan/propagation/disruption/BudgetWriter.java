package dev.portolan.propagation.disruption;

import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.MemberWriteObserver;

import java.util.function.Function;

/** The port through which a copy gets its share of a budget. Blocking and thread-safe. */
@FunctionalInterface
public interface BudgetWriter {
    /**
     * Sends a merge patch. It does nothing unless the member still has exactly the version {@code
     * cached}.
     *
     * @throws dev.portolan.model.cluster.MemberException if the patch fails, or its outcome is
     *     unknown
     */
    void patch(CopyKey key, Document cached, Document patch);

    /** Returns the writer of the leader of a term. */
    static BudgetWriter fenced(
            Function<ClusterName, MemberConnection> connections,
            Term term,
            MemberWriteObserver observer) {
        return (key, cached, patch) -> {
            var _ =
                    observer.observe(
                            "apply",
                            key.member(),
                            key.object(),
                            () ->
                                    connections
                                            .apply(key.member())
                                            .patchIfUnchanged(key.object(), cached, patch, term));
        };
    }
}
