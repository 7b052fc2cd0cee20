package dev.portolan.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.config.PortolanConfig.Engine;
import dev.portolan.daemon.CpuLock;
import dev.portolan.daemon.node.InProcessNodes;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.simulator.SimulatedFleetSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/** Runs the equivalent of {@code portolan demo --story} on ephemeral ports. */
@Tag("slow")
@ExtendWith(CpuLock.class)
class OutageStoryIT {
    private static final int NETWORK_OCTET = 30;
    private static final Duration REACTION_TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void passesEveryCheckAndDeletesItsFiles() throws Exception {
        runStory(1, Engine.EMBEDDED);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void passesOnThreeNodesOfEachEngine(Engine engine) throws Exception {
        if (engine == Engine.ETCD) {
            ExternalPrograms.require("etcd");
        }
        runStory(3, engine);
        assertThat(ProcessHandle.current().children())
                .noneMatch(child -> child.info().command().orElse("").endsWith("/etcd"));
    }

    @Test
    void saysHowToInstallEtcd(@TempDir Path empty) {
        assertThatThrownBy(() -> DemoEngine.findEtcd(empty.toString()))
                .hasMessageContaining("apt install etcd-server");
    }

    private static void runStory(int nodes, Engine engine) throws Exception {
        StringWriter output = new StringWriter();
        DemoNarrator narrator = new DemoNarrator(new PrintWriter(output), InstantSource.system());
        DemoFiles files = DemoFiles.create();
        DemoOptions options = new DemoOptions(nodes, engine, true, Path.of("..", "deploy", "demo"));
        SimulatedFleetSpec plan = SimulatedFleetSpec.demo().onFreePorts(NETWORK_OCTET);

        boolean passed;
        try (DemoFederation demo =
                DemoFederation.start(
                        options,
                        new InProcessNodes(PortolanNode.LoopTiming.DEMO),
                        plan,
                        files,
                        narrator,
                        InstantSource.system(),
                        new SecureRandom())) {
            passed = demo.runStory(REACTION_TIMEOUT);
        }

        assertThat(passed).as(output.toString()).isTrue();
        assertThat(output.toString())
                .contains("the database has a new primary", "the database has failed back");
        assertThat(Files.exists(files.root())).isFalse();
    }
}
