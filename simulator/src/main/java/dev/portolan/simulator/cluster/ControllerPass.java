package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Comparators;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One pass of a simulated controller: its input, and the effects that it requests. {@link
 * ControllerLoop} executes them afterwards. Not thread-safe.
 */
final class ControllerPass {
    private final ControllerSnapshot snapshot;
    private final Instant now;
    private final List<ControllerEffect> effects = new ArrayList<>();
    private Instant requeueTime = Instant.MAX;

    ControllerPass(ControllerSnapshot snapshot, Instant now) {
        this.snapshot = snapshot;
        this.now = now;
    }

    ControllerSnapshot snapshot() {
        return snapshot;
    }

    Instant now() {
        return now;
    }

    /** Returns the objects of a type that are not being deleted. */
    List<StoredObject> live(ResourceType type) {
        return snapshot.list(type).stream()
                .filter(object -> !ControllerWrites.isTerminating(object))
                .toList();
    }

    void create(ResourceType type, ObjectNode draft) {
        write(ControllerWrites.create(type, draft));
    }

    /** Requests an update that keeps the generation, unless the edit changes nothing. */
    void update(StoredObject object, Consumer<ObjectNode> edit) {
        Document changed = object.content().edit(edit);
        if (!changed.equals(object.content())) {
            write(Write.replace(object, changed));
        }
    }

    void updateStatus(StoredObject object, Consumer<ObjectNode> edit) {
        update(object, root -> edit.accept(root.withObject("/status")));
    }

    /** Deletes an object. Pods and objects with finalizers only get a deletion timestamp. */
    void delete(StoredObject object) {
        boolean graceful =
                !object.content().items("metadata", "finalizers").isEmpty()
                        || object.key().type().equals(ResourceType.PODS);
        if (!graceful) {
            remove(object);
        } else if (!ControllerWrites.isTerminating(object)) {
            update(
                    object,
                    root ->
                            root.withObject("/metadata")
                                    .put("deletionTimestamp", ControllerWrites.timestamp(now))
                                    .put("deletionGracePeriodSeconds", 30));
        }
    }

    /** Removes an object from the store, without a grace period. */
    void remove(StoredObject object) {
        write(Write.delete(object.key(), object.revision()));
    }

    private void write(Write write) {
        effect(new ControllerEffect.StoreWrite(write));
    }

    void effect(ControllerEffect effect) {
        effects.add(effect);
    }

    /** Requests another pass no later than {@code time}. */
    void requeueAt(Instant time) {
        requeueTime = Comparators.min(requeueTime, time);
    }

    List<ControllerEffect> effects() {
        return effects;
    }

    /** Returns the time at which to run again even if nothing changes, or {@link Instant#MAX}. */
    Instant requeueTime() {
        return requeueTime;
    }
}
