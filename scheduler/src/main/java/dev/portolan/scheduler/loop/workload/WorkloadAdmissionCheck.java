package dev.portolan.scheduler.loop.workload;

import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.template.PlaceableObjects;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadGang;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Optional;

/**
 * Rejects oversized workloads before they are stored, and growth that the scheduler would not
 * account for.
 *
 * <p>The scheduling loop skips a workload that is invalid or exceeds a limit, and leaves its
 * Placement and reserved capacity unchanged. If such a workload could gain replicas or larger
 * requests, a tenant could escape a quota. Reads this node's state. Thread-safe.
 */
public final class WorkloadAdmissionCheck {

    private final ResourceStore store;

    public WorkloadAdmissionCheck(ResourceStore store) {
        this.store = store;
    }

    /**
     * Checks a new or changed object. Objects without pods pass, except for a policy whose
     * overrides would take running pods beyond a quota.
     *
     * @throws DocumentException if the manifest exceeds a limit, or grows while the loop skips it
     *     or would skip it
     */
    public void check(ResourceType type, Document object, Optional<Document> old) {
        if (old.isEmpty()) {
            checkNameIsFree(
                    new ResourceKey(type, object.namespace(), object.name()), object.kind());
        }
        if (type.equals(ResourceType.OVERRIDE_POLICIES)) {
            if (old.filter(before -> before.at("spec").equals(object.at("spec"))).isEmpty()) {
                checkOverrides(type, object);
            }
            return;
        }
        Optional<CustomKind> interpreted = interpretedKind(type);
        if ((!PodTemplate.existsIn(object) && interpreted.isEmpty())
                || old.filter(before -> Workload.hasSameInputs(before, object)).isPresent()) {
            return;
        }
        var reader =
                new WorkloadReader(
                        namespace -> store.localContents(ResourceType.SERVICES, namespace),
                        store::localContent,
                        List::of,
                        _ -> interpreted);
        Workload workload = read(reader.manifestOnly(), object);
        if (old.isPresent()) {
            checkOverrides(type, object);
        }
        Optional<Placement> outgrown =
                store.localContent(Placement.key(workload.ref()))
                        .map(Placement::read)
                        .filter(placement -> exceeds(workload, placement.spec()));
        if (outgrown.isEmpty()) {
            return;
        }
        for (Condition condition : outgrown.get().status().conditions()) {
            if (SkippedObjectReporter.REASON.equals(condition.reason())) {
                throw new DocumentException(
                        "spec",
                        "cannot have more replicas or larger requests than its Placement while the"
                                + " scheduler skips it: "
                                + condition.message());
            }
        }
        // Other objects in the namespace can push the workload over the limits on dependencies and
        // gang size. Listing them is expensive, so it happens only for workloads that grow.
        read(reader, object).gang().ifPresent(gang -> checkGangSize(gang, workload.ref()));
    }

    private void checkOverrides(ResourceType type, Document object) {
        try {
            OverrideQuotaCheck.check(store, type, object);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new DocumentException(
                    "spec", "cannot be counted against the namespace's quotas: " + e.getMessage());
        }
    }

    /** A Placement is named after an object's name and kind, whatever its API group. */
    private void checkNameIsFree(ResourceKey key, String kind) {
        if (!PlaceableObjects.canBePlaced(key)) {
            return;
        }
        for (ResourceType type : store.types()) {
            if (type.plural().equals(key.type().plural()) && !type.equals(key.type())) {
                var other = new ResourceKey(type, key.namespace(), key.name());
                if (PlaceableObjects.canBePlaced(other)
                        && store.localContent(other)
                                .filter(found -> found.kind().equalsIgnoreCase(kind))
                                .isPresent()) {
                    throw new DocumentException(
                            "metadata.name",
                            other
                                    + " has the same kind and name, and the two cannot share a"
                                    + " Placement; choose another name");
                }
            }
        }
    }

    private Optional<CustomKind> interpretedKind(ResourceType type) {
        return type.group().contains(".")
                        && store.localContent(ResourceInterpreter.key(type)).isPresent()
                ? store.localContent(CustomKind.definitionKey(type))
                        .map(definition -> CustomKind.of(definition, store::localContent))
                : Optional.empty();
    }

    private static Workload read(WorkloadReader reader, Document object) {
        try {
            return reader.read(object);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new DocumentException("", String.valueOf(e.getMessage()));
        }
    }

    private static boolean exceeds(Workload workload, Placement.Spec reserved) {
        return workload.replicas() > reserved.replicas()
                || !reserved.request().max(workload.request()).equals(reserved.request());
    }

    private void checkGangSize(WorkloadGang gang, WorkloadRef workload) {
        long others =
                store.types().stream()
                        .filter(type ->
                                type.group().equals("apps")
                                        || type.group().equals("batch")
                                        || type.equals(ResourceType.PODS))
                        .flatMap(type -> store.localContents(type, workload.namespace()).stream())
                        .filter(other ->
                                other.text("metadata", "annotations", WorkloadGang.NAME_ANNOTATION)
                                        .equals(gang.name()))
                        .filter(other -> !WorkloadRef.of(other).equals(workload))
                        .count();
        SizeLimit.require(
                WorkloadGang.NAME_ANNOTATION,
                others + 1,
                WorkloadLimits.MAX_GANG_SIZE,
                "workloads");
    }
}
