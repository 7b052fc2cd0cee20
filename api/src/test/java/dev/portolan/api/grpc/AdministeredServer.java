package dev.portolan.api.grpc;

import dev.portolan.api.Endpoint;
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Identity;
import dev.portolan.control.MemoryStore;
import dev.portolan.model.control.Backups;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.Proposal;
import dev.portolan.model.rebalance.Value;
import dev.portolan.model.resource.ResourceStore;

import io.vertx.core.Vertx;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A test gRPC server with an empty store, and a client for it. It has tokens for an administrator and for a user without roles.
 */
final class AdministeredServer implements AutoCloseable {
    static final String ADMIN = "admin-token";
    static final String ALICE = "alice-token";

    private final Vertx vertx = Vertx.vertx();
    private final PlacementServer server;
    private final GrpcCalls calls;

    AdministeredServer(ControlCluster cluster, Backups backups) {
        CertificateAuthority authority =
                CertificateAuthority.inMemory("test", InstantSource.system());
        Map<String, Identity> known =
                Map.of(
                        ADMIN,
                        Identity.administrator("admin"),
                        ALICE,
                        new Identity("alice", List.of()));
        server =
                PlacementServer.start(
                        vertx,
                        Endpoint.of("127.0.0.1", 0, authority).withTokens(new BearerTokens(known)),
                        new MemoryStore(),
                        placements(),
                        cluster,
                        backups,
                        () -> true);
        calls = new GrpcCalls(vertx, authority, server.port());
    }

    GrpcCalls calls() {
        return calls;
    }

    @Override
    public void close() throws Exception {
        calls.close();
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    private static StoredPlacements placements() {
        ResourceStore store = new MemoryStore();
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
