package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.resource.ResourceKey;

import java.util.function.Supplier;

/** A hook around each write to a member cluster, for metrics and traces. Thread-safe. */
public interface MemberWriteObserver {
    /** The observer that records nothing. */
    MemberWriteObserver NONE =
            new MemberWriteObserver() {
                @Override
                public <T> T observe(
                        String verb, ClusterName member, ResourceKey key, Supplier<T> write) {
                    return write.get();
                }
            };

    /**
     * Runs a write once, on the calling thread, and passes on its result or exception.
     *
     * @param verb {@code apply}, {@code delete}, {@code mark} or {@code release}
     */
    <T> T observe(String verb, ClusterName member, ResourceKey key, Supplier<T> write);

    /** Receives the cause of each deletion and scale-down that a member has accepted. */
    default void onRemoved(RemovalCause cause) {}
}
