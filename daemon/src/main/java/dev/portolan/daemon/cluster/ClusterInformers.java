package dev.portolan.daemon.cluster;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.dns.kubernetes.IndexedObjectParser;
import dev.portolan.dns.kubernetes.KubernetesSource.Listener;
import dev.portolan.dns.kubernetes.KubernetesSource.RateLimits;
import dev.portolan.dns.kubernetes.KubernetesSource.WatchRequest;
import dev.portolan.dns.kubernetes.KubernetesSource.WatchedKind;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The informers that feed one cluster's objects to the {@code kubernetes} DNS plugin, one for each
 * kind. Their caches hold only keys and resource versions, because the listener stores the fields
 * that it needs.
 */
final class ClusterInformers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClusterInformers.class);
    private static final int NOT_FOUND = 404;

    /** Objects in a list page, as in client-go. A page is processed on an event loop. */
    private static final long PAGE_SIZE = 500;

    private final KubernetesClient client;
    private final Listener listener;
    private final List<SharedIndexInformer<GenericKubernetesResource>> informers =
            new CopyOnWriteArrayList<>();
    private final Set<WatchedKind> syncedKinds = ConcurrentHashMap.newKeySet();
    private final AtomicInteger unsyncedCount;
    private final Thread startupThread;
    private volatile boolean closed;

    /** The latest store of each type. Owned by the startup thread. */
    private final Map<ResourceType, ForwardingItemStore> stores = new HashMap<>();

    private ClusterInformers(KubernetesClient client, WatchRequest request, Listener listener) {
        this.client = client;
        this.listener = listener;
        this.unsyncedCount = new AtomicInteger(request.kinds().size());
        this.startupThread =
                Thread.ofVirtual()
                        .name("dns-kubernetes-start")
                        .unstarted(() -> startAll(request.kinds(), request.limits()));
    }

    static ClusterInformers start(
            KubernetesClient client, WatchRequest request, Listener listener) {
        var cluster = new ClusterInformers(client, request, listener);
        cluster.startupThread.start();
        return cluster;
    }

    /**
     * Starts the informers within the rate and concurrency limits. Only the initial lists are
     * throttled; an open watch sends no further requests.
     */
    private void startAll(List<WatchedKind> kinds, RateLimits limits) {
        var listPermits =
                new Semaphore(limits.maxInFlight() == 0 ? kinds.size() : limits.maxInFlight());
        try {
            for (int i = 0; i < kinds.size(); i++) {
                if (limits.qps() > 0 && i >= Math.max(1, limits.burst())) {
                    TimeUnit.NANOSECONDS.sleep((long) (1e9 / limits.qps()));
                }
                listPermits.acquire();
                WatchedKind kind = kinds.get(i);
                var informer = createInformer(kind);
                informers.add(informer);
                informer.start()
                        .whenComplete((_, _) -> listPermits.release())
                        .thenRun(() -> markSynced(kind));
            }
        } catch (InterruptedException e) {
            log.debug("event=dns-kubernetes-start-stopped");
        }
    }

    private SharedIndexInformer<GenericKubernetesResource> createInformer(WatchedKind kind) {
        ResourceType type = kind.type();
        var context =
                new ResourceDefinitionContext.Builder()
                        .withGroup(type.group())
                        .withVersion(
                                type.equals(IndexedObjectParser.SERVICE_IMPORTS)
                                        ? "v1alpha1"
                                        : "v1")
                        .withPlural(type.plural())
                        .withNamespaced(!type.equals(ResourceType.NAMESPACES))
                        .build();
        var resources = client.genericKubernetesResources(context).inAnyNamespace();
        var informer =
                (kind.labelSelector().isEmpty()
                                ? resources
                                : resources.withLabelSelector(kind.labelSelector()))
                        .withLimit(PAGE_SIZE)
                        .runnableInformer(0);
        informer.removeNamespaceIndex()
                .itemStore(
                        stores.compute(
                                type,
                                (_, other) ->
                                        other == null
                                                ? new ForwardingItemStore(
                                                        type,
                                                        listener,
                                                        client.getKubernetesSerialization())
                                                : other.sibling()));
        informer.exceptionHandler((_, failure) -> {
            if (!closed) {
                onWatchFailure(kind, failure);
            }
            return !closed;
        });
        return informer;
    }

    /**
     * Logs a failed list or watch. An optional kind that the cluster does not serve counts as
     * synced and empty.
     */
    private void onWatchFailure(WatchedKind kind, Throwable failure) {
        boolean isAbsent =
                failure instanceof KubernetesClientException e && e.getCode() == NOT_FOUND;
        if (isAbsent && !kind.required()) {
            markSynced(kind);
            return;
        }
        log.warn(
                "event=dns-kubernetes-watch-failed type={} reason=\"{}\"",
                kind.type(),
                failure.getMessage());
    }

    private void markSynced(WatchedKind kind) {
        log.debug("event=dns-kubernetes-read type={}", kind.type());
        if (syncedKinds.add(kind) && unsyncedCount.decrementAndGet() == 0) {
            listener.onSynced();
        }
    }

    @Override
    public void close() {
        closed = true;
        startupThread.interrupt();
        Uninterruptibles.joinUninterruptibly(startupThread); // it may still add an informer
        informers.forEach(SharedIndexInformer::stop);
        client.close();
    }
}
