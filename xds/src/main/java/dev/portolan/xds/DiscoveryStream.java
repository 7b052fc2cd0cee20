package dev.portolan.xds;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.Any;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.GrpcStatusMessage;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceStore;

import io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.GrpcServerResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One client's aggregated stream, in the state-of-the-world variant of the <a
 * href="https://www.envoyproxy.io/docs/envoy/latest/api-docs/xds_protocol">xDS protocol</a>. A
 * client that reads slowly skips versions, so none pile up. Confined to the call's event loop.
 */
final class DiscoveryStream {
    private static final Logger LOG = LoggerFactory.getLogger(DiscoveryStream.class);
    private static final int MAX_NAMES = 100;

    private static final String LISTENERS = "type.googleapis.com/envoy.config.listener.v3.Listener";
    private static final String CLUSTERS = "type.googleapis.com/envoy.config.cluster.v3.Cluster";
    private static final String ENDPOINTS =
            "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment";

    /**
     * @param name empty for the types of which each response must have all resources
     */
    private record Subject(String type, String name) {}

    private final GrpcServerResponse<DiscoveryRequest, DiscoveryResponse> responses;
    private final EndpointWatches endpoints;
    private final Predicate<ClusterName> isMember;
    private final ClientBudget budget;
    private final String address;
    private final Context eventLoop = Objects.requireNonNull(Vertx.currentContext());
    private final Map<String, Set<String>> namesByType = new HashMap<>();
    private final Map<String, Set<String>> servedByType = new HashMap<>();
    private final Map<String, ResourceStore.Subscription> watches = new HashMap<>();
    private final SequencedMap<Subject, List<Any>> unsent = new LinkedHashMap<>();
    private Optional<ClusterName> caller = Optional.empty();
    private ClientAccess access;

    private long timer;
    private long version;

    private boolean isClosed;

    DiscoveryStream(
            GrpcServerResponse<DiscoveryRequest, DiscoveryResponse> responses,
            EndpointWatches endpoints,
            Predicate<ClusterName> isMember,
            ClientBudget budget,
            String address,
            ClientAccess access) {
        this.access = access;
        this.budget = budget;
        this.address = address;
        this.responses = responses;
        this.endpoints = endpoints;
        this.isMember = isMember;
    }

