package dev.portolan.dns.names;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Writes the condition {@code Accepted} of GlobalNames and DNSEndpoints while this node leads.
 * Tenants claim DNS names with both kinds: a GlobalName for an exported service, a DNSEndpoint for
 * static records. The condition is false if an entry is refused, for example because it is
 * malformed or another namespace owns the name.
 *
 * <p>Name servers never read the condition, so a late or forged status changes no answer.
 */
public final class GlobalNameStatusController implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GlobalNameStatusController.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** The write limit per namespace and pass, so that one namespace cannot starve the others. */
    private static final int MAX_WRITES_PER_NAMESPACE = 100;

    private record Status(long observedGeneration, List<Condition> conditions) {}

    /** The inputs that determine an object's status. */
    private record StatusInputs(Revision revision, List<NameRefusal> refusals) {}

    private final ResourceStore store;
    private final GlobalNameValidator validator;
    private final Leadership leadership;
    private final InstantSource clock;
    private final Thread thread = Thread.ofVirtual().name("dns-name-status").unstarted(this::run);
    private volatile boolean closed;

    /**
     * The inputs for which each object's status is known to be correct. Confined to the
     * controller's thread.
     */
    private Map<ResourceKey, StatusInputs> upToDate = Map.of();

    private GlobalNameStatusController(
            ResourceStore store, Leadership leadership, InstantSource clock) {
        this.store = store;
        this.validator = new GlobalNameValidator(store);
        this.leadership = leadership;
        this.clock = clock;
    }

    /** Starts the controller on its own thread. */
    public static GlobalNameStatusController start(
            ResourceStore store, Leadership leadership, InstantSource clock) {
        var controller = new GlobalNameStatusController(store, leadership, clock);
        controller.thread.start();
        return controller;
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
    }

    private void run() {
        while (!closed) {
            try {
                if (leadership.leaderTerm().isPresent()) {
                    reconcile();
                }
            } catch (RuntimeException e) {
                LOG.warn("event=dns-name-status-failed", e);
            }
            try {
                Thread.sleep(INTERVAL);
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void reconcile() {
        GlobalNameValidator.Snapshot snapshot = validator.snapshot();
        Map<ResourceKey, StatusInputs> next = new HashMap<>();
        Map<Namespace, Integer> writes = new HashMap<>();
        for (StoredObject object : snapshot.objects()) {
            ResourceKey key = object.key();
            if (closed || leadership.leaderTerm().isEmpty()) {
                return;
            }
            var inputs = new StatusInputs(object.revision(), snapshot.names().refusals(key));
            if (inputs.equals(upToDate.get(key))
                    || !GlobalNamesBuilder.CLAIM_TYPES.contains(key.type())) {
                next.put(key, inputs);
            } else if (writes.getOrDefault(key.namespace(), 0) < MAX_WRITES_PER_NAMESPACE) {
                Document desired = withStatus(object, inputs.refusals(), clock.instant());
                if (desired.isSameJson(object.content())) {
                    next.put(key, inputs);
                } else {
                    writes.merge(key.namespace(), 1, Integer::sum);
                    write(object, desired);
                }
            }
        }
        upToDate = next;
    }

    /** The next pass repeats a write that conflicts or fails. */
    private void write(StoredObject object, Document desired) {
        try {
            store.write(Write.update(object.key(), desired, object.revision()));
        } catch (StoreException e) {
            LOG.warn(
                    "event=dns-name-status-unwritten object={} reason={}",
                    object.key(),
                    e.reason());
        }
    }

    private static Document withStatus(
            StoredObject object, List<NameRefusal> refusals, Instant now) {
        Document content = object.content();
        List<NameRefusal> problems =
                refusals.isEmpty()
                        ? GlobalNameValidator.syntaxErrors(object.key(), content)
                        : refusals;
        Condition accepted =
                Condition.of(
                        "Accepted",
                        problems.isEmpty(),
                        problems.isEmpty() ? "Accepted" : problems.getFirst().reason().name(),
                        problems.isEmpty()
                                ? "all names belong to this namespace"
                                : problems.stream()
                                        .map(problem -> problem.field() + ": " + problem.message())
                                        .collect(Collectors.joining("\n")),
                        now.truncatedTo(ChronoUnit.SECONDS));
        ObjectNode status =
                Json.tree(
                        new Status(
                                content.at("metadata", "generation").asLong(), List.of(accepted)));
        JsonNode previous = content.at("status", "conditions").path(0);
        if (previous.path("status").asText().equals(accepted.status())
                && previous.has("lastTransitionTime")) {
            status.withObject("/conditions/0")
                    .set("lastTransitionTime", previous.get("lastTransitionTime"));
        }
        return content.edit(root -> root.set("status", status));
    }
}
