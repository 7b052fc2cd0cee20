package dev.portolan.model.view;

import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;

/** A server-side dry run of a template in a member cluster. Thread-safe. */
@FunctionalInterface
public interface MemberDryRun {
    /**
     * Returns the member's refusal and warnings; empty if it would accept the copy. Blocks.
     *
     * @param share the member, and the replicas that it would get
     * @throws MemberException if the member is unreachable
     */
    List<String> objections(ResourceKey key, Document template, ClusterReplicas share)
            throws InterruptedException;
}
