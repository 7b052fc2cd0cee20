package dev.portolan.members.apply;

import dev.portolan.members.Marks;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The state machine of a {@link ManifestApplier}. It adds per-object backoff to the plan, and remembers recent writes so that a lagging informer cache does not cause them to be repeated. No I/O.
 */
final class ApplyStep {
    /** Bounds the time for which one namespace's backlog delays the next pass. */
    static final int MAX_WRITES_PER_NAMESPACE = 128;

    private static final Duration WATCH_BEHIND = Duration.ofSeconds(5);

    private final ApplyPlanner planner;
    private final Duration floor;
    private final Duration ceiling;

    ApplyStep(ApplyPlanner planner, MembersOptions options) {
        this.planner = planner;
        this.floor = options.retryFloor();
        this.ceiling = options.retryCeiling();
    }

    /**
 * The applier's state between steps.
 * @param failures the last failure of each object that has not been written since
 * @param waiting the deferred objects of the last plan, with their reasons
 * @param settled the field paths that do not count as drift; see {@link ApplyPlanner#plan}
 * @param recent the writes that the informer cache may not show yet
 */
    record State(
            Map<ResourceKey, Failure> failures,
            Map<ResourceKey, String> waiting,
            Map<ResourceKey, Set<String>> settled,
            Map<ResourceKey, Recent> recent) {
        static final State EMPTY = new State(Map.of(), Map.of(), Map.of(), Map.of());

        State {
            failures = ImmutableCopy.of(failures);
            waiting = ImmutableCopy.of(waiting);
            settled = ImmutableCopy.of(settled);
            recent = ImmutableCopy.of(recent);
        }
    }

    /**
 * The backoff state of an object whose write failed.
 * @param attempts the number of consecutive failures
 * @param again the earliest retry, unless the manifest changes
 * @param content the digest of the manifest; empty for a delete
 */
    record Failure(int attempts, Instant again, String content, String message) {}

    /**
 * A successful write that overrides the informer cache until the watch delivers it.
 * @param live the object after the write; empty after a delete
 * @param replaced the cached object before the write, needed because a drift repair does not change the digest
 * @param until the time after which the cache is trusted again in any case
 */
    record Recent(Optional<Document> live, Optional<Document> replaced, Instant until) {}

    sealed interface Input {}

    record Look(World world) implements Input {}

    /** The results of the writes of one tier. */
    record Results(List<Result> results) implements Input {}

    sealed interface Result {}

    record Applied(ApplyPlan.Apply apply, Document live) implements Result {}

    record Deleted(ResourceKey key) implements Result {}

    record Failed(ResourceKey key, String content, String message) implements Result {}

    /** Ends every backoff, because a cause of failures may be gone. */
    record RetryNow() implements Input {}

    sealed interface Effect {}

    /**
     * The writes of one pass: applies in the order of their tiers, then deletes.
     *
     * @param hasBacklog whether more writes are due than this pass takes
     */
    record CarryOut(List<ApplyPlan.Apply> applies, List<ResourceKey> deletes, boolean hasBacklog)
            implements Effect {}

    /**
 * Records a warning event for a failed write. Repeated failures with the same message are reported once.
 */
    record Report(ResourceKey key, String message) implements Effect {}

    record Next(State state, List<Effect> effects) {}

    Next step(State state, Input input, Instant now) {
        return switch (input) {
            case Look(World world) -> look(state, world, now);
            case RetryNow() -> retryNow(state, now);
            case Results(List<Result> results) -> record(state, results, now);
        };
    }

    /**
     * Returns the failure of an apply that must not be tried. An object that cannot be watched
     * could never be deleted again, and pods must not start before their namespace has its labels.
     */
    static Optional<Result> blocked(State state, ApplyPlan.Apply apply, World world) {
        ResourceKey key = apply.key();
        Failure namespace =
                state.failures()
                        .get(ResourceKey.of(ResourceType.NAMESPACES, key.namespace().name()));
        return Optional.ofNullable(world.facts().unwatchable().get(key.type()))
                .map(message -> world.member() + ": " + message)
                .or(() ->
                        Optional.ofNullable(namespace)
                                .filter(_ -> !world.derived().containsKey(key))
                                .map(failure ->
                                        "waits for namespace "
                                                + key.namespace()
                                                + ": "
                                                + failure.message()))
                .map(message -> new Failed(key, Marks.content(apply.body()), message));
    }

    private Next look(State state, World seen, Instant now) {
        Map<ResourceKey, Recent> recent = new HashMap<>(state.recent());
        recent.entrySet().removeIf(entry -> hasCaughtUp(entry, seen, now));
        World world = seen.withPresent(overlay(seen.present(), recent));
        ApplyPlan plan = planner.plan(world, state.settled());
        List<ApplyPlan.Apply> applies =
                plan.applies().stream()
                        .filter(apply ->
                                isDue(state, apply.key(), Marks.content(apply.body()), now))
                        .toList();
        List<ResourceKey> deletes =
                plan.deletes().stream().filter(key -> isDue(state, key, "", now)).toList();
        Set<ResourceKey> open = new HashSet<>(plan.deletes());
        plan.applies().forEach(apply -> open.add(apply.key()));
        Map<ResourceKey, Failure> failures = new HashMap<>(state.failures());
        failures.keySet().retainAll(open);
        Map<ResourceKey, Set<String>> settled = new HashMap<>(state.settled());
        settled.keySet().retainAll(world.present().keySet());
        settled.putAll(plan.baselines());
        // Set an empty baseline, so that later differences are drift even if they look like a
        // dropped zero value.
        world.present().keySet().stream()
                .filter(key -> !plan.waiting().containsKey(key))
                .forEach(key -> settled.putIfAbsent(key, Set.of()));
        List<Effect> effects =
                applies.isEmpty() && deletes.isEmpty()
                        ? List.of()
                        : List.of(fairShare(applies, deletes));
        return new Next(new State(failures, plan.waiting(), settled, recent), effects);
    }

