package dev.portolan.simulator.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.simulator.network.LinkFaults.Flow;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Optional;

class LinkFaultsTest {
    @ParameterizedTest
    @CsvSource({
        // partition, frozen, down, flow to other clusters, flow within the cluster
        "   ,      false, false, OPEN,  OPEN",
        "HANG,     false, false, STALLED,  OPEN",
        "REFUSE,   false, false, RESET, OPEN",
        "   ,      true,  false, STALLED,  STALLED",
        "   ,      false, true,  RESET, RESET",
        "REFUSE,   true,  false, RESET, STALLED",
        "HANG,     false, true,  RESET, RESET",
    })
    void faultsOfEitherClusterDetermineTheFlow(
            PartitionMode partition, boolean frozen, boolean down, Flow toOthers, Flow toItself) {
        var faults = new LinkFaults(Optional.ofNullable(partition), frozen, down, 1);
        assertThat(LinkFaults.between(faults, LinkFaults.NONE, false)).isEqualTo(toOthers);
        assertThat(LinkFaults.between(LinkFaults.NONE, faults, false)).isEqualTo(toOthers);
        assertThat(LinkFaults.between(faults, faults, true)).isEqualTo(toItself);
    }
}
