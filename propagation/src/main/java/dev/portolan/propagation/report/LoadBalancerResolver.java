package dev.portolan.propagation.report;

import com.google.common.net.InetAddresses;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.propagation.imports.ImportRoutes;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Resolves the host names of one MemberService's load balancer, because EndpointSlices and address
 * records need IP addresses. While no name resolves, the last addresses stay.
 */
public final class LoadBalancerResolver implements Reconciler<ResourceKey> {
    static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final int MAX_ADDRESSES = 64;

    /** A blocking lookup, such as {@link InetAddress#getAllByName}. */
    @FunctionalInterface
    public interface HostLookup {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private final ResourceStore store;
    private final EventSink events;
    private final HostLookup lookup;
    private final Set<ResourceKey> unresolved = ConcurrentHashMap.newKeySet();

    private LoadBalancerResolver(ResourceStore store, EventSink events, HostLookup lookup) {
        this.store = store;
        this.events = events;
        this.lookup = lookup;
    }

    public static Controller<ResourceKey> of(
            ResourceStore store, EventSink events, HostLookup lookup) {
        return Controller.of(
                        "load-balancer-hosts",
                        new Controller.Concurrency(16, 4),
                        _ -> new LoadBalancerResolver(store, events, lookup))
                .withMaxBackoff(INTERVAL);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.MEMBER_SERVICES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        if (!hostsOf(Optional.of(event.object())).equals(hostsOf(event.previous()))) {
            enqueue.accept(event.object().key());
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        List<String> hosts = hostsOf(store.getLocal(key));
        List<String> problems = new ArrayList<>();
        List<String> addresses = resolve(hosts, problems);
        // The endpoints may have changed during a slow lookup.
        Optional<StoredObject> current = store.getLocal(key);
        if (hosts.isEmpty() || !hostsOf(current).equals(hosts)) {
            unresolved.remove(key);
            return ReconcileResult.DONE;
        }
        StoredObject report = current.orElseThrow();
        if (problems.isEmpty()) {
            unresolved.remove(key);
        } else if (unresolved.add(key)) {
            events.record(
                    report,
                    EventSink.Severity.Warning,
                    "LoadBalancerUnresolved",
                    "the control nodes cannot resolve its load balancer: " + problems.getFirst());
        }
        if (addresses.isEmpty()
                || addresses.equals(
                        MemberService.read(report.content()).spec().gatewayAddresses())) {
            return ReconcileResult.after(INTERVAL);
        }
        Document resolved =
                report.content()
                        .edit(root ->
                                root.withObject("/spec")
                                        .set("gatewayAddresses", Json.array(addresses)));
        return ReconcileResult.write(List.of(Write.update(key, resolved, report.revision())))
                .againAfter(INTERVAL);
    }

    private List<String> resolve(List<String> hosts, List<String> problems) {
        Set<String> addresses = new TreeSet<>();
        for (String host : hosts) {
            try {
                List<String> usable =
                        Stream.of(lookup.addressesOf(host))
                                .map(InetAddresses::toAddrString)
                                .filter(ImportRoutes::isEndpointAddress)
                                .toList();
                if (usable.isEmpty()) {
                    problems.add(host + " has only loopback or link-local addresses");
                }
                addresses.addAll(usable);
            } catch (UnknownHostException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        return addresses.stream().limit(MAX_ADDRESSES).toList();
    }

    private static List<String> hostsOf(Optional<StoredObject> report) {
        return report.flatMap(MemberServiceDiff::read)
                .map(service -> service.spec().loadBalancerHosts())
                .orElse(List.of());
    }
}
