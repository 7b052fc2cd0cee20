package dev.portolan.simulator.cluster;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.simulator.network.CloudRegion;

import java.util.List;
import java.util.Map;

/**
 * The specification of a simulated member cluster: its region, nodes and storage classes.
 *
 * @param index a unique number from 1 to 99, which determines the member's address ranges
 * @param zones the availability zones, over which nodes are spread evenly
 */
public record SimulatedMemberSpec(
        ClusterName name,
        int index,
        CloudRegion location,
        List<String> zones,
        List<NodeGroup> nodeGroups,
        List<StorageClassSpec> storageClasses) {
    /** The highest index. It is limited because the pod CIDR is 10.(140+index).0.0/16. */
    public static final int MAX_INDEX = 99;

    public SimulatedMemberSpec {
        if (index < 1 || index > MAX_INDEX) {
            throw new IllegalArgumentException(
                    name + ": the member index must be 1 to " + MAX_INDEX + ", not " + index);
        }
        if (zones.isEmpty()) {
            throw new IllegalArgumentException(
                    name + ": a member needs at least one zone, such as eu-central-1a");
        }
        zones = List.copyOf(zones);
        nodeGroups = List.copyOf(nodeGroups);
        storageClasses = List.copyOf(storageClasses);
    }

    /** Returns the first two octets of the Service CIDR, {@code 10.(40+index).0.0/16}. */
    String serviceCidrPrefix() {
        return "10." + (40 + index);
    }

    /** Returns the first two octets of the pod CIDR, {@code 10.(140+index).0.0/16}. */
    String podCidrPrefix() {
        return "10." + (140 + index);
    }

    /**
     * A group of identical nodes.
     *
     * @param instanceType the provider's name for the machine type
     * @param capacity the total resources of each node
     */
    public record NodeGroup(String instanceType, int count, ResourceVector capacity) {
        private static final ResourceVector SYSTEM_RESERVED =
                new ResourceVector(
                        new Millicores(80), Bytes.ofMebi(1300), Bytes.ofGibi(4), 0, Map.of());

        /** Returns a group with typical cloud defaults: a 100 GiB disk and 110 pods per node. */
        public static NodeGroup of(String instanceType, int count, int cores, int memoryGibi) {
            return new NodeGroup(
                    instanceType,
                    count,
                    new ResourceVector(
                            Millicores.ofCores(cores),
                            Bytes.ofGibi(memoryGibi),
                            Bytes.ofGibi(100),
                            110,
                            Map.of()));
        }

        /** Returns a node's capacity minus the system reservation. */
        public ResourceVector allocatable() {
            return capacity.minus(SYSTEM_RESERVED);
        }
    }

    /**
     * A storage class.
     *
     * @param isDefault whether claims without a class use it
     * @param retain whether the reclaim policy is {@code Retain}
     * @param capacity the total size that can be provisioned
     */
    public record StorageClassSpec(
            String name, String provisioner, boolean isDefault, boolean retain, Bytes capacity) {}
}
