package dev.portolan.daemon.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;

import dev.portolan.members.connect.MemberClientFactory;

import io.vertx.core.net.impl.ConnectionBase;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Tests that the shipped logging configuration drops the errors that Vert.x logs for each stream
 * when a member's connection breaks, since Portolan reports the outage itself. The filter
 * recognises them by the logger and by an MDC entry on the member clients' event loop.
 */
class MemberConnectionLogFilterTest {
    @Test
    void dropsOnlyTheConnectionErrorsOfMemberClients(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        var logs = new LoggerContext();
        logs.setMDCAdapter(MDC.getMDCAdapter());
        logs.putProperty("portolan.log.to", "FILE");
        logs.putProperty("portolan.log.file", file.toString());
        var configurator = new JoranConfigurator();
        configurator.setContext(logs);
        configurator.doConfigure("src/main/resources/logback.xml");
        try (var clients = new MemberClientFactory(Duration.ofSeconds(1))) {
            CompletableFuture.runAsync(
                            () -> {
                                logs.getLogger(ConnectionBase.class).error("member connection");
                                logs.getLogger(MemberClientFactory.class).error("other logger");
                            },
                            task -> clients.vertx().runOnContext(_ -> task.run()))
                    .get(1, TimeUnit.MINUTES);
            logs.getLogger(ConnectionBase.class).error("other connection");
        } finally {
            logs.stop();
        }
        assertThat(file)
                .content()
                .contains("other logger", "other connection")
                .doesNotContain("member connection");
    }
}
