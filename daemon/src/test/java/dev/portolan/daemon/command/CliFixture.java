package dev.portolan.daemon.command;

import dev.portolan.api.grpc.GrpcApiServer;
import dev.portolan.api.grpc.StoreBackedPlacementOperations;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.daemon.Portolan;
import dev.portolan.model.control.BackupSource;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.fixture.FakeControlUpgrade;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.ObjectiveValue;
import dev.portolan.model.rebalance.RebalanceProposal;
import dev.portolan.model.resource.ResourceStore;

import io.vertx.core.Vertx;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A test fixture that runs {@code portolan} commands in this process, against its own gRPC server
 * over TLS.
 */
final class CliFixture implements AutoCloseable {
    private static final String TOKEN = "secret";

    private final Vertx vertx = Vertx.vertx();
    private final FakeControlUpgrade upgrade = new FakeControlUpgrade();
    private final GrpcApiServer server;
    private final Path kubeconfig;

    /** The exit code, standard output and standard error of a command. */
    record CommandResult(int exitCode, String out, String err) {}

    /**
     * Starts the server.
     *
     * @param directory the directory in which to write the {@code kubeconfig} file
     */
    CliFixture(
            Path directory,
            ResourceStore store,
            ControlCluster cluster,
            BackupSource backupSource) {
        CertificateAuthority authority =
                CertificateAuthority.inMemory("test", InstantSource.system());
        server =
                GrpcApiServer.start(
                        vertx,
                        ServingEndpoint.of("127.0.0.1", 0, authority)
                                .withTokens(
                                        new BearerTokens(
                                                Map.of(
                                                        TOKEN,
                                                        UserIdentity.administrator("admin")))),
                        store,
                        placements(store),
                        cluster,
                        upgrade,
                        backupSource,
                        () -> true);
        kubeconfig = directory.resolve("kubeconfig");
        new Kubeconfig(
                        "portolan",
                        "https://127.0.0.1:8443",
                        authority.certificatePem(),
                        new Kubeconfig.Token(TOKEN))
                .write(kubeconfig);
    }

    Path kubeconfig() {
        return kubeconfig;
    }

    int grpcPort() {
        return server.port();
    }

    /** Runs a command with the options that connect it to this server. */
    CommandResult runAgainstServer(String... arguments) {
        List<String> allArguments = new ArrayList<>(Arrays.asList(arguments));
        allArguments.addAll(
                List.of(
                        "--kubeconfig",
                        kubeconfig.toString(),
                        "--grpc-port",
                        Integer.toString(server.port())));
        return run(allArguments.toArray(String[]::new));
    }

    /** Runs a command without adding connection options. */
    static CommandResult run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode =
                Portolan.commandLine(arguments)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new CommandResult(exitCode, out.toString(), err.toString());
    }

    FakeControlUpgrade upgrade() {
        return upgrade;
    }

    @Override
    public void close() throws Exception {
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private static StoreBackedPlacementOperations placements(ResourceStore store) {
        return new StoreBackedPlacementOperations(
                store,
                manifest -> new PlacementPreview.NotSelected("there are no policies"),
                placement -> Optional.empty(),
                changes -> new WhatIf.Outcome(store.revision(), List.of()),
                budget ->
                        new RebalanceProposal(ObjectiveValue.ZERO, ObjectiveValue.ZERO, List.of()),
                new VerbDispatcher(
                        store,
                        List.of(),
                        false,
                        InstantSource.system(),
                        RandomGenerator.getDefault()),
                KindRegistry.federation(),
                InstantSource.system());
    }
}
