package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * The outcome of a dry run. The response alone does not say what would be stored, because it
 * includes defaults and generated values, or is a Table.
 *
 * @param object the object as it would be stored; empty if nothing would be written
 */
public record DryRunResult(ApiResponse response, Optional<StoredObject> object) {
    private static final ScopedValue<AtomicReference<StoredObject>> CAPTURED =
            ScopedValue.newInstance();

    /** Runs the handler of a dry run on this thread. */
    public static DryRunResult of(Supplier<ApiResponse> handler) {
        var captured = new AtomicReference<StoredObject>();
        ApiResponse response = ScopedValue.where(CAPTURED, captured).call(handler::get);
        return new DryRunResult(response, Optional.ofNullable(captured.get()));
    }

    /** Records the object that the current dry run would store, and returns it. */
    static StoredObject record(StoredObject object) {
        if (CAPTURED.isBound()) {
            CAPTURED.get().set(object);
        }
        return object;
    }
}
