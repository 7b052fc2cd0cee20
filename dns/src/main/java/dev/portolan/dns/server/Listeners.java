package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Listening;
import dev.portolan.dns.plugin.Services;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The open listeners of a server. A reload keeps the sockets of unchanged addresses, so that no query is lost. Not thread-safe.
 */
final class Listeners implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Listeners.class);

    private final Services services;
    private final Optional<UdpGuard> guard;
    private final Encoders encoders = new Encoders();
    private final Map<ListenAddress, Open> open = new LinkedHashMap<>();

    private record Open(Responder responder, Listener listener) {
        void serve(ZoneRouter router, Listening how) {
            responder.routeWith(router);
            listener.serve(how);
        }
    }

    Listeners(Services services, UdpSettings udp) {
        this.services = services;
        this.guard = UdpGuard.of(udp, services);
    }

    /**
 * Opens new listeners, reconfigures the remaining ones, and then closes the obsolete ones. If a listener cannot be opened, the old plan stays active.
 * @throws IOException if an address cannot be bound
 */
    void change(ServerPlan plan) throws IOException {
        Map<ListenAddress, Open> added = new LinkedHashMap<>();
        try {
            for (Map.Entry<ListenAddress, ZoneRouter> entry : plan.routers().entrySet()) {
                ListenAddress address = entry.getKey();
                Open there = open.get(address);
                if (there == null) {
                    added.put(address, open(address, entry.getValue(), plan.listening(address)));
                } else {
                    prepare(address, there.listener(), plan.listening(address));
                }
            }
        } catch (IOException e) {
            for (Open one : added.values()) {
                one.listener().close();
            }
            throw e;
        }
        open.forEach((address, one) -> {
            ZoneRouter router = plan.routers().get(address);
            if (router != null) {
                one.serve(router, plan.listening(address));
            }
        });
        added.forEach((address, one) -> {
            one.listener().start();
            log.info("event=dns.listening address={} bound={}", address, one.listener().address());
        });
        open.putAll(added);
        List<ListenAddress> gone = new ArrayList<>(open.keySet());
        gone.removeAll(plan.routers().keySet());
        gone.forEach(this::close);
    }

    /**
 * Returns the bound address of each listener, with port 0 resolved.
 */
    Map<ListenAddress, InetSocketAddress> bound() {
        Map<ListenAddress, InetSocketAddress> bound = new LinkedHashMap<>();
        open.forEach((address, one) -> bound.put(address, one.listener().address()));
        return bound;
    }

    /**
 * Returns an in-process responder for an address, or empty if it has no listener.
 */
    Optional<PacketAnswers> packets(ListenAddress address) {
        return Optional.ofNullable(open.get(address))
                .map(one -> new PacketAnswers(one.responder(), one.listener().address()));
    }

    @Override
    public void close() {
        List.copyOf(open.keySet()).forEach(this::close);
    }

    private void close(ListenAddress address) {
        Open one = open.remove(address);
        if (one == null) {
            return;
        }
        try {
            one.listener().close();
        } catch (IOException e) {
            log.warn("event=dns.close-failed address={} detail={}", address, e.toString());
        }
    }

    private Open open(ListenAddress address, ZoneRouter router, Listening how) throws IOException {
        InetSocketAddress wanted =
                address.host().isEmpty()
                        ? new InetSocketAddress(address.port())
                        : new InetSocketAddress(address.host(), address.port());
        var responder = new Responder(router);
        try {
            return new Open(responder, listen(address, wanted, responder, how));
        } catch (IOException e) {
            throw refusal(address, e);
        }
    }

    private static void prepare(ListenAddress address, Listener listener, Listening how)
            throws IOException {
        try {
            listener.prepare(how);
        } catch (IOException e) {
            throw refusal(address, e);
        }
    }

    private static IOException refusal(ListenAddress address, IOException e) {
        return new IOException("cannot listen on " + address + ": " + e.getMessage(), e);
    }

    private Listener listen(
            ListenAddress address, InetSocketAddress wanted, Responder responder, Listening how)
            throws IOException {
        var answers = new HttpAnswers(responder, encoders);
        return switch (address.scheme()) {
            case DNS ->
                    Endpoint.open(wanted, new Endpoint.Answering(responder, encoders, guard), how);
            case TLS ->
                    TcpListener.openTls(
                            wanted, new Endpoint.Answering(responder, encoders, guard), how);
            case HTTPS ->
                    HttpListener.open(
                            wanted,
                            how,
                            Listening::https,
                            vertx ->
                                    new HttpsQueries(
                                            answers, address.toString(), services.registry()));
            case GRPC ->
                    HttpListener.open(
                            wanted, how, Listening::grpc, vertx -> new GrpcQueries(answers, vertx));
        };
    }
}
