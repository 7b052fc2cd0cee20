package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.Optional;

/** The check that every write of a {@link MemberConnection} passes, whichever loop makes it. */
@FunctionalInterface
public interface WriteAuthority {
    /** The authority of agents and commands, which no pause concerns. */
    WriteAuthority UNLIMITED = (_, term) -> term;

    /**
     * One write.
     *
     * @param live the version that is the write's precondition; empty for a creation
     * @param body the manifest or patch; empty for a deletion
     */
    record Request(
            ClusterName member,
            ResourceKey key,
            Optional<Document> live,
            Optional<Document> body) {}

    /**
     * Returns the term that fences the write.
     *
     * @throws dev.portolan.model.cluster.MemberException if the write is not allowed now
     */
    Term authorize(Request write, Term raftTerm);
}
