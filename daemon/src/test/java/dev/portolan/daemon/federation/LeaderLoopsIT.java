package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.daemon.node.PortolanNode.LoopTiming;
import dev.portolan.members.MembersOptions;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;

/**
 * Tests that a restarted node reports a failure to start its control loops, such as member
 * propagation. Such a node starts them in the background, and could otherwise become leader without
 * them. The test provokes the failure by passing null as the timing of one loop.
 */
@Tag("slow")
class LeaderLoopsIT {
    @Test
    void reportsALoopThatCannotStart(@TempDir Path directory) throws IOException {
        Path settings = ConfiguredNode.writeSettings(directory.resolve("a"), "");
        var parsed =
                (ConfigResult.Valid)
                        ConfigReader.read(ConfigSources.ofFile("a", Files.readString(settings)));
        try (var lifecycle = new ComponentLifecycle()) {
            Vertx vertx = lifecycle.addVertx();
            ConfiguredNode.start(settings, vertx, InstantSource.system(), lifecycle).node().close();
            var withoutTiming =
                    new PortolanNode.Environment(
                            vertx,
                            new BearerTokens(Map.of()),
                            new LoopTiming(MembersOptions.DEMO, null),
                            InstantSource.system(),
                            new SecureRandom());

            PortolanNode restarted =
                    lifecycle.add("restarted", PortolanNode.start(parsed.config(), withoutTiming));

            assertThatThrownBy(restarted::awaitLeaderLoops).hasMessageContaining("replication");
        }
    }
}
