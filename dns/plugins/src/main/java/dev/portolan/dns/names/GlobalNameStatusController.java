package dev.portolan.dns.names;

import static dev.portolan.controller.Controller.Concurrency.PER_NAMESPACE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.discovery.names.GlobalNamesBuilder;
import dev.portolan.discovery.names.NameRefusal;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes the condition {@code Accepted} of GlobalNames and DNSEndpoints while this node leads.
 * Tenants claim DNS names with both kinds: a GlobalName for an exported service, a DNSEndpoint for
 * static records. The condition is false if an entry is refused, for example because it is
 * malformed or another namespace owns the name.
 *
 * <p>Name servers never read the condition, so a late or forged status changes no answer.
 */
public final class GlobalNameStatusController implements Reconciler<ResourceKey> {
    /** The key that stands for all names, since a change of one can free or take any other. */
    private static final ResourceKey ALL_NAMES = ResourceKey.of(ResourceType.GLOBAL_NAMES, "*");

    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

    /** The write limit per namespace and pass, so that one namespace cannot starve the others. */
    private static final int MAX_WRITES_PER_NAMESPACE = 100;

    private record Status(long observedGeneration, List<Condition> conditions) {}

    /** The inputs that determine an object's status. */
    private record StatusInputs(Revision revision, List<NameRefusal> refusals) {}

    private final GlobalNameValidator validator;
    private final InstantSource clock;

    /** The inputs for which each object's status is known to be correct. */
    private Map<ResourceKey, StatusInputs> upToDate = Map.of();

    private GlobalNameStatusController(ResourceStore store, InstantSource clock) {
        this.validator = new GlobalNameValidator(store);
        this.clock = clock;
    }

    public static Controller<ResourceKey> of(ResourceStore store, InstantSource clock) {
        return Controller.of(
                        "dns-names",
                        PER_NAMESPACE,
                        _ -> new GlobalNameStatusController(store, clock))
                .withBatchDelay(BATCH_DELAY);
    }

    @Override
    public List<ResourceType> types() {
        return GlobalNamesBuilder.TYPES;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(ALL_NAMES);
    }

    /** The writes of a pass start the next one, which takes those beyond the limit. */
    @Override
    public ReconcileResult reconcile(ResourceKey allNames) {
        GlobalNameValidator.Snapshot snapshot = validator.snapshot();
        Map<ResourceKey, StatusInputs> next = new HashMap<>();
        Map<Namespace, Integer> counts = new HashMap<>();
        List<Write> writes = new ArrayList<>();
        for (StoredObject object : snapshot.objects()) {
            ResourceKey key = object.key();
            var inputs = new StatusInputs(object.revision(), snapshot.names().refusals(key));
            if (inputs.equals(upToDate.get(key))
                    || !GlobalNamesBuilder.CLAIM_TYPES.contains(key.type())) {
                next.put(key, inputs);
            } else if (counts.getOrDefault(key.namespace(), 0) < MAX_WRITES_PER_NAMESPACE) {
                Document desired = withStatus(object, inputs.refusals(), clock.instant());
                if (desired.isSameJson(object.content())) {
                    next.put(key, inputs);
                } else {
                    counts.merge(key.namespace(), 1, Integer::sum);
                    writes.add(Write.update(key, desired, object.revision()));
                }
            }
        }
        upToDate = next;
        return ReconcileResult.write(writes);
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
