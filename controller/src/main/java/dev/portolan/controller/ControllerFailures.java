package dev.portolan.controller;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The keys of a node's controllers that throw or hang. Its {@link #controller} shows them in the
 * condition {@value #CONDITION} of their Namespace, or of {@code portolan-system} if they have
 * none. Most kinds have no condition of their own that Portolan may write. Thread-safe.
 */
public final class ControllerFailures {
    public static final String CONDITION = "ReconcileFailure";

    /** The time in which further failures and recoveries join one write. */
    private static final Duration BATCH_DELAY = Duration.ofSeconds(2);

    private record Source(String controller, Object key) {}

    private final Listeners<Namespace> changes = new Listeners<>();

    /** The message of each failure, oldest first. No inner map is empty. Guarded by this. */
    private final Map<Namespace, SequencedMap<Source, String>> messages = new HashMap<>();

    /** Returns the controller that writes the conditions. */
    public Controller<ResourceKey> controller(ResourceStore store, InstantSource clock) {
        return Controller.of(
                        "failure-conditions",
                        Controller.Concurrency.PER_NAMESPACE,
                        _ -> new ConditionWriter(store, clock))
                .withBatchDelay(BATCH_DELAY);
    }

    void add(String controller, Object key, ResourceKey subject, String problem) {
        String message =
                MessageText.abbreviate(
                        "the controller " + controller + " fails on " + subject + ": " + problem);
        Namespace namespace = namespaceOf(subject);
        synchronized (this) {
            messages.computeIfAbsent(namespace, _ -> new LinkedHashMap<>())
                    .putIfAbsent(new Source(controller, key), message);
        }
        changes.publish(namespace);
    }

    void remove(String controller, Object key, ResourceKey subject) {
        Namespace namespace = namespaceOf(subject);
        synchronized (this) {
            messages.computeIfPresent(
                    namespace,
                    (_, failures) -> {
                        failures.remove(new Source(controller, key));
                        return failures.isEmpty() ? null : failures;
                    });
        }
        changes.publish(namespace);
    }

    private static Namespace namespaceOf(ResourceKey subject) {
        return subject.namespace().isNone() ? Namespace.SYSTEM : subject.namespace();
    }

    private synchronized Optional<String> summary(Namespace namespace) {
        return Optional.ofNullable(messages.get(namespace))
                .map(failures ->
                        (failures.size() > 1
                                        ? failures.size() + " reconciliations fail. The oldest: "
                                        : "")
                                + failures.firstEntry().getValue());
    }

    private final class ConditionWriter implements Reconciler<ResourceKey> {
        private final ResourceStore store;
        private final InstantSource clock;

        ConditionWriter(ResourceStore store, InstantSource clock) {
            this.store = store;
            this.clock = clock;
        }

        @Override
        public List<ResourceType> types() {
            return List.of(ResourceType.NAMESPACES);
        }

        @Override
        public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
            enqueue.accept(event.object().key());
        }

        @Override
        public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
            return List.of(
                    changes.add(namespace ->
                            enqueue.accept(
                                    ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))));
        }

        @Override
        public ReconcileResult reconcile(ResourceKey key) {
            return ReconcileResult.write(
                    store.getLocal(key).flatMap(this::update).stream().toList());
        }

        /** Leaves the other conditions as they are, whatever their shape. */
        private Optional<Write> update(StoredObject namespace) {
            Optional<Condition> wanted =
                    summary(Namespace.of(namespace.key().name()))
                            .map(message ->
                                    Condition.of(
                                            CONDITION,
                                            true,
                                            SkippedObjectReporter.REASON,
                                            message,
                                            clock.instant().truncatedTo(ChronoUnit.SECONDS)));
            Map<Boolean, List<JsonNode>> byIsOurs =
                    namespace
                            .content()
                            .at("status", "conditions")
                            .valueStream()
                            .collect(
                                    Collectors.partitioningBy(condition ->
                                            condition.path("type").asText().equals(CONDITION)));
            Optional<JsonNode> shown = byIsOurs.getOrDefault(true, List.of()).stream().findFirst();
            if (wanted.map(Condition::message)
                    .equals(shown.map(condition -> condition.path("message").asText()))) {
                return Optional.empty();
            }
            Document updated =
                    namespace
                            .content()
                            .edit(root -> {
                                ObjectNode status = root.withObjectProperty("status");
                                ArrayNode conditions =
                                        status.putArray("conditions")
                                                .addAll(byIsOurs.getOrDefault(false, List.of()));
                                wanted.map(Json::tree)
                                        .ifPresent(condition -> {
                                            shown.map(old -> old.get("lastTransitionTime"))
                                                    .ifPresent(since ->
                                                            condition.set(
                                                                    "lastTransitionTime", since));
                                            conditions.add(condition);
                                        });
                                if (conditions.isEmpty()) {
                                    status.remove("conditions");
                                }
                            });
            return Optional.of(Write.replace(namespace, updated));
        }
    }
}
