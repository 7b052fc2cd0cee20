package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ListenerOptions;
import dev.portolan.dns.plugin.PluginServices;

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
 * The open listeners of a server. A reload keeps the sockets of unchanged addresses, so that no
 * query is lost. Not thread-safe.
 */
final class ListenerSet implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ListenerSet.class);

    private final PluginServices services;
    private final Optional<UdpGuard> guard;
    private final EncoderPool encoders = new EncoderPool();
    private final Map<ListenAddress, OpenListener> listeners = new LinkedHashMap<>();

    private record OpenListener(QueryResponder responder, DnsListener listener) {
        void reconfigure(ZoneRouter router, ListenerOptions options) {
            responder.setRouter(router);
            listener.applyOptions(options);
        }
    }

    ListenerSet(PluginServices services, UdpSettings udp) {
        this.services = services;
        this.guard = UdpGuard.of(udp, services);
    }

    /**
     * Opens new listeners, reconfigures the remaining ones, and then closes the obsolete ones. If a
     * listener cannot be opened, the old plan stays active.
     *
     * @throws IOException if an address cannot be bound
     */
    void apply(ServerPlan plan) throws IOException {
        Map<ListenAddress, OpenListener> added = new LinkedHashMap<>();
        try {
            for (Map.Entry<ListenAddress, ZoneRouter> entry : plan.routers().entrySet()) {
                ListenAddress address = entry.getKey();
                OpenListener existing = listeners.get(address);
                if (existing == null) {
                    added.put(
                            address,
                            open(address, entry.getValue(), plan.listenerOptions(address)));
                } else {
                    prepare(address, existing.listener(), plan.listenerOptions(address));
                }
            }
        } catch (IOException | RuntimeException e) {
            for (OpenListener opened : added.values()) {
                opened.listener().close();
            }
            throw e;
        }
        listeners.forEach((address, opened) -> {
            ZoneRouter router = plan.routers().get(address);
            if (router != null) {
                opened.reconfigure(router, plan.listenerOptions(address));
            }
        });
        added.forEach((address, opened) -> {
            opened.listener().start();
            log.info(
                    "event=dns-listening address={} bound={}",
                    address,
                    opened.listener().address());
        });
        listeners.putAll(added);
        List<ListenAddress> removed = new ArrayList<>(listeners.keySet());
        removed.removeAll(plan.routers().keySet());
        removed.forEach(this::close);
    }

    /** Returns the bound address of each listener, with port 0 resolved. */
    Map<ListenAddress, InetSocketAddress> boundAddresses() {
        Map<ListenAddress, InetSocketAddress> bound = new LinkedHashMap<>();
        listeners.forEach((address, opened) -> bound.put(address, opened.listener().address()));
        return bound;
    }

    /** Returns an in-process responder for an address, or empty if it has no listener. */
    Optional<InProcessResponder> inProcessResponder(ListenAddress address) {
        return Optional.ofNullable(listeners.get(address))
                .map(opened ->
                        new InProcessResponder(opened.responder(), opened.listener().address()));
    }

    @Override
    public void close() {
        List.copyOf(listeners.keySet()).forEach(this::close);
    }

    private void close(ListenAddress address) {
        OpenListener opened = listeners.remove(address);
        if (opened == null) {
            return;
        }
        try {
            opened.listener().close();
        } catch (IOException e) {
            log.warn("event=dns-close-failed address={} detail={}", address, e.toString());
        }
    }

    private OpenListener open(ListenAddress address, ZoneRouter router, ListenerOptions options)
            throws IOException {
        InetSocketAddress bindAddress =
                address.host().isEmpty()
                        ? new InetSocketAddress(address.port())
                        : new InetSocketAddress(address.host(), address.port());
        var responder = new QueryResponder(router, services);
        try {
            return new OpenListener(responder, listen(address, bindAddress, responder, options));
        } catch (IOException e) {
            throw listenError(address, e);
        }
    }

    private static void prepare(
            ListenAddress address, DnsListener listener, ListenerOptions options)
            throws IOException {
        try {
            listener.prepareOptions(options);
        } catch (IOException e) {
            throw listenError(address, e);
        }
    }

    private static IOException listenError(ListenAddress address, IOException e) {
        return new IOException("cannot listen on " + address + ": " + e.getMessage(), e);
    }

    private DnsListener listen(
            ListenAddress address,
            InetSocketAddress bindAddress,
            QueryResponder responder,
            ListenerOptions options)
            throws IOException {
        var context = new PlainDnsListener.ListenerContext(responder, encoders, guard);
        var httpResponder = new HttpQueryResponder(responder, encoders);
        return switch (address.scheme()) {
            case DNS -> PlainDnsListener.open(bindAddress, context, options);
            case TLS -> TcpListener.openTls(bindAddress, context, options);
            case HTTPS ->
                    HttpListener.open(
                            bindAddress,
                            options,
                            services.connectionMemory(),
                            ListenerOptions::https,
                            vertx ->
                                    new DnsOverHttpsHandler(
                                            httpResponder,
                                            address.toString(),
                                            services.registry()));
            case GRPC ->
                    HttpListener.open(
                            bindAddress,
                            options,
                            services.connectionMemory(),
                            ListenerOptions::grpc,
                            vertx -> new DnsOverGrpcHandler(httpResponder, vertx));
        };
    }
}
