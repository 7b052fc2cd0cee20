package dev.portolan.api.grpc;

import dev.portolan.api.ApiServerException;
import dev.portolan.api.Endpoint;
import dev.portolan.api.HttpsListener;
import dev.portolan.api.access.Permissions;
import dev.portolan.api.grpc.v1.NodeServiceGrpcService;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcService;
import dev.portolan.model.control.Backups;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.resource.ResourceStore;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.grpc.health.HealthService;
import io.vertx.grpc.reflection.ReflectionService;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * The gRPC server for the placement, replica, node and backup services, over HTTP/2 with TLS. Health checks are public; reflection requires authentication.
 */
public final class PlacementServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementServer.class);

    private final HttpsListener listener;

    private PlacementServer(HttpsListener listener) {
        this.listener = listener;
    }

    /**
 * Starts a server and blocks until it is listening. Do not call this on an event loop.
 * @param store the source of RBAC objects and of the state that {@code ReplicaService} streams
 * @param isReady supplies the health status; must not block
 * @throws ApiServerException if the port cannot be opened
 */
    public static PlacementServer start(
            Vertx vertx,
            Endpoint endpoint,
            ResourceStore store,
            PlacementQueries queries,
            ControlCluster cluster,
            Backups backups,
            BooleanSupplier isReady) {
        ExecutorService threads =
                Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("grpc-", 0).factory());
        GrpcServer grpc =
                GrpcServer.server(
                        vertx, new GrpcServerOptions().setScheduleDeadlineAutomatically(true));
        Callers callers =
                new Callers(
                        endpoint.security(),
                        Permissions.in(store),
                        new CallAdmission(vertx, endpoint.flow()),
                        grpc);
        CallThreads calls = new CallThreads(vertx, callers, endpoint.flow(), threads);
        grpc.addService(new PlacementGrpcService(vertx, queries, calls));
        grpc.addService(new NodeGrpcService(cluster, calls));
        grpc.addService(new ReplicaGrpcService(vertx, store, calls));
        ExecutorService encoders =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().daemon().name("grpc-backup-", 0).factory());
        grpc.addService(
                new BackupGrpcService(
                        vertx,
                        backups,
                        callers::caller,
                        new CallThreads(vertx, callers, endpoint.flow(), encoders)));
        grpc.addService(
                HealthService.create(vertx)
                        .register("", () -> Future.succeededFuture(isReady.getAsBoolean()))
                        .register(
                                PlacementServiceGrpcService.SERVICE_NAME,
                                () -> Future.succeededFuture(isReady.getAsBoolean()))
                        .register(
                                NodeServiceGrpcService.SERVICE_NAME,
                                () -> Future.succeededFuture(true)));
        grpc.addService(ReflectionService.v1());
        HttpsListener listener =
                HttpsListener.open(
                        vertx,
                        endpoint,
                        UnaryOperator.identity(),
                        callers,
                        () -> {
                            threads.shutdownNow();
                            encoders.shutdownNow();
                        });
        LOG.info("event=grpc_started url={}", listener.url());
        return new PlacementServer(listener);
    }

    /**
 * Returns the bound port.
 */
    public int port() {
        return listener.port();
    }

    /**
 * Ends the calls in flight and blocks until the port is released.
 */
    @Override
    public void close() {
        listener.close();
    }
}
