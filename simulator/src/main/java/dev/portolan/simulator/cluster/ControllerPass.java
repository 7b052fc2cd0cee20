package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Comparators;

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

    void update(StoredObject object, Consumer<ObjectNode> edit) {
        ControllerWrites.update(object, edit).ifPresent(this::write);
    }

    void updateStatus(StoredObject object, Consumer<ObjectNode> edit) {
        update(object, root -> edit.accept(root.withObject("/status")));
    }

    void delete(StoredObject object) {
        ControllerWrites.delete(object, now).ifPresent(this::write);
    }

    void write(Write write) {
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
