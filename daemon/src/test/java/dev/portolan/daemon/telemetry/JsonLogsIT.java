package dev.portolan.daemon.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.daemon.Portolan;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Document;
import dev.portolan.telemetry.JsonLogs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tests the JSON log format with the shipped logging configuration. */
@Timeout(120)
@Tag("slow")
class JsonLogsIT {
    @TempDir private Path directory;

    @Test
    void writesAnEventWithItsStackTraceAndTraceIdOnOneLine() throws Exception {
        Path file = directory.resolve("log");
        var logs = new LoggerContext();
        logs.setMDCAdapter(MDC.getMDCAdapter());
        logs.putProperty("portolan.log.to", "FILE");
        logs.putProperty("portolan.log.file", file.toString());
        var configurator = new JoranConfigurator();
        configurator.setContext(logs);
        configurator.doConfigure("src/main/resources/logback.xml");

        JsonLogs.enable(logs, "portolan", "a");
        try (var _ = MDC.putCloseable("trace.id", "4bf92f35")) {
            logs.getLogger("test")
                    .warn("event=applied why=\"{}\"", "two\nlines", new IOException("broken"));
        } finally {
            logs.stop();
        }

        assertThat(Files.readAllLines(file)).hasSize(1);
        assertThat(Document.parse(Files.readString(file)).textMap())
                .containsKeys("@timestamp", "ecs.version", "error.stack_trace")
                .containsAllEntriesOf(
                        Map.of(
                                "log.level",
                                "WARN",
                                "message",
                                "event=applied why=\"two\nlines\"",
                                "event.action",
                                "applied",
                                "trace.id",
                                "4bf92f35",
                                "service.name",
                                "portolan",
                                "service.node.name",
                                "a",
                                "error.message",
                                "broken"));
    }

    @Test
    void theResolverLogsJsonIfTheEnvironmentSaysSo() throws Exception {
        int port = LoopbackPorts.allocate();
        Path corefile =
                Files.writeString(
                        directory.resolve("Corefile"),
                        ".:%d {\n bind 127.0.0.1\n log\n whoami\n}\n".formatted(port));
        Path log = directory.resolve("log");
        Process resolver =
                startWithJsonLog(
                        log,
                        "dns",
                        "--corefile=" + corefile,
                        "--state=" + directory.resolve("state"));
        try {
            var client =
                    new SimpleResolver(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            client.setTimeout(Duration.ofSeconds(1));
            var query =
                    Message.newQuery(
                            Record.newRecord(
                                    Name.fromString("logged.example."), Type.A, DClass.IN));
            await().atMost(Duration.ofSeconds(60))
                    .ignoreExceptions()
                    .until(() ->
                            client.send(query) != null
                                    && Files.readString(log).contains("logged.example."));
        } finally {
            resolver.destroy();
            resolver.waitFor();
        }

        assertThat(Files.readAllLines(log))
                .extracting(line -> Document.parse(line).text("service.name"))
                .containsOnly("portolan-resolver");
    }

    @Test
    void theDaemonLogsTheFailuresOfItsTraceExporterAsJson() throws Exception {
        Path log = directory.resolve("log");
        Path data = directory.resolve("data");
        Path settings =
                Files.writeString(
                        directory.resolve("portolan.yaml"),
                        """
                        node: {dataDir: "%s"}
                        control: {raft: "127.0.0.1:%d"}
                        api: {listen: "127.0.0.1:0"}
                        grpc: {listen: "127.0.0.1:0"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        telemetry: {traces: "http://127.0.0.1:1/v1/traces"}
                        """
                                .formatted(data, LoopbackPorts.allocate()));
        Process daemon = startWithJsonLog(log, "daemon", "--config=" + settings);
        try {
            Path kubeconfig = data.resolve("admin.kubeconfig");
            await().atMost(Duration.ofSeconds(60)).until(() -> Files.exists(kubeconfig));
            try (var client =
                    new ControlClient(UserKubeconfig.find(kubeconfig.toString(), Map.of()))) {
                new KubectlApply(client)
                        .apply(
                                KubectlApply.read(
                                                "the test",
                                                "{apiVersion: v1, kind: Namespace, metadata: {name:"
                                                        + " a}}")
                                        .getFirst());
            }
            await().atMost(Duration.ofSeconds(50))
                    .until(() -> Files.readString(log).contains("Failed to export"));
        } finally {
            daemon.destroyForcibly().waitFor();
        }

        assertThat(Files.readAllLines(log))
                .extracting(line -> Document.parse(line).text("service.name"))
                .containsOnly("portolan");
    }

    private static Process startWithJsonLog(Path log, String... arguments) throws IOException {
        var command =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Dlogback.configurationFile=src/main/resources/logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Portolan.class.getName());
        command.command().addAll(List.of(arguments));
        command.environment().put("PORTOLAN_TELEMETRY_LOG_FORMAT", "json");
        return command.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(log.toFile())
                .start();
    }
}
