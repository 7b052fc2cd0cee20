package dev.portolan.daemon.federation;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.cli.client.GrpcCaller;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.config.ConfigReader;
import dev.portolan.config.ConfigResult;
import dev.portolan.config.ConfigSources;
import dev.portolan.config.PortolanConfig;
import dev.portolan.daemon.Portolan;
import dev.portolan.daemon.node.AccessTokens;
import dev.portolan.daemon.node.PortolanNode;
import dev.portolan.model.fixture.LoopbackPorts;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A test fixture that runs a control node in this process, from a settings file in its own
 * directory.
 */
record ConfiguredNode(PortolanNode node, Path directory) {
    static final String ADMIN_TOKEN = "of-a-test";

    /** The exit code and all output of a command. */
    record CommandResult(int exitCode, String output) {}

    /** Writes the settings; {@code extraYaml} is YAML that continues the section {@code api}. */
    static Path writeSettings(Path directory, String extraYaml) throws IOException {
        Files.createDirectories(directory);
        // Test JVMs run in parallel, so they cannot share the default Raft port.
        String control =
                extraYaml.contains("control:")
                        ? ""
                        : "control: {raft: '127.0.0.1:%d'}\n".formatted(LoopbackPorts.allocate());
        return Files.writeString(
                directory.resolve("portolan.yaml"),
                control
                        + """
                        node: {name: %s, dataDir: "%s"}
                        grpc: {listen: "127.0.0.1:0"}
                        dns: {listen: "127.0.0.1:0", health: "127.0.0.1:0", ready: "127.0.0.1:0", metrics: "127.0.0.1:0"}
                        api:
                          listen: "127.0.0.1:0"
                          pki: "%s"
                        """
                                .formatted(
                                        directory.getFileName(),
                                        directory,
                                        directory.resolve("pki"))
                        + extraYaml);
    }

    static ConfiguredNode start(
            Path settings, Vertx vertx, InstantSource clock, ComponentLifecycle lifecycle)
            throws IOException {
        return start(settings, ADMIN_TOKEN, vertx, clock, lifecycle);
    }

    /** Starts a node that finds its administrator token as {@code portolan daemon} does. */
    static ConfiguredNode startWithOwnToken(
            Path settings, Vertx vertx, ComponentLifecycle lifecycle) throws IOException {
        String token =
                AccessTokens.read(read(settings), new SecureRandom()).adminToken().orElseThrow();
        return start(settings, token, vertx, InstantSource.system(), lifecycle);
    }

    private static PortolanConfig read(Path settings) throws IOException {
        ConfigResult parsed =
                ConfigReader.read(
                        ConfigSources.ofFile("portolan.yaml", Files.readString(settings)));
        if (!(parsed instanceof ConfigResult.Valid(var config))) {
            throw new AssertionError(parsed);
        }
        return config;
    }

    private static ConfiguredNode start(
            Path settings,
            String token,
            Vertx vertx,
            InstantSource clock,
            ComponentLifecycle lifecycle)
            throws IOException {
        PortolanConfig config = read(settings);
        var tokens = new BearerTokens(Map.of(token, UserIdentity.administrator("admin")));
        var node =
                lifecycle.add(
                        "node",
                        PortolanNode.start(
                                config,
                                new PortolanNode.Environment(
                                        vertx,
                                        tokens,
                                        PortolanNode.LoopTiming.DEMO,
                                        clock,
                                        new SecureRandom())));
        var started = new ConfiguredNode(node, settings.getParent());
        new Kubeconfig(
                        "test",
                        node.api().url(),
                        node.authority().certificatePem(),
                        new Kubeconfig.Token(token))
                .write(started.kubeconfig());
        return started;
    }

    /**
     * Starts a node that trusts an OIDC issuer. {@code oidc} adds fields to the setting {@code
     * api.oidc}, and {@code extraYaml} continues the section {@code api}.
     */
    static ConfiguredNode startWithOidc(
            Path directory,
            FakeOidcIssuer issuer,
            String oidc,
            String extraYaml,
            Vertx vertx,
            ComponentLifecycle lifecycle)
            throws IOException {
        String settings =
                "  oidc: {issuerUrl: '%s', caFile: '%s', clientId: portolan, usernameClaim: email, %s}\n"
                        .formatted(issuer.url(), issuer.caFile, oidc);
        return start(
                writeSettings(directory, settings + extraYaml),
                vertx,
                InstantSource.system(),
                lifecycle);
    }

    GrpcCaller grpcCaller() {
        return new GrpcCaller(
                UserKubeconfig.find(kubeconfig().toString(), Map.of()), node.grpc().port());
    }

    Path kubeconfig() {
        return directory.resolve("kubeconfig");
    }

    /** Runs a command against this node, as its administrator. */
    CommandResult runAsAdmin(Object... arguments) {
        return run(
                Stream.concat(
                                Stream.of(arguments),
                                Stream.of(
                                        "--kubeconfig",
                                        kubeconfig(),
                                        "--grpc-port",
                                        node.grpc().port()))
                        .toArray());
    }

    static CommandResult run(Object... arguments) {
        var output = new StringWriter();
        var writer = new PrintWriter(output, true);
        int exitCode =
                Portolan.commandLine()
                        .setOut(writer)
                        .setErr(writer)
                        .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        return new CommandResult(exitCode, output.toString());
    }
}
