package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.patch.FieldOwnership.VersionedSet;
import dev.portolan.api.patch.ManagerId.Operation;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The decoded {@code metadata.managedFields} of an object.
 *
 * @param times the time of each manager's last change, in RFC 3339
 */
record ManagedFields(FieldOwnership ownership, Map<ManagerId, String> times) {
    /** The limit on Update entries, as in Kubernetes. Apply entries do not count. */
    static final int MAX_UPDATE_MANAGERS = 10;

    static final ManagedFields NONE = new ManagedFields(FieldOwnership.NONE, Map.of());
    private static final String MERGED_MANAGER_NAME = "ancient-changes";

    ManagedFields {
        times = Map.copyOf(times);
    }

    /** Decodes the list, ignoring entries that are not of type FieldsV1. */
    static ManagedFields read(JsonNode list) {
        LinkedHashMap<ManagerId, VersionedSet> byManager = new LinkedHashMap<>();
        Map<ManagerId, String> times = new HashMap<>();
        for (JsonNode entry : list) {
            if (!entry.path("fieldsType").asText().equals("FieldsV1")) {
                continue;
            }
            boolean isApply = entry.path("operation").asText().equals("Apply");
            String version = entry.path("apiVersion").asText();
            ManagerId id =
                    new ManagerId(
                            entry.path("manager").asText(),
                            isApply ? Operation.Apply : Operation.Update,
                            entry.path("subresource").asText(),
                            isApply ? "" : version);
            byManager.put(id, new VersionedSet(FieldSet.fromJson(entry.path("fieldsV1")), version));
            times.put(id, entry.path("time").asText());
        }
        return new ManagedFields(new FieldOwnership(byManager), times);
    }

    boolean isEmpty() {
        return ownership.isEmpty();
    }

    /**
     * Returns a copy with new ownership. The manager's time is set if it is new or {@code touched}
     * is true.
     */
    ManagedFields withOwnership(
            FieldOwnership changed, ManagerId manager, boolean touched, Instant now) {
        Map<ManagerId, String> newTimes = new HashMap<>(times);
        if (touched || !times.containsKey(manager)) {
            newTimes.put(manager, now.truncatedTo(ChronoUnit.SECONDS).toString());
        }
        return new ManagedFields(changed, newTimes);
    }

    /**
     * Merges the oldest Update entries of each API version until at most {@link
     * #MAX_UPDATE_MANAGERS} remain, if possible.
     */
    ManagedFields capUpdateManagers() {
        List<ManagerId> updaters =
                new ArrayList<>(
                        ownership.byManager().keySet().stream()
                                .filter(id -> id.operation() == Operation.Update)
                                .sorted(Comparator.comparing(this::time))
                                .toList());
        int count = updaters.size();
        LinkedHashMap<ManagerId, VersionedSet> byManager =
                new LinkedHashMap<>(ownership.byManager());
        Map<ManagerId, String> newTimes = new HashMap<>(times);
        Map<String, ManagerId> firstOfVersion = new HashMap<>();
        for (ManagerId id : updaters) {
            if (count <= MAX_UPDATE_MANAGERS) {
                break;
            }
            VersionedSet managerFields =
                    ownership.byManager().getOrDefault(id, new VersionedSet(FieldSet.EMPTY, ""));
            ManagerId first = firstOfVersion.putIfAbsent(managerFields.apiVersion(), id);
            if (first != null) {
                ManagerId bucket =
                        new ManagerId(
                                MERGED_MANAGER_NAME,
                                Operation.Update,
                                "",
                                managerFields.apiVersion());
                FieldSet merged = FieldSet.EMPTY;
                for (ManagerId source : List.of(first, id, bucket)) {
                    VersionedSet moved = byManager.remove(source);
                    if (moved != null) {
                        merged = merged.union(moved.fields());
                        count--;
                    }
                }
                byManager.put(bucket, new VersionedSet(merged, managerFields.apiVersion()));
                newTimes.put(bucket, time(id));
                firstOfVersion.put(managerFields.apiVersion(), bucket);
                count++;
            }
        }
        return new ManagedFields(new FieldOwnership(byManager), newTimes);
    }

    private String time(ManagerId id) {
        return times.getOrDefault(id, "");
    }

    /** Encodes the entries as {@code metadata.managedFields}. */
    ArrayNode toJson() {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        ownership.byManager().entrySet().stream()
                .sorted(
                        Map.Entry.comparingByKey(
                                Comparator.comparing(ManagerId::operation)
                                        .thenComparing(this::time)
                                        .thenComparing(ManagerId::name)
                                        .thenComparing(ManagerId::subresource)
                                        .thenComparing(ManagerId::apiVersion)))
                .forEach(entry -> list.add(entry(entry.getKey(), entry.getValue())));
        return list;
    }

    private ObjectNode entry(ManagerId id, VersionedSet managerFields) {
        ObjectNode entry = JsonNodeFactory.instance.objectNode();
        entry.put("manager", id.name());
        entry.put("operation", id.operation().name());
        entry.put("apiVersion", managerFields.apiVersion());
        if (!time(id).isEmpty()) {
            entry.put("time", time(id));
        }
        entry.put("fieldsType", "FieldsV1");
        entry.set("fieldsV1", managerFields.fields().toJson());
        if (!id.subresource().isEmpty()) {
            entry.put("subresource", id.subresource());
        }
        return entry;
    }
}
