package dev.portolan.replication.agent;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The pods of a simulated member. They pass every write through the {@link MemberWriteGate}, which
 * denies and freezes writes by itself, so nothing has to be done to them.
 */
final class CooperativePods implements PodFence {
    @Override
    public Pods inspect(GroupClaims group) {
        return new Pods(
                /* present= */ true,
                /* idle= */ true,
                /* waiting= */ false,
                /* running= */ false,
                "");
    }

    @Override
    public Optional<String> deviceFailure() {
        return Optional.empty();
    }

    @Override
    public void extend(GroupClaims group, Supplier<Allowance> remaining) {}

    @Override
    public void admit(GroupClaims group, Supplier<Allowance> remaining) {}

    @Override
    public void expire(GroupClaims group) {}

    @Override
    public boolean drain(GroupClaims group) {
        return true;
    }

    @Override
    public void stop(GroupClaims group) {}

    @Override
    public Optional<String> exec(GroupClaims group, PodCommand command) {
        return Optional.of("simulated pods run no commands");
    }

    @Override
    public Frozen freeze(GroupClaims group) {
        return new Frozen() {
            @Override
            public List<Long> processes() {
                return List.of();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void keepMounted(GroupClaims group, boolean needed) {}

    @Override
    public void release(GroupClaims group) {}
}
