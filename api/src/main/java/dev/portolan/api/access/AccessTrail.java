package dev.portolan.api.access;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.access.AccessRequest;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The RBAC decisions behind one request. A stream repeats them to notice a revocation, and the
 * audit log names them. Not thread-safe: read it after {@link #record} has returned.
 */
public final class AccessTrail {
    private static final ScopedValue<AccessTrail> CURRENT = ScopedValue.newInstance();

    private final Set<AccessRequest> required = new LinkedHashSet<>();
    private final List<BooleanSupplier> grants = new ArrayList<>();

    /**
     * Runs a handler, and records the decisions that {@link RbacAuthorizer} makes on this thread.
     */
    public <T> T record(Supplier<T> handler) {
        return ScopedValue.where(CURRENT, this).call(handler::get);
    }

    /** Returns the permissions that the request needed for its own verbs, granted or not. */
    public List<AccessRequest> required() {
        return List.copyOf(required);
    }

    /**
     * Repeats the decisions that have granted something.
     *
     * @throws ApiException 403 if one of them now grants less
     */
    public void requireStillGranted() {
        if (!grants.stream().allMatch(BooleanSupplier::getAsBoolean)) {
            throw new ApiException(403, "Forbidden", "a permission of this request was revoked");
        }
    }

    static void addRequired(AccessRequest request) {
        if (CURRENT.isBound()) {
            CURRENT.get().required.add(request);
        }
    }

    static void addGrant(BooleanSupplier stillHolds) {
        if (CURRENT.isBound()) {
            CURRENT.get().grants.add(stillHolds);
        }
    }
}
