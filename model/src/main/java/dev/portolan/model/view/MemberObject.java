package dev.portolan.model.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.WorkloadRef;

import java.util.Optional;

/**
 * An object as a member cluster serves it.
 *
 * @param template the template whose copy is this object or, through controllers, created it; empty
 *     if the federation does not manage the object. For an event, this refers to the involved
 *     object.
 * @param rolloutRevision the number of the template's revision that the object's controller runs
 */
public record MemberObject(
        ClusterName member,
        Document content,
        Optional<WorkloadRef> template,
        long rolloutRevision) {
    public MemberObject(ClusterName member, Document content, Optional<WorkloadRef> template) {
        this(member, content, template, 1);
    }
}
