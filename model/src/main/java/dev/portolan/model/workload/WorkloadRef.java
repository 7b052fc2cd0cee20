package dev.portolan.model.workload;

import com.fasterxml.jackson.annotation.JsonIgnore;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.StoredObject;

/**
 * A reference to an object that is scheduled, such as {@code apps/v1 Deployment boutique/frontend}.
 */
public record WorkloadRef(String apiVersion, String kind, Namespace namespace, String name)
        implements Comparable<WorkloadRef> {
    /** Returns the reference to a stored object. */
    public static WorkloadRef of(StoredObject object) {
        Document content = object.content();
        return new WorkloadRef(
                content.apiVersion(),
                content.kind(),
                object.key().namespace(),
                object.key().name());
    }

    /** Returns the reference to an object that may not be stored yet. */
    public static WorkloadRef of(Document object) {
        return new WorkloadRef(
                object.apiVersion(), object.kind(), object.namespace(), object.name());
    }

    /** Returns the name of the object's Placement, such as {@code frontend-deployment}. */
    public String placementName() {
        return name + "-" + kind.toLowerCase(java.util.Locale.ROOT);
    }

    /** Returns true for a Job, a CronJob or a bare Pod, which cannot be split between clusters. */
    @JsonIgnore
    public boolean isBatch() {
        return apiVersion.startsWith("batch/") || runsOnce();
    }

    /** Returns true for a Job or a bare Pod, whose work a move would repeat. */
    public boolean runsOnce() {
        return (apiVersion.startsWith("batch/") && kind.equals("Job"))
                || (apiVersion.equals("v1") && kind.equals("Pod"));
    }

    @Override
    public int compareTo(WorkloadRef other) {
        int byNamespace = namespace.compareTo(other.namespace);
        if (byNamespace != 0) {
            return byNamespace;
        }
        int byKind = kind.compareTo(other.kind);
        if (byKind != 0) {
            return byKind;
        }
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : apiVersion.compareTo(other.apiVersion);
    }

    /** Returns the kind and name in kubectl's form, such as {@code deployment/frontend}. */
    @Override
    public String toString() {
        return kind.toLowerCase(java.util.Locale.ROOT) + "/" + name;
    }

    public boolean isStatefulSet() {
        return kind.equals("StatefulSet") && apiVersion.equals("apps/v1");
    }

    @JsonIgnore
    public boolean isCronJob() {
        return kind.equals("CronJob") && apiVersion.startsWith("batch/");
    }
}
