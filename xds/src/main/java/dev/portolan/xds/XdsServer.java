package dev.portolan.xds;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.listener.ApiStartupException;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.grpc.common.GrpcMessageDecoder;
import io.vertx.grpc.common.GrpcMessageEncoder;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerOptions;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Envoy's aggregated discovery service for the exported services, over TLS. Clients authenticate
 * through {@link ClientAccess}. Every node serves it, even without a quorum.
 */
public final class XdsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(XdsServer.class);
    private static final int MAX_REQUEST_BYTES = 32 << 10;
    private static final int MAX_STREAMS_PER_CONNECTION = 2;

    private static final ServiceMethod<DiscoveryRequest, DiscoveryResponse> STREAM =
            ServiceMethod.server(
                    ServiceName.create("envoy.service.discovery.v3", "AggregatedDiscoveryService"),
                    "StreamAggregatedResources",
                    GrpcMessageEncoder.encoder(),
                    GrpcMessageDecoder.decoder(DiscoveryRequest.newBuilder()));

    private final HttpsListener listener;

    private XdsServer(HttpsListener listener) {
        this.listener = listener;
    }

    /**
     * Starts a server and blocks until it is listening. Do not call this on an event loop.
     *
     * @throws ApiStartupException if the port cannot be opened
     */
    public static XdsServer start(
            Vertx vertx, ServingEndpoint endpoint, ControllerRuntime.Ports ports) {
        return start(vertx, endpoint, ports, Duration.ofMinutes(1));
    }

    /**
     * Starts a server that checks the credentials and permissions of each stream at this interval.
     */
    public static XdsServer start(
            Vertx vertx,
            ServingEndpoint endpoint,
            ControllerRuntime.Ports ports,
            Duration reauthorizeInterval) {
        var watches = new EndpointWatches();
        var budget = new ClientBudget();
        RequestAuthenticator authenticator = endpoint.security().authenticator();
        RbacAuthorizer rbac = RbacAuthorizer.backedBy(ports.store());
        Predicate<ClusterName> isMember =
                name -> ports.store().getLocal(MemberCluster.key(name)).isPresent();
        GrpcServer grpc =
                GrpcServer.server(
                                vertx, new GrpcServerOptions().setMaxMessageSize(MAX_REQUEST_BYTES))
                        .callHandler(
                                STREAM,
                                call ->
                                        new DiscoveryStream(
                                                        call.response(),
                                                        watches,
                                                        isMember,
                                                        budget,
                                                        ClientConnection.of(call.connection())
                                                                .address(),
                                                        new ClientAccess(
                                                                authenticator,
                                                                rbac,
                                                                call.connection(),
                                                                Optional.ofNullable(
                                                                        call.headers()
                                                                                .get(
                                                                                        "authorization"))))
                                                .serve(call, reauthorizeInterval));
        var controller =
                ControllerRuntime.start(
                        ports.onEveryNode(),
                        List.of(EndpointReconciler.of(ports.store(), watches)));
        HttpsListener listener =
                HttpsListener.open(
                        vertx,
                        endpoint,
                        options ->
                                options.setInitialSettings(
                                        new Http2Settings()
                                                .setMaxConcurrentStreams(
                                                        MAX_STREAMS_PER_CONNECTION)),
                        request -> {
                            // Vert.x would inflate a compressed message, and buffer one without an
                            // encoding, both without a limit.
                            request.headers().set("grpc-encoding", "identity");
                            ClientConnection connection = ClientConnection.of(request);
                            var _ = connection.beginRequest(UserIdentity.ANONYMOUS);
                            request.response().closeHandler(_ -> connection.endRequest());
                            grpc.handle(request);
                        },
                        controller::close);
        LOG.info("event=xds-started url={}", listener.url());
        return new XdsServer(listener);
    }

    /** Returns the bound port. */
    public int port() {
        return listener.port();
    }

    /** Ends all streams. Their clients keep their endpoints. */
    @Override
    public void close() {
        listener.close();
    }
}
