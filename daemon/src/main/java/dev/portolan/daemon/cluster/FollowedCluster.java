package dev.portolan.daemon.cluster;

import dev.portolan.dns.kubernetes.KubernetesSource.Kind;
import dev.portolan.dns.kubernetes.KubernetesSource.Limits;
import dev.portolan.dns.kubernetes.KubernetesSource.Listener;
import dev.portolan.dns.kubernetes.KubernetesSource.Wanted;
import dev.portolan.dns.kubernetes.ObjectReader;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.ReducedStateItemStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The informers that feed one cluster's objects to the {@code kubernetes} DNS plugin, one for each kind. Their caches hold only keys and resource versions, because the listener stores the fields that it needs.
 */
final class FollowedCluster implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(FollowedCluster.class);
    private static final int NOT_FOUND = 404;

    private final KubernetesClient client;
    private final Listener listener;
    private final List<SharedIndexInformer<GenericKubernetesResource>> informers =
            new CopyOnWriteArrayList<>();
    private final Set<Kind> read = ConcurrentHashMap.newKeySet();
    private final AtomicInteger unread;
    private final Thread starting;
    private volatile boolean closed;

    private FollowedCluster(KubernetesClient client, Wanted wanted, Listener listener) {
        this.client = client;
        this.listener = listener;
        this.unread = new AtomicInteger(wanted.kinds().size());
        this.starting =
                Thread.ofVirtual()
                        .name("dns-kubernetes-start")
                        .unstarted(() -> startAll(wanted.kinds(), wanted.limits()));
    }

    static FollowedCluster start(KubernetesClient client, Wanted wanted, Listener listener) {
        var cluster = new FollowedCluster(client, wanted, listener);
        cluster.starting.start();
        return cluster;
    }

    /**
 * Starts the informers within the rate and concurrency limits. Only the initial lists are throttled; an open watch sends no further requests.
 */
    private void startAll(List<Kind> kinds, Limits limits) {
        var free = new Semaphore(limits.inFlight() == 0 ? kinds.size() : limits.inFlight());
        try {
            for (int i = 0; i < kinds.size(); i++) {
                if (limits.perSecond() > 0 && i >= Math.max(1, limits.burst())) {
                    TimeUnit.NANOSECONDS.sleep((long) (1e9 / limits.perSecond()));
                }
                free.acquire();
                var informer = informer(kinds.get(i));
                informers.add(informer);
                informer.start().whenComplete((_, _) -> free.release());
            }
        } catch (InterruptedException e) {
            log.debug("event=dns.kubernetes.start-stopped");
        }
    }

    private SharedIndexInformer<GenericKubernetesResource> informer(Kind kind) {
        ResourceType type = kind.type();
        var context =
                new ResourceDefinitionContext.Builder()
                        .withGroup(type.group())
                        .withVersion(type.equals(ObjectReader.SERVICE_IMPORTS) ? "v1alpha1" : "v1")
                        .withPlural(type.plural())
                        .withNamespaced(!type.equals(ResourceType.NAMESPACES))
                        .build();
        var resources = client.genericKubernetesResources(context).inAnyNamespace();
        var informer =
                (kind.labels().isEmpty() ? resources : resources.withLabelSelector(kind.labels()))
                        .runnableInformer(0);
        informer.itemStore(
                new ReducedStateItemStore<>(
                        ReducedStateItemStore.NAME_KEY_STATE,
                        GenericKubernetesResource.class,
                        client.getKubernetesSerialization()));
        informer.addEventHandler(new Teller(kind));
        informer.exceptionHandler((_, failure) -> {
            if (!closed) {
                failed(kind, failure);
            }
            return !closed;
        });
        return informer;
    }

    /**
 * Logs a failed list or watch. An optional kind that the cluster does not serve counts as synced and empty.
 */
    private void failed(Kind kind, Throwable failure) {
        boolean isAbsent =
                failure instanceof KubernetesClientException e && e.getCode() == NOT_FOUND;
        if (isAbsent && !kind.required()) {
            read(kind);
            return;
        }
        log.warn(
                "event=dns.kubernetes.watch-failed type={} reason=\"{}\"",
                kind.type(),
                failure.getMessage());
    }

    private void read(Kind kind) {
        log.debug("event=dns.kubernetes.read type={}", kind.type());
        if (read.add(kind) && unread.decrementAndGet() == 0) {
            listener.synced();
        }
    }

    @Override
    public void close() {
        closed = true;
        starting.interrupt();
        informers.forEach(SharedIndexInformer::stop);
        client.close();
    }

    private final class Teller implements ResourceEventHandler<GenericKubernetesResource> {
        private final Kind kind;

        Teller(Kind kind) {
            this.kind = kind;
        }

        /**
 * Marks the kind as synced. The informer calls this after it has delivered every listed object.
 */
        @Override
        public void onList(String version, boolean remainedEmpty) {
            read(kind);
        }

        @Override
        public void onAdd(GenericKubernetesResource added) {
            tell(added);
        }

        @Override
        public void onUpdate(GenericKubernetesResource before, GenericKubernetesResource after) {
            tell(after);
        }

        @Override
        public void onDelete(GenericKubernetesResource last, boolean finalStateUnknown) {
            String namespace = last.getMetadata().getNamespace();
            listener.gone(
                    new ResourceKey(
                            kind.type(),
                            Namespace.of(namespace == null ? "" : namespace),
                            last.getMetadata().getName()));
        }

        private void tell(GenericKubernetesResource object) {
            object.getMetadata().setManagedFields(null); // large, and unused by DNS
            listener.present(
                    kind.type(),
                    Document.parse(client.getKubernetesSerialization().asJson(object)));
        }
    }
}
