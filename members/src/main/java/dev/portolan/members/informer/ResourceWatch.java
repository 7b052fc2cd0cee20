package dev.portolan.members.informer;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.DocumentSerialization;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The informer cache of one resource type in one member. Safe for use by many threads. */
public final class ResourceWatch<V> {
    private static final Logger LOG = LoggerFactory.getLogger(ResourceWatch.class);

    /** Objects in a list page, as in client-go. */
    private static final long PAGE_SIZE = 500;

    /**
     * A first list that fails this often without an API error is logged, since no status shows it.
     */
    private static final int FAILURES_BEFORE_WARNING = 5;

    /**
     * The objects to watch.
     *
     * @param namespace {@link Namespace#NONE} for all namespaces
     * @param reducer returns the part of an object to keep, or empty to ignore the object
     */
    public record Scope(
            Namespace namespace,
            Map<String, String> labels,
            Map<String, String> fields,
            Function<Document, Optional<Document>> reducer) {
        public static final Scope NAMES_ONLY =
                labelled(Map.of()).withReducer(_ -> Optional.of(Document.empty()));

        public static Scope labelled(Map<String, String> labels) {
            return new Scope(Namespace.NONE, labels, Map.of(), Optional::of);
        }

        public static Scope withField(String field, String value) {
            return new Scope(Namespace.NONE, Map.of(), Map.of(field, value), Optional::of);
        }

        public static Scope only(ResourceKey key) {
            return new Scope(
                    key.namespace(), Map.of(), Map.of("metadata.name", key.name()), Optional::of);
        }

        public Scope withReducer(Function<Document, Optional<Document>> newReducer) {
            return new Scope(namespace, labels, fields, newReducer);
        }
    }

    private final MemberConnection connection;
    private final ResourceType type;
    private final Runnable onChange;
    private final SharedIndexInformer<GenericKubernetesResource> informer;
    private final InformerStore<V> store;
    private final AtomicBoolean stopping = new AtomicBoolean();

    private final AtomicLong failures = new AtomicLong();
    private volatile boolean denied;
    private volatile Optional<ProbeFailure> listFailure = Optional.empty();

    /**
     * @param onChange called after every change; must not block
     */
    static ResourceWatch<Document> of(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            Scope scope,
            InformerCacheBudget budget,
            Runnable onChange) {
        return new ResourceWatch<>(
                connection,
                resource,
                scope,
                (_, object) -> scope.reducer().apply(object),
                budget.maxBytes(),
                budget::tryReplace,
                onChange);
    }

    /** Returns a cache of all pods. */
    static ResourceWatch<PodRecord> ofPods(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            boolean keepsIdentities,
            InformerCacheBudget budget,
            Runnable onChange) {
        return new ResourceWatch<>(
                connection,
                resource,
                Scope.labelled(Map.of()),
                (key, pod) -> PodRecord.of(key, pod, keepsIdentities),
                budget.maxBytes(),
                budget::tryReplacePod,
                onChange);
    }

    private ResourceWatch(
            MemberConnection connection,
            ApiCatalog.Resource resource,
            Scope scope,
            BiFunction<ResourceKey, Document, Optional<V>> reducer,
            long maxBytes,
            InformerStore.Charge<V> budget,
            Runnable onChange) {

        this.connection = connection;
        this.type = resource.type();

        this.onChange = onChange;
        var context =
                new ResourceDefinitionContext.Builder()
                        .withGroup(type.group())
                        .withVersion(resource.version())
                        .withKind(resource.kind())
                        .withPlural(type.plural())
                        .withNamespaced(resource.namespaced())
                        .build();
        var all = connection.client().genericKubernetesResources(context);
        var scoped =
                scope.namespace().isNone()
                        ? all.inAnyNamespace()
                        : all.inNamespace(scope.namespace().name());
        informer =
                scoped.withLabels(scope.labels())
                        .withFields(scope.fields())
                        .withLimit(PAGE_SIZE)
                        .runnableInformer(0);
        store =
                new InformerStore<>(
                        type,
                        maxBytes,
                        budget,
                        (key, object) ->
                                reducer.apply(key, DocumentSerialization.documentOf(object)),
                        // Not isWatching(), which throws if the first event overtakes its request.
                        () -> Objects.requireNonNullElse(informer.lastSyncResourceVersion(), ""),
                        this::changed);
        informer.removeNamespaceIndex().itemStore(store);
    }

    /** Lists and watches in the background, and retries every failure until {@link #stop}. */
    void start() {

        informer.exceptionHandler((_, failure) -> {
            onFailure(failure);
            return true;
        });
        informer.start().whenComplete((_, _) -> onChange.run());
    }

    void stop() {
        informer.stop();
        store.close();
    }

    /** Returns true if the watch has ended because the member's caches exceeded their budget. */
    boolean hasOverflowed() {
        return store.hasOverflowed();
    }

    /** Returns the current version of the cache. */
    Map<ResourceKey, V> objects() {
        return store.objects();
    }

    /** Returns true once the first list is in the cache. */
    boolean isSynced() {
        return informer.hasSynced() && !hasOverflowed();
    }

    /**
     * Returns the API error of the initial list until a retry succeeds, or the failure for an
     * exceeded budget.
     */
    Optional<ProbeFailure> listFailure() {
        if (hasOverflowed()) {
            return Optional.of(
                    new ProbeFailure(
                            ProbeFailure.Reason.TooLarge,
                            "the member's "
                                    + type
                                    + " exceed its share of the control node's memory"));
        }
        return isSynced() ? Optional.empty() : listFailure;
    }

    /** Returns true if a list or watch has failed at any time. */
    boolean hasFailed() {
        return failures.get() > 0 || hasOverflowed();
    }

    /** Returns true if the last API error was HTTP 403 or 404. */
    boolean isDenied() {
        return denied;
    }

    private void onFailure(Throwable failure) {
        boolean keepsFailing =
                failures.incrementAndGet() == FAILURES_BEFORE_WARNING
                        && !informer.hasSynced()
                        && listFailure.isEmpty();
        LOG.atLevel(keepsFailing ? Level.WARN : Level.DEBUG)
                .log(
                        "event=watch-failed member={} type={} reason=\"{}\"",
                        connection.member(),
                        type,
                        failure.getMessage());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof KubernetesClientException apiError
                    && apiError.getStatus() != null) {
                String detail =
                        "list %s: %s (HTTP %d)"
                                .formatted(
                                        type,
                                        apiError.getStatus().getMessage(),
                                        apiError.getCode());
                denied = apiError.getCode() == 403 || apiError.getCode() == 404;
                listFailure = Optional.of(ProbeFailure.of(apiError.getCode(), true, detail));
            }
        }
    }

    private void changed() {
        if (hasOverflowed() && !stopping.getAndSet(true)) {
            LOG.warn(
                    "event=watch-overflowed member={} type={} objects={}",
                    connection.member(),
                    type,
                    store.size());
            // The caller holds the informer's cache lock.
            Thread.startVirtualThread(informer::stop);
        }
        onChange.run();
    }
}
