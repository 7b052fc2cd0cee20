package dev.portolan.simulator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;

class BootstrapObjectsTest {
    @Test
    void membersThatStartInOneInstantHaveDifferentIdentities(@TempDir Path directory) {
        assertThat(SimulatedFleetSpec.demo().members())
                .map(spec -> new VirtualTimeMember(spec, directory, Instant.EPOCH))
                .map(member -> member.get(ResourceType.NAMESPACES, "kube-system").content().uid())
                .doesNotHaveDuplicates();
    }
}