    /** Serves the call until either side ends it. */
    void serve(
            GrpcServerRequest<DiscoveryRequest, DiscoveryResponse> requests,
            Duration reauthorizeInterval) {
        timer = eventLoop.owner().setPeriodic(reauthorizeInterval.toMillis(), _ -> reauthorize());
        responses.drainHandler(_ -> flush());
        responses.exceptionHandler(_ -> close());
        requests.exceptionHandler(_ -> close());
        requests.errorHandler(_ -> close());
        requests.invalidMessageHandler(
                _ -> end(GrpcStatus.INVALID_ARGUMENT, "the request is malformed or too large"));
        requests.endHandler(_ -> end(GrpcStatus.OK, ""));
        requests.handler(request -> {
            try {
                onRequest(request);
            } catch (IllegalArgumentException e) {
                end(GrpcStatus.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
            }
        });
    }

    private void onRequest(DiscoveryRequest request) {
        if (isClosed) {
            return;
        }
        String type = request.getTypeUrl();
        // Only the first request has to name the node.
        if (caller.isEmpty()) {
            access = access.with(request.getNode());
            if (authorize(Set.of()).isEmpty()) {
                return;
            }
        }
        caller =
                caller.or(() ->
                        ClusterName.tryParse(request.getNode().getCluster()).filter(isMember));
        if (caller.isEmpty()) {
            throw new IllegalArgumentException(
                    "node.cluster of the xDS bootstrap must name the member in which the client"
                            + " runs");
        }
        if (request.hasErrorDetail() && budget.mayLog()) {
            LOG.warn(
                    "event=xds-rejected member={} reason={}",
                    caller.get(),
                    new TextNode(MessageText.abbreviate(request.getErrorDetail().getMessage())));
        }
        Set<String> names = Set.copyOf(request.getResourceNamesList());
        if (!Set.of(LISTENERS, CLUSTERS, ENDPOINTS).contains(type)
                || names.equals(namesByType.put(type, names))) {
            return;
        }
        if (names.size() > MAX_NAMES) {
            throw new IllegalArgumentException(
                    "one stream may watch at most " + MAX_NAMES + " targets");
        }
        if (!budget.tryCharge(address, 1 + names.size())) {
            end(
                    GrpcStatus.RESOURCE_EXHAUSTED,
                    "this address changes its targets too often; try again");
            return;
        }
        // A malformed or forbidden name does not exist, and must not end the stream of other
        // targets.
        Set<String> valid = authorize(names).orElse(null);
        if (valid == null) {
            return;
        }
        servedByType.put(type, valid);
        if (type.equals(ENDPOINTS)) {
            watchEndpoints(valid, caller.get());
        } else {
            send(
                    new Subject(type, ""),
                    valid.stream()
                            .map(
                                    type.equals(LISTENERS)
                                            ? XdsResources::listener
                                            : XdsResources::cluster)
                            .toList());
        }
    }

    /**
     * Returns the permitted names. If the client is not authenticated, it ends the stream instead.
     */
    private Optional<Set<String>> authorize(Set<String> names) {
        Optional<Set<String>> found = access.permitted(names);
        if (found.isEmpty()) {
            end(
                    GrpcStatus.UNAUTHENTICATED,
                    "node.metadata.token of the xDS bootstrap must be a valid token of the control"
                            + " cluster");
        }
        return found;
    }

    /** A client connects again by itself, and then gets the targets that it may read now. */
    private void reauthorize() {
        Set<String> requested =
                namesByType.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
        Set<String> permitted = authorize(requested).orElse(Set.of());
        if (!Maps.transformValues(namesByType, names -> Sets.intersection(names, permitted))
                .equals(servedByType)) {
            end(GrpcStatus.UNAVAILABLE, "the permissions of the client have changed");
        }
    }

    private void watchEndpoints(Set<String> names, ClusterName member) {
        Map<String, ResourceStore.Subscription> ended =
                Maps.filterKeys(watches, name -> !names.contains(name));
        ended.forEach((name, watch) -> {
            watch.close();
            unsent.remove(new Subject(ENDPOINTS, name));
        });
        ended.clear();
        for (String name : Set.copyOf(Sets.difference(names, watches.keySet()))) {
            if (endpoints.isBusy()) {
                end(GrpcStatus.RESOURCE_EXHAUSTED, "too many new targets wait; try again");
                return;
            }
            watches.put(
                    name,
                    endpoints.watch(
                            new EndpointWatches.Key(name, member),
                            resource ->
                                    eventLoop.runOnContext(_ -> {
                                        if (watches.containsKey(name)) {
                                            send(new Subject(ENDPOINTS, name), List.of(resource));
                                        }
                                    })));
        }
    }

    private void send(Subject subject, List<Any> resources) {
        unsent.put(subject, resources);
        flush();
    }

    private void flush() {
        while (!unsent.isEmpty() && !responses.writeQueueFull()) {
            Map.Entry<Subject, List<Any>> next = Objects.requireNonNull(unsent.pollFirstEntry());
            String nonce = Long.toString(++version);
            responses
                    .write(
                            DiscoveryResponse.newBuilder()
                                    .setTypeUrl(next.getKey().type())
                                    .setVersionInfo(nonce)
                                    .setNonce(nonce)
                                    .addAllResources(next.getValue())
                                    .build())
                    .onFailure(_ -> close());
        }
    }

    private void end(GrpcStatus status, String message) {
        if (!isClosed) {
            close();
            responses.trailers().set(GrpcStatusMessage.TRAILER, GrpcStatusMessage.encode(message));
            var _ = responses.status(status).end();
        }
    }

    private void close() {
        isClosed = true;
        eventLoop.owner().cancelTimer(timer);
        watches.values().forEach(ResourceStore.Subscription::close);
        watches.clear();
        unsent.clear();
    }
}
