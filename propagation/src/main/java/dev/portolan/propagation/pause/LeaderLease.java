package dev.portolan.propagation.pause;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.ControlState.Leader;
import dev.portolan.model.cluster.FederationKey;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The Lease in which a leader announces itself to a member. The log records each announcement
 * first, so one that the log lacks proves that the state is stale. Pure.
 *
 * <p>An announcement is signed, so no member can pause the federation, forge a term, or make its
 * own lease the newest.
 */
record LeaderLease(Document object) {
    /** The number of leaders that the log remembers. */
    static final int MAX_LEADERS = 32;

    private static final String SIGNATURE = "portolan.dev/signature";
    private static final String MEMBERS = "portolan.dev/members";
    private static final DateTimeFormatter MICRO_TIME =
            new DateTimeFormatterBuilder().appendInstant(6).toFormatter(Locale.ROOT);

    static LeaderLease of(
            ResourceKey key, Leader leader, Set<ClusterName> members, Duration duration) {
        ObjectNode root = ObjectSkeleton.of("coordination.k8s.io/v1", "Lease", key);
        root.withObject("/metadata/annotations")
                .put(ManagedMetadata.TERM, Long.toString(leader.term()))
                .put(ManagedMetadata.REVISION, Long.toString(leader.revision()))
                .put(MEMBERS, Joiner.on(',').join(members));
        root.putObject("spec")
                .put("holderIdentity", leader.id())
                .put("leaseDurationSeconds", Math.max(1, duration.toSeconds()));
        return new LeaderLease(Document.wrap(root));
    }

    /** Returns a member's lease, unless it is forged. */
    static Optional<LeaderLease> verified(
            Optional<Document> object, ClusterName member, FederationKey key) {
        return object.map(LeaderLease::new)
                .filter(lease ->
                        key.verifies(member, lease.statement(), lease.annotation(SIGNATURE)));
    }

    Document renewal(ClusterName member, FederationKey key, Instant now) {
        Document renewed =
                object.edit(root -> {
                    root.withObject("/metadata").retain("name", "namespace", "annotations");
                    root.withObject("/spec").put("renewTime", MICRO_TIME.format(now));
                });
        String signature = key.sign(member, new LeaderLease(renewed).statement());
        return renewed.edit(
                root -> root.withObject("/metadata/annotations").put(SIGNATURE, signature));
    }

    /** Returns the members that the leader had. */
    Stream<ClusterName> members() {
        return Splitter.on(',')
                .splitToStream(annotation(MEMBERS))
                .flatMap(name -> ClusterName.tryParse(name).stream());
    }

    Leader leader() {
        return new Leader(
                object.text("spec", "holderIdentity"),
                ManagedMetadata.term(object).map(Term::value).orElse(0L),
                ManagedMetadata.revision(object).map(Revision::value).orElse(0L));
    }

    Duration duration() {
        return Duration.ofSeconds(object.at("spec", "leaseDurationSeconds").asInt());
    }

    boolean expiredBefore(Instant time) {
        return Duration.between(renewed(), time).compareTo(duration()) > 0;
    }

    Instant renewed() {
        try {
            return Instant.parse(object.text("spec", "renewTime"));
        } catch (DateTimeParseException _) {
            return Instant.EPOCH; // An invalid time proves no renewal.
        }
    }

    /** Returns true if a state neither knows this announcement nor has superseded it. */
    boolean overtakes(ControlState.Status state) {
        Leader announced = leader();
        List<Leader> known = state.leaders();
        long oldestTerm =
                known.size() < MAX_LEADERS ? state.resumeTerm() : known.getFirst().term() + 1;
        return announced.term() >= oldestTerm
                && known.stream()
                        .noneMatch(leader ->
                                leader.id().equals(announced.id())
                                        && leader.revision() >= announced.revision());
    }

    private List<?> statement() {
        Leader leader = leader();
        return List.of(
                leader.id(),
                leader.term(),
                leader.revision(),
                duration(),
                annotation(MEMBERS),
                renewed());
    }

    private String annotation(String name) {
        return object.text("metadata", "annotations", name);
    }
}