    /**
     * Takes the first writes of each namespace, and all cluster-scoped ones, which the others may
     * need.
     */
    private static CarryOut fairShare(List<ApplyPlan.Apply> applies, List<ResourceKey> deletes) {
        Map<Namespace, Integer> counts = new HashMap<>();
        Predicate<ResourceKey> take =
                key ->
                        key.namespace().isNone()
                                || counts.merge(key.namespace(), 1, Integer::sum)
                                        <= MAX_WRITES_PER_NAMESPACE;
        List<ApplyPlan.Apply> sent =
                applies.stream().filter(apply -> take.test(apply.key())).toList();
        List<ResourceKey> removed = deletes.stream().filter(take).toList();
        return new CarryOut(
                sent, removed, sent.size() < applies.size() || removed.size() < deletes.size());
    }

    private static boolean hasCaughtUp(
            Map.Entry<ResourceKey, Recent> entry, World seen, Instant now) {
        Optional<Document> shown = Optional.ofNullable(seen.present().get(entry.getKey()));
        boolean same =
                shown.map(Marks::content).equals(entry.getValue().live().map(Marks::content))
                        && shown.map(Document::uid)
                                .equals(entry.getValue().live().map(Document::uid));
        // The status of an import is a second write, which the watch shows later.
        boolean sameStatus =
                shown.filter(Marks::isImport)
                        .map(one -> one.at("status"))
                        .equals(
                                entry.getValue()
                                        .live()
                                        .filter(Marks::isImport)
                                        .map(one -> one.at("status")));
        boolean stale = shown.isPresent() && shown.equals(entry.getValue().replaced());
        return (same && sameStatus && !stale) || !now.isBefore(entry.getValue().until());
    }

    private static Map<ResourceKey, Document> overlay(
            Map<ResourceKey, Document> present, Map<ResourceKey, Recent> recent) {
        Map<ResourceKey, Document> overlaid = new HashMap<>(present);
        recent.forEach((key, write) ->
                write.live()
                        .ifPresentOrElse(
                                live -> overlaid.put(key, live), () -> overlaid.remove(key)));
        return overlaid;
    }

    private static boolean isDue(State state, ResourceKey key, String content, Instant now) {
        Failure failure = state.failures().get(key);
        return failure == null
                || !failure.content().equals(content)
                || !now.isBefore(failure.again());
    }

    private static Next retryNow(State state, Instant now) {
        Map<ResourceKey, Failure> failures = new HashMap<>(state.failures());
        failures.replaceAll((_, last) -> new Failure(0, now, last.content(), last.message()));
        return new Next(
                new State(failures, state.waiting(), state.settled(), state.recent()), List.of());
    }

    private Next record(State state, List<Result> results, Instant now) {
        Map<ResourceKey, Failure> failures = new HashMap<>(state.failures());
        Map<ResourceKey, Set<String>> settled = new HashMap<>(state.settled());
        Map<ResourceKey, Recent> recent = new HashMap<>(state.recent());
        List<Effect> effects = new ArrayList<>();
        for (Result result : results) {
            switch (result) {
                case Applied(ApplyPlan.Apply apply, Document live) -> {
                    Set<String> differing = Drift.paths(apply.body(), live);
                    if (apply.autoscaled()) {
                        differing.remove(Drift.REPLICAS);
                    }
                    failures.remove(apply.key());
                    settled.put(apply.key(), differing);
                    recent.put(
                            apply.key(),
                            new Recent(Optional.of(live), apply.cached(), now.plus(WATCH_BEHIND)));
                }
                case Deleted(ResourceKey key) -> {
                    failures.remove(key);
                    recent.put(
                            key,
                            new Recent(Optional.empty(), Optional.empty(), now.plus(WATCH_BEHIND)));
                }
                case Failed(ResourceKey key, String content, String message) -> {
                    Optional<Failure> before =
                            Optional.ofNullable(failures.get(key))
                                    .filter(last -> last.content().equals(content));
                    int attempts = before.map(Failure::attempts).orElse(0) + 1;
                    failures.put(
                            key,
                            new Failure(attempts, now.plus(backoff(attempts)), content, message));
                    if (before.filter(last -> last.message().equals(message)).isEmpty()) {
                        effects.add(new Report(key, message));
                    }
                }
            }
        }
        return new Next(new State(failures, state.waiting(), settled, recent), effects);
    }

    private Duration backoff(int attempts) {
        Duration wait = floor.multipliedBy(1L << Math.min(attempts - 1, 20));
        return wait.compareTo(ceiling) > 0 ? ceiling : wait;
    }
}
