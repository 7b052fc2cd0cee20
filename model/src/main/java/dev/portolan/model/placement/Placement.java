package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A decision in force and what has become of it ({@code portolan.dev/v1alpha1 Placement}); written
 * by the system.
 */
public record Placement(Namespace namespace, String name, Spec spec, Status status) {
    public static final String KIND = "Placement";
    public static final String SCHEDULED = "Scheduled";
    public static final String APPLIED = "Applied";
    public static final String HEALTHY = "Healthy";

    /**
     * The decision.
     *
     * @param policy as {@link dev.portolan.model.policy.PlacementPolicy#display()} prints it
     * @param replicas how many were asked for
     * @param request of one pod: clusters' reservations are this times their replicas
     * @param clusters in the order of their names
     * @param dependencies carried to the same clusters
     * @param basedOn the revision of the fleet that it was made on
     * @param madeAt when; with {@code turn} it lets the decision be made once more
     * @param turn how many decisions were made on that revision before it
     */
    public record Spec(
            Target workload,
            String policy,
            int replicas,
            ResourceVector request,
            List<ClusterReplicas> clusters,
            List<Dependency> dependencies,
            Revision basedOn,
            Instant madeAt,
            int turn) {
        public Spec {
            policy = policy == null ? "" : policy;
            request = request == null ? ResourceVector.ZERO : request;
            clusters = Json.listOrEmpty(clusters);
            dependencies = Json.listOrEmpty(dependencies);
            basedOn = basedOn == null ? Revision.ZERO : basedOn;
            madeAt = madeAt == null ? Instant.EPOCH : madeAt;
        }

        /** What this decision reserves on a cluster. */
        public ResourceVector reservedOn(ClusterName cluster) {
            return clusters.stream()
                    .filter(share -> share.cluster().equals(cluster))
                    .map(share -> request.times(share.replicas()))
                    .findFirst()
                    .orElse(ResourceVector.ZERO);
        }
    }

    /**
     * The placed object, in the placement's namespace (or cluster-scoped, as the placement then
     * is).
     */
    public record Target(String apiVersion, String kind, String name) {}

    /** A carried object, in the placement's namespace unless cluster-scoped. */
    public record Dependency(String group, String plural, String name) {
        public Dependency {
            group = group == null ? "" : group;
        }

        public ResourceKey key(Namespace namespace) {
            return new ResourceKey(new ResourceType(group, plural), namespace, name);
        }
    }

    /**
     * What has become of it.
     *
     * @param unplaced replicas that no cluster had room for
     * @param verdicts what the decision says of the clusters that matter most, as {@link
     *     Plan#foremost}; {@link PlacementReview} has those of all
     * @param refusals how many clusters each filter refused, by the filter's name
     * @param clusters what each cluster reports
     * @param history the newest decisions first, at most {@link #HISTORY} of them
     * @param nominated room that others make for replicas without a place, by cluster: it counts as
     *     taken for everybody else
     * @param preempted how many of the unplaced replicas have given way to others: unlike the rest
     *     of them they do not run on where they were
     * @param opinions of plug-ins, as they were when it was decided
     * @param retainedVolumes for each cluster that holds the volumes of more replicas than it is
     *     assigned now, the number of replicas with volumes
     */
    public record Status(
            List<Condition> conditions,
            int unplaced,
            String reason,
            List<Verdict> verdicts,
            Map<String, Integer> refusals,
            List<ClusterStatus> clusters,
            List<Decision> history,
            List<ClusterReplicas> nominated,
            int preempted,
            List<PluginOpinion> opinions,
            List<ClusterReplicas> retainedVolumes) {
        public static final Status EMPTY =
                new Status(List.of(), 0, "", List.of(), Map.of(), List.of(), List.of());
        public static final int HISTORY = 10;

        public Status {
            conditions = Json.listOrEmpty(conditions);
            reason = reason == null ? "" : reason;
            verdicts = Json.listOrEmpty(verdicts);
            refusals =
                    refusals == null
                            ? Map.of()
                            : Collections.unmodifiableMap(new TreeMap<>(refusals));
            clusters = Json.listOrEmpty(clusters);
            history = Json.listOrEmpty(history);
            nominated = Json.listOrEmpty(nominated);
            opinions = Json.listOrEmpty(opinions);
            retainedVolumes = Json.listOrEmpty(retainedVolumes);
        }

        /** Where nobody gives way to anybody and no plug-in was asked. */
        public Status(
                List<Condition> conditions,
                int unplaced,
                String reason,
                List<Verdict> verdicts,
                Map<String, Integer> refusals,
                List<ClusterStatus> clusters,
                List<Decision> history) {
            this(
                    conditions,
                    unplaced,
                    reason,
                    verdicts,
                    refusals,
                    clusters,
                    history,
                    List.of(),
                    0,
                    List.of(),
                    List.of());
        }

        /** The same with all that a plan says of the clusters. */
        public Status with(List<Verdict> all) {
            return new Status(
                    conditions,
                    unplaced,
                    reason,
                    all,
                    refusals,
                    clusters,
                    history,
                    nominated,
                    preempted,
                    opinions,
                    retainedVolumes);
        }
    }

