package dev.portolan.daemon.command;

import dev.portolan.api.Endpoint;
import dev.portolan.api.grpc.PlacementServer;
import dev.portolan.api.grpc.StoredPlacements;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Identity;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.daemon.Portolan;
import dev.portolan.model.control.Backups;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Value;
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
 * A test fixture that runs {@code portolan} commands in this process, against its own gRPC server over TLS.
 */
final class ServedCommands implements AutoCloseable {
    private static final String TOKEN = "secret";

    private final Vertx vertx = Vertx.vertx();
    private final PlacementServer server;
    private final Path kubeconfig;

    /**
 * The exit code, standard output and standard error of a command.
 */
    record Run(int exit, String out, String err) {}

    /**
 * Starts the server.
 * @param folder the directory in which to write the {@code kubeconfig} file
 */
    ServedCommands(Path folder, ResourceStore store, ControlCluster cluster, Backups backups) {
        CertificateAuthority authority =
                CertificateAuthority.inMemory("test", InstantSource.system());
        server =
                PlacementServer.start(
                        vertx,
                        Endpoint.of("127.0.0.1", 0, authority)
                                .withTokens(
                                        new BearerTokens(
                                                Map.of(TOKEN, Identity.administrator("admin")))),
                        store,
                        placements(store),
                        cluster,
                        backups,
                        () -> true);
        kubeconfig = folder.resolve("kubeconfig");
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

    int port() {
        return server.port();
    }

    /**
 * Runs a command with the options that connect it to this server.
 */
    Run call(String... words) {
        List<String> all = new ArrayList<>(Arrays.asList(words));
        all.addAll(
                List.of(
                        "--kubeconfig",
                        kubeconfig.toString(),
                        "--grpc-port",
                        Integer.toString(server.port())));
        return run(all.toArray(String[]::new));
    }

    /**
 * Runs a command without adding connection options.
 */
    static Run run(String... words) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exit =
                Portolan.commandLine()
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(words);
        return new Run(exit, out.toString(), err.toString());
    }

    @Override
    public void close() throws Exception {
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private static StoredPlacements placements(ResourceStore store) {
        return new StoredPlacements(
                store,
                manifest -> new PlacementPreview.NotSelected("there are no policies"),
                placement -> Optional.empty(),
                suppositions -> new WhatIf.Outcome(store.revision(), List.of()),
                budget -> new Proposal(Value.ZERO, Value.ZERO, List.of()),
                new ObjectVerbs(
                        store,
                        List.of(),
                        false,
                        InstantSource.system(),
                        RandomGenerator.getDefault()),
                KindRegistry.federation(),
                InstantSource.system());
    }
}
