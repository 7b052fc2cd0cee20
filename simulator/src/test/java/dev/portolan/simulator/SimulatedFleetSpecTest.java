package dev.portolan.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.network.RoundTripTable;

import org.junit.jupiter.api.Test;

import java.util.List;

class SimulatedFleetSpecTest {
    private final SimulatedFleetSpec demo = SimulatedFleetSpec.demo();

    @Test
    void demoHasFiveMembersInThreeCloudsWithKnownRoundTrips() {
        RoundTripTable table = RoundTripTable.ofCloudRegions();
        assertThat(demo.members()).hasSize(5);
        assertThat(demo.members())
                .extracting(member -> member.location().provider())
                .contains("aws", "gcp", "azure");
        assertThat(table.locations())
                .contains(demo.controlLocation())
                .containsAll(demo.members().stream().map(SimulatedMemberSpec::location).toList());
    }

    @Test
    void derivesAddressesFromNetworkOctetAndIndex() {
        assertThat(demo.controlAddress()).isEqualTo("127.20.0.1");
        assertThat(demo.members().stream().map(demo::addressPrefix))
                .startsWith("127.20.1", "127.20.2")
                .doesNotHaveDuplicates();
        assertThat(demo.onFreePorts(33).controlAddress()).isEqualTo("127.33.0.1");
        assertThat(demo.onFreePorts(33).fixedPorts()).isFalse();
    }

    @Test
    void rejectsDuplicateMember() {
        SimulatedMemberSpec member = demo.members().getFirst();
        assertThatThrownBy(() ->
                        new SimulatedFleetSpec(
                                20, true, demo.controlLocation(), List.of(member, member)))
                .hasMessageContaining("aws-frankfurt");
    }

    @Test
    void everyMemberHasOneDefaultStorageClassAndSystemReservedCapacity() {
        for (SimulatedMemberSpec member : demo.members()) {
            assertThat(member.storageClasses())
                    .filteredOn(SimulatedMemberSpec.StorageClassSpec::isDefault)
                    .hasSize(1);
            assertThat(member.nodeGroups())
                    .allMatch(group -> group.capacity().covers(group.allocatable()))
                    .noneMatch(group -> group.allocatable().covers(group.capacity()));
        }
    }
}
