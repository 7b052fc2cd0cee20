package dev.portolan.model.policy;

/**
 * One tier in a policy's ordered list of clusters. A group is filled before the next one and
 * emptied after it, for example to use on-premises clusters first and overflow to the cloud.
 *
 * @param name a display name
 */
public record ClusterGroup(String name, ClusterAffinity clusterAffinity) {
    public ClusterGroup {
        clusterAffinity = clusterAffinity == null ? ClusterAffinity.ANY : clusterAffinity;
    }
}