    /**
     * What one cluster reports.
     *
     * @param applied the revision of the template that the cluster has; empty while it has none
     * @param ready ready replicas
     * @param observed what its pods use there
     * @param message what keeps it from being applied or ready; empty where all is well
     * @param pending pods that no node there takes
     * @param pendingSince when the first of them was refused
     * @param refusal present if the cluster refuses to create pods, or did so recently
     */
    public record ClusterStatus(
            ClusterName cluster,
            Optional<Revision> applied,
            int ready,
            ResourceVector observed,
            String message,
            int pending,
            Optional<Instant> pendingSince,
            Optional<PodRefusal> refusal) {
        /** After that long what is pending is placed anew. */
        public static final Duration PENDING_LIMIT = Duration.ofMinutes(5);

        public ClusterStatus {
            applied = applied == null ? Optional.empty() : applied;
            observed = observed == null ? ResourceVector.ZERO : observed;
            message = message == null ? "" : message;
            pendingSince = pendingSince == null ? Optional.empty() : pendingSince;
            refusal = refusal == null ? Optional.empty() : refusal;
        }

        /** Where no pod is pending. */
        public ClusterStatus(
                ClusterName cluster,
                Optional<Revision> applied,
                int ready,
                ResourceVector observed,
                String message) {
            this(cluster, applied, ready, observed, message, 0, Optional.empty(), Optional.empty());
        }

        /** When what is pending there is to be placed anew; empty where nothing is. */
        public Optional<Instant> pendingUntil() {
            return pending == 0
                    ? Optional.empty()
                    : pendingSince.map(since -> since.plus(PENDING_LIMIT));
        }
    }

    /** One decision of the past: when, where to, why. */
    public record Decision(Instant at, List<ClusterReplicas> clusters, String reason) {
        public Decision {
            clusters = Json.listOrEmpty(clusters);
        }
    }

    /**
     * @throws dev.portolan.model.resource.DocumentException naming the field that does not fit
     */
    public static Placement read(Document document) {
        return document.as(Placement.class, Placement::of);
    }

    private static Placement of(Document document) {
        Content content = document.read(Content.class);
        return new Placement(
                Namespace.of(content.metadata().namespace()),
                content.metadata().name(),
                content.spec() == null ? document.read(Spec.class, "spec") : content.spec(),
                content.status() == null ? Status.EMPTY : content.status());
    }

    /** The object as it is stored. */
    record Content(Metadata metadata, @Nullable Spec spec, @Nullable Status status) {
        Content {
            metadata = metadata == null ? new Metadata("", "") : metadata;
        }
    }

    record Metadata(String name, String namespace) {
        Metadata {
            name = name == null ? "" : name;
            namespace = namespace == null ? "" : namespace;
        }
    }

    public static ResourceKey key(WorkloadRef ref) {
        return new ResourceKey(ResourceType.PLACEMENTS, ref.namespace(), ref.placementName());
    }

    /**
     * Returns how many replicas have volumes in each cluster, if the workload has persistent data.
     * An assigned replica counts even if it was never seen running: a member may start it and be
     * cut off before it reports.
     */
    public Map<ClusterName, Integer> replicasWithVolumes() {
        Map<ClusterName, Integer> replicas = new TreeMap<>();
        Stream.concat(spec.clusters().stream(), status.retainedVolumes().stream())
                .filter(share -> share.replicas() > 0)
                .forEach(share -> replicas.merge(share.cluster(), share.replicas(), Math::max));
        return replicas;
    }

    /** Returns {@link Status#retainedVolumes} for a decision that assigns these shares. */
    public List<ClusterReplicas> volumesRetainedAfter(List<ClusterReplicas> shares) {
        Map<ClusterName, Integer> retained = replicasWithVolumes();
        shares.forEach(share ->
                retained.computeIfPresent(
                        share.cluster(), (_, count) -> count > share.replicas() ? count : null));
        return retained.entrySet().stream()
                .map(entry -> new ClusterReplicas(entry.getKey(), entry.getValue()))
                .toList();
    }

    public ResourceKey key() {
        return new ResourceKey(ResourceType.PLACEMENTS, namespace, name);
    }

    public WorkloadRef workload() {
        return new WorkloadRef(
                spec.workload().apiVersion(),
                spec.workload().kind(),
                namespace,
                spec.workload().name());
    }
}
