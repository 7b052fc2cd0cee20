package dev.portolan.members.observe;

import dev.portolan.members.Marks;
import dev.portolan.members.apply.Copy;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/**
 * The observed state of a propagated object in one member cluster. Pod counts come from the kind's own fields, and are 0 for kinds without pods.
 * @param applied the template revision from which the object was rendered
 * @param content the digest of the applied manifest
 * @param settled whether the member's controller has observed the latest generation
 * @param wanted the desired number of pods, such as {@code spec.replicas}
 * @param observed the total resource requests of its scheduled pods
 * @param running the number of its pods that are bound to nodes
 * @param waiting the unschedulable pods, if any
 * @param refused present while the member refuses to create pods
 * @param confirmedReady the ready pods that a move may rely on; see {@link ReadinessProbation}
 */
public record WorkloadReport(
        Optional<Revision> applied,
        String content,
        boolean settled,
        int wanted,
        int replicas,
        int ready,
        int updated,
        int available,
        ResourceVector observed,
        int running,
        Optional<Waiting> waiting,
        Optional<Refused> refused,
        int confirmedReady) {
    /**
 * A refusal to create pods, for example by a quota.
 * @param accepted the number of pods that exist
 * @param movable whether another member could run the missing pods
 * @param message the member's error message
 */
    public record Refused(int accepted, boolean movable, String message) {}

    /**
 * The pods of a workload that fit on no node.
 * @param since the time when the first of them became unschedulable
 * @param why the message of the member's scheduler for that pod
 */
    public record Waiting(int pods, Instant since, String why) {
        Waiting and(Waiting other) {
            boolean isFirst = !other.since.isBefore(since);
            return new Waiting(
                    pods + other.pods, isFirst ? since : other.since, isFirst ? why : other.why);
        }
    }

    /**
 * Returns a report for pods whose workload is already deleted or not yet in the cache.
 */
    static WorkloadReport ofPods(ResourceVector observed, int running) {
        return new WorkloadReport(
                Optional.empty(),
                "",
                false,
                0,
                running,
                0,
                0,
                0,
                observed,
                running,
                Optional.empty(),
                Optional.empty(),
                0);
    }

    static WorkloadReport of(
            ResourceKey key,
            Document live,
            ResourceVector observed,
            int running,
            Optional<Waiting> waiting) {
        long generation = live.at("metadata", "generation").asLong();
        boolean settled =
                !REPORTS_GENERATION.contains(key.type())
                        || live.at("status", "observedGeneration").asLong() >= generation;
        Counts counts = counts(key.type(), live);
        return new WorkloadReport(
                Marks.revision(live),
                Marks.content(live),
                settled,
                counts.wanted(),
                counts.replicas(),
                counts.ready(),
                counts.updated(),
                counts.available(),
                observed,
                running,
                waiting,
                Optional.empty(),
                counts.ready());
    }

    /**
 * Returns a copy with the refusal set and {@code confirmedReady} capped at the limit.
 */
    WorkloadReport with(Optional<Refused> refusal, int confirmed) {
        return new WorkloadReport(
                applied,
                content,
                settled,
                wanted,
                replicas,
                ready,
                updated,
                available,
                observed,
                running,
                waiting,
                refusal,
                Math.min(ready, confirmed));
    }

    private record Counts(int wanted, int replicas, int ready, int updated, int available) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0);
    }

    private static final Set<ResourceType> REPORTS_GENERATION =
            Set.of(
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.REPLICA_SETS,
                    ResourceType.DAEMON_SETS);

    private static Counts counts(ResourceType type, Document live) {
        if (type.equals(ResourceType.DEPLOYMENTS)
                || type.equals(ResourceType.STATEFUL_SETS)
                || type.equals(ResourceType.REPLICA_SETS)) {
            return new Counts(
                    live.at("spec", "replicas").asInt(1),
                    status(live, "replicas"),
                    status(live, "readyReplicas"),
                    status(live, "updatedReplicas"),
                    status(live, "availableReplicas"));
        }
        if (type.equals(ResourceType.DAEMON_SETS)) {
            return new Counts(
                    status(live, "desiredNumberScheduled"),
                    status(live, "currentNumberScheduled"),
                    status(live, "numberReady"),
                    status(live, "updatedNumberScheduled"),
                    status(live, "numberAvailable"));
        }
        if (type.equals(ResourceType.JOBS)) {
            int active = status(live, "active");
            int done = status(live, "succeeded");
            int completions = live.at("spec", "completions").asInt(1);
            // Active pods include Pending ones.
            int ready = status(live, "ready") + done;
            return new Counts(completions, active + done, ready, active + done, ready);
        }
        return Counts.NONE;
    }

    private static int status(Document live, String field) {
        return Math.max(0, live.at("status", field).asInt());
    }

    /**
 * Returns the counts that pace a move. Ready pods above the desired number are about to terminate and do not count.
 */
    Copy copy() {
        return new Copy(wanted, Math.min(wanted, confirmedReady));
    }
}
