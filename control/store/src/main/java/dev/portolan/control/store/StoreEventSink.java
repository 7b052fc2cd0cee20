package dev.portolan.control.store;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * An event sink that writes core/v1 Events to the store. Events wait in a bounded queue, and one
 * thread writes them in batches. A repeated event increments the count of the existing object.
 *
 * <p>At most {@value #MAX_EVENTS} events are kept; the oldest events of the namespace with the most
 * are evicted first.
 */
public final class StoreEventSink implements EventSink, AutoCloseable {
    static final int MAX_EVENTS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(StoreEventSink.class);
    private static final int QUEUE_CAPACITY = 8_192;
    private static final int BATCH_SIZE = 128;

    /**
     * The time in which the next batch fills. Each batch costs an fsync and a scan of all events.
     */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(250);

    /** Clients create events too, and deleting all of them at once could exceed a log entry. */
    private static final int MAX_DELETES = 4 * BATCH_SIZE;

    private static final String COMPONENT = "portolan";

    /**
     * The identity under which repeated events are aggregated; {@code about} is the involved
     * object. The Event's name contains a hash of {@code toString()}, so renaming this record or
     * its components changes stored names.
     */
    private record Subject(
            ResourceKey about, String uid, Severity severity, String reason, String message) {
        ResourceKey key() {
            Namespace namespace =
                    about.namespace().isNone() ? Namespace.of("default") : about.namespace();
            UUID hash = UUID.nameUUIDFromBytes(toString().getBytes(StandardCharsets.UTF_8));
            String name = about.name() + "." + hash.toString().replace("-", "").substring(0, 16);
            return new ResourceKey(ResourceType.EVENTS, namespace, name);
        }
    }

    private record Occurrence(Subject subject, StoredObject involvedObject, Instant time) {}

    private final ResourceStore store;
    private final InstantSource clock;
    private final BlockingQueue<Occurrence> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final Thread writer;

    public StoreEventSink(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        this.writer = Thread.ofVirtual().name("events").start(this::run);
    }

    @Override
    public void record(StoredObject about, Severity severity, String reason, String message) {
        Subject subject =
                new Subject(
                        about.key(),
                        about.content().uid(),
                        severity,
                        reason,
                        MessageText.abbreviate(message));
        if (!queue.offer(new Occurrence(subject, about, clock.instant()))) {
            LOG.warn(
                    "event=dropped about=\"{}\" reason={} message=\"{}\"",
                    about.key(),
                    reason,
                    message);
        }
    }

    @Override
    public void close() {
        writer.interrupt();
    }

    private void run() {
        List<Occurrence> batch = new ArrayList<>();
        try {
            while (true) {
                batch.add(queue.take());
                queue.drainTo(batch, BATCH_SIZE - 1);
                write(batch);
                batch.clear();
                if (queue.size() < BATCH_SIZE) {
                    Thread.sleep(BATCH_INTERVAL);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write(List<Occurrence> batch) {
        Map<Subject, List<Occurrence>> bySubject = new LinkedHashMap<>();
        batch.forEach(occurrence ->
                bySubject
                        .computeIfAbsent(occurrence.subject(), newSubject -> new ArrayList<>())
                        .add(occurrence));
        try {
            if (!tryWrite(bySubject)) {
                bySubject.forEach(this::writeSeparately);
            }
        } catch (StoreException e) {
            if (Thread.currentThread().isInterrupted()) {
                LOG.info("event=closed unwritten={}", batch.size() + queue.size());
                return;
            }
            bySubject
                    .keySet()
                    .forEach(subject -> logLostEvent(subject, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            LOG.error("event=batch-failed size={}", batch.size(), e);
            bySubject.forEach(this::writeSeparately);
        }
    }

    /**
     * Writes one event after its batch had a conflict, so that a contended event does not block the
     * others.
     */
    private void writeSeparately(Subject subject, List<Occurrence> occurrences) {
        try {
            if (!tryWrite(Map.of(subject, occurrences))) {
                logLostEvent(subject, "conflict with a concurrent write");
            }
        } catch (RuntimeException e) {
            logLostEvent(subject, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Writes the events in one transaction. Returns false on a conflict with a concurrent write.
     */
    private boolean tryWrite(Map<Subject, List<Occurrence>> bySubject) {
        Map<ResourceKey, Write> writes = new LinkedHashMap<>();
        bySubject.forEach((subject, occurrences) -> {
            ResourceKey key = subject.key();
            writes.put(key, writeOf(key, occurrences));
        });
        List<Write> transaction = new ArrayList<>(evictions(writes));
        transaction.addAll(writes.values());
        return store.write(transaction) instanceof WriteOutcome.Written;
    }

    private Write writeOf(ResourceKey key, List<Occurrence> occurrences) {
        Optional<StoredObject> existing = store.getLocal(key);
        if (existing.isEmpty()) {
            return Write.create(key, newEvent(key, occurrences));
        }
        Document counted = existing.get().content().edit(root -> incrementCount(root, occurrences));
        return Write.update(key, counted, existing.get().revision());
    }

    private static void logLostEvent(Subject subject, String cause) {
        LOG.warn(
                "event=lost about=\"{}\" reason={} message=\"{}\" cause=\"{}\"",
                subject.about(),
                subject.reason(),
                subject.message(),
                cause);
    }

    /**
     * Returns the deletes that keep the number of events within the limit, oldest first from the
     * namespaces that have the most.
     */
    private List<Write> evictions(Map<ResourceKey, Write> writes) {
        List<StoredObject> storedEvents = store.listLocal(ResourceType.EVENTS, Namespace.NONE);
        long added = writes.values().stream().filter(Write.Create.class::isInstance).count();
        int excess = Math.clamp(storedEvents.size() + added - MAX_EVENTS, 0, MAX_DELETES);
        if (excess == 0) {
            return List.of();
        }
        Map<Namespace, Deque<StoredObject>> byNamespace = new TreeMap<>();
        storedEvents.stream()
                .filter(event -> !writes.containsKey(event.key()))
                .sorted(Comparator.comparing(StoredObject::revision))
                .forEach(event ->
                        byNamespace
                                .computeIfAbsent(event.key().namespace(), _ -> new ArrayDeque<>())
                                .add(event));
        List<Write> deletes = new ArrayList<>();
        while (deletes.size() < excess) {
            StoredObject oldest =
                    Collections.max(byNamespace.values(), Comparator.comparingInt(Deque::size))
                            .remove();
            deletes.add(Write.delete(oldest.key(), oldest.revision()));
        }
        return List.copyOf(deletes);
    }

    private static void incrementCount(ObjectNode root, List<Occurrence> occurrences) {
        root.put("count", root.path("count").asInt(1) + occurrences.size());
        root.put("lastTimestamp", timestamp(occurrences.getLast().time()));
    }

    private static Document newEvent(ResourceKey key, List<Occurrence> occurrences) {
        Occurrence first = occurrences.getFirst();
        Document content = first.involvedObject().content();
        ObjectNode root = ObjectSkeleton.of("v1", "Event", key);
        byte[] identity = (key + "@" + first.time()).getBytes(StandardCharsets.UTF_8);
        root.withObjectProperty("metadata")
                .put("uid", UUID.nameUUIDFromBytes(identity).toString())
                .put("creationTimestamp", timestamp(first.time()));
        ObjectNode about =
                root.putObject("involvedObject")
                        .put("apiVersion", content.apiVersion())
                        .put("kind", content.kind())
                        .put("name", first.involvedObject().key().name())
                        .put("uid", content.uid())
                        .put("resourceVersion", first.involvedObject().revision().toString());
        if (!first.involvedObject().key().namespace().isNone()) {
            about.put("namespace", first.involvedObject().key().namespace().name());
        }
        root.put("type", first.subject().severity().name())
                .put("reason", first.subject().reason())
                .put("message", first.subject().message())
                .put("count", occurrences.size())
                .put("firstTimestamp", timestamp(first.time()))
                .put("lastTimestamp", timestamp(occurrences.getLast().time()))
                .put("reportingComponent", COMPONENT)
                .put("reportingInstance", COMPONENT);
        root.putObject("source").put("component", COMPONENT);
        return Document.wrap(root);
    }

    private static String timestamp(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
