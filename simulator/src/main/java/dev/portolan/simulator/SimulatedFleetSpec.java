package dev.portolan.simulator;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;
import dev.portolan.simulator.network.CloudRegion;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The specification of a simulated fleet: its member clusters, their regions and their addresses.
 *
 * @param networkOctet the second octet N of the loopback addresses: member i has 127.N.i.0/24, and
 *     the control cluster 127.N.0.0/24
 * @param fixedPorts whether listeners use the documented ports instead of ephemeral ones
 * @param controlLocation the region of the control cluster
 */
public record SimulatedFleetSpec(
        int networkOctet,
        boolean fixedPorts,
        CloudRegion controlLocation,
        List<SimulatedMemberSpec> members) {
    /** The second octet of the demo's addresses. */
    public static final int DEFAULT_NETWORK_OCTET = 20;

    public SimulatedFleetSpec {
        if (networkOctet < 1 || networkOctet > 254) {
            throw new IllegalArgumentException(
                    "the fleet's network octet must be 1 to 254, not " + networkOctet);
        }
        members = List.copyOf(members);
        Set<Object> namesAndIndexes = new HashSet<>();
        for (SimulatedMemberSpec member : members) {
            if (!namesAndIndexes.add(member.name()) || !namesAndIndexes.add(member.index())) {
                throw new IllegalArgumentException(
                        member.name()
                                + ": duplicate member name, or duplicate index "
                                + member.index());
            }
        }
    }

    /** Returns the demo fleet: five members in three clouds on three continents, on fixed ports. */
    public static SimulatedFleetSpec demo() {
        return new SimulatedFleetSpec(
                DEFAULT_NETWORK_OCTET,
                true,
                new CloudRegion("azure", "westeurope"),
                List.of(
                        member("aws-frankfurt", 1, "aws/eu-central-1", "eu-central-1", 3),
                        member("gcp-london", 2, "gcp/europe-west2", "europe-west2-", 3),
                        member("azure-virginia", 3, "azure/eastus", "eastus-", 2),
                        member("aws-oregon", 4, "aws/us-west-2", "us-west-2", 3),
                        member("gcp-tokyo", 5, "gcp/asia-northeast1", "asia-northeast1-", 2)));
    }

    /**
     * Returns a copy with ephemeral ports and another address range, so that fleets can run in
     * parallel.
     */
    public SimulatedFleetSpec onFreePorts(int otherOctet) {
        return new SimulatedFleetSpec(otherOctet, false, controlLocation, members);
    }

    /** Returns a copy with only the first {@code count} members. */
    public SimulatedFleetSpec first(int count) {
        return new SimulatedFleetSpec(
                networkOctet, fixedPorts, controlLocation, members.subList(0, count));
    }

    /** Returns the first three octets of a member's addresses. */
    String addressPrefix(SimulatedMemberSpec member) {
        return "127." + networkOctet + "." + member.index();
    }

    /** Returns the address of the control cluster's listeners. */
    public String controlAddress() {
        return "127." + networkOctet + ".0.1";
    }

    /** Builds a member with its provider's typical instance types and storage classes. */
    private static SimulatedMemberSpec member(
            String name, int index, String location, String zonePrefix, int nodeCount) {
        CloudRegion region = CloudRegion.parse(location);
        return new SimulatedMemberSpec(
                new ClusterName(name),
                index,
                region,
                zones(region.provider(), zonePrefix),
                nodeGroups(region.provider(), nodeCount),
                storageClasses(region.provider()));
    }

    private static List<String> zones(String provider, String prefix) {
        return (provider.equals("azure") ? List.of("1", "2", "3") : List.of("a", "b", "c"))
                .stream().map(zone -> prefix + zone).toList();
    }

    /** Returns {@code count} nodes of four cores and one of eight. */
    private static List<NodeGroup> nodeGroups(String provider, int count) {
        List<String> types =
                switch (provider) {
                    case "aws" -> List.of("m6i.xlarge", "m6i.2xlarge");
                    case "gcp" -> List.of("e2-standard-4", "e2-standard-8");
                    default -> List.of("Standard_D4s_v5", "Standard_D8s_v5");
                };
        return List.of(
                NodeGroup.of(types.get(0), count, 4, 16), NodeGroup.of(types.get(1), 1, 8, 32));
    }

    private static List<StorageClassSpec> storageClasses(String provider) {
        return switch (provider) {
            case "aws" -> storageClasses("ebs.csi.aws.com", "gp3", "io2");
            case "gcp" -> storageClasses("pd.csi.storage.gke.io", "standard-rwo", "premium-rwo");
            default -> storageClasses("disk.csi.azure.com", "managed-csi", "managed-csi-premium");
        };
    }

    private static List<StorageClassSpec> storageClasses(
            String provisioner, String defaultClass, String retainingClass) {
        Bytes capacity = Bytes.ofGibi(2048);
        return List.of(
                new StorageClassSpec(defaultClass, provisioner, true, false, capacity),
                new StorageClassSpec(retainingClass, provisioner, false, true, capacity));
    }
}
