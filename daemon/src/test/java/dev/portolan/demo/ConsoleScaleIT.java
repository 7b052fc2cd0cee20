package dev.portolan.demo;

import dev.portolan.daemon.CpuLock;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.Map;

/** Tests the web console in Chromium with 1,000 members, of which two are simulated clusters. */
@Tag("long")
@ExtendWith(CpuLock.class)
class ConsoleScaleIT {
    private static final int NETWORK_OCTET = 78;

    @Test
    void staysSmallAndLiveWithAThousandMembers() throws Exception {
        BrowserTests.requirePrograms();
        try (var federation =
                TestFederation.start(
                        SimulatedFleetSpec.demo().first(2).onFreePorts(NETWORK_OCTET), 1)) {
            new BrowserTests(federation.nodes().getFirst(), federation.client(), federation.fleet())
                    .run("scale.test.js", Map.of("admin", federation.kubeconfig()));
        }
    }
}
