package dev.portolan.telemetry;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.propagation.apply.MemberWriteObserver;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Counts and times the leader's writes to member clusters. Thread-safe. */
final class MemberWriteMetrics implements MemberWriteObserver {
    private final MeterRegistry registry;
    private final MemberWriteObserver next;
    private final Timer duration;
    private final Counter releases;
    private final Map<ClusterName, Counters> byMember = new ConcurrentHashMap<>();

    private record Counters(Counter writes, Counter errors) {}

    MemberWriteMetrics(MeterRegistry registry, MemberWriteObserver next) {
        this.registry = registry;
        this.next = next;
        Stream.of(RemovalCause.Reason.values()).forEach(reason -> removals(reason).increment(0));
        this.releases =
                Counter.builder("portolan.member.releases")
                        .description(
                                "Copies that were left to their members instead of being deleted.")
                        .register(registry);
        this.duration =
                LatencyTimers.builder(
                                "portolan.member.write",
                                "Duration of an apply or delete in a member.")
                        .register(registry);
    }

    @Override
    public <T> T observe(String verb, ClusterName member, ResourceKey key, Supplier<T> write) {
        Counters counters = byMember.computeIfAbsent(member, this::register);
        Timer.Sample sample = Timer.start(registry);
        try {
            T result = next.observe(verb, member, key, write);
            if (verb.equals("release")) {
                releases.increment();
            }
            return result;
        } catch (RuntimeException e) {
            counters.errors().increment();
            throw e;
        } finally {
            counters.writes().increment();
            sample.stop(duration);
        }
    }

    @Override
    public void onRemoved(RemovalCause cause) {
        removals(cause.reason()).increment();
    }

    private Counter removals(RemovalCause.Reason reason) {
        return Counter.builder("portolan.member.removals")
                .description("Deletions and scale-downs in members, by their recorded cause.")
                .tag("cause", reason.name())
                .register(registry);
    }

    /** Removes the counters of the members that have left the federation. */
    void retainMembers(FederationState state) {
        for (ClusterName member : byMember.keySet()) {
            if (state.get(MemberCluster.key(member)).isEmpty()) {
                byMember.computeIfPresent(
                        member,
                        (_, counters) -> {
                            registry.remove(counters.writes());
                            registry.remove(counters.errors());
                            return null;
                        });
            }
        }
    }

    private Counters register(ClusterName member) {
        return new Counters(
                Counter.builder("portolan.member.writes")
                        .description("Applies and deletes that were sent to the member.")
                        .tag("member", member.value())
                        .register(registry),
                Counter.builder("portolan.member.write.errors")
                        .description("Applies and deletes that failed.")
                        .tag("member", member.value())
                        .register(registry));
    }
}
