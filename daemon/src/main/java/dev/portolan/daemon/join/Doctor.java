package dev.portolan.daemon.join;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.ResourceType;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The checks of {@code portolan doctor}. They change nothing in any cluster.
 */
public final class Doctor {
    /**
 * The tolerated skew. Kubernetes timestamps have a resolution of one second, and each reading takes a round trip.
 */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(2);

    private static final int MAX_LISTED = 5;
    private static final String DIRECT_CHECKS = "RBAC, clock, networks";

    private final MemberRegistry registry;
    private final List<MemberCluster> members;

    public Doctor(MemberRegistry registry) {
        this.registry = registry;
        this.members = registry.members();
    }

    /**
 * Runs all checks for one member.
 * @param admin a client with the user's credentials; if empty, the member's stored credentials are used
 */
    public List<Finding> examine(MemberCluster member, Optional<ClusterClient> admin) {
        List<Finding> findings = new ArrayList<>(new StatusChecks(member, members).findings());
        String fix =
                "run `portolan doctor "
                        + member.name()
                        + " --member-kubeconfig FILE` where its API server is reachable";
        try (ClusterClient stored = admin.isPresent() ? null : registry.open(member).orElse(null)) {
            ClusterClient cluster = admin.orElse(stored);
            if (cluster == null) {
                findings.add(
                        Finding.skipped(
                                DIRECT_CHECKS,
                                "these checks need direct access to the member",
                                fix));
            } else {
                findings.add(
                        permissions(member, PermissionCheck.missing(cluster, admin.isEmpty())));
                findings.add(
                        clock(
                                registry.now(),
                                ClockProbe.read(cluster.post(ClockProbe.PATH, ClockProbe.REQUEST)),
                                registry.now()));
                findings.add(networks(member, NodeTopology.of(cluster.list(ResourceType.NODES))));
                AgentRollout.obstacle(cluster)
                        .ifPresent(obstacle ->
                                findings.add(
                                        Finding.warning(
                                                "agent",
                                                obstacle,
                                                Finding.joinAgain(member.name()))));
            }
        } catch (MemberException | ClientException e) {
            findings.add(Finding.skipped("other checks", String.valueOf(e.getMessage()), fix));
        }
        return findings;
    }

    private static Finding permissions(
            MemberCluster member, List<PermissionCheck.Permission> missing) {
        return missing.isEmpty()
                ? Finding.ok("RBAC", "the control cluster has every permission that it needs")
                : Finding.failed(
                        "RBAC",
                        "the control cluster may not " + listed(missing),
                        Finding.joinAgain(member.name()));
    }

    /**
 * Compares a member's clock with two readings of the control node's clock, taken before and after it.
 */
    static Finding clock(Instant before, Instant member, Instant after) {
        boolean ahead = member.isAfter(after);
        Duration skew = ahead ? Duration.between(after, member) : Duration.between(member, before);
        return skew.compareTo(MAX_CLOCK_SKEW) <= 0
                ? Finding.ok(
                        "clock",
                        "within " + MAX_CLOCK_SKEW.toSeconds() + " s of the control node's")
                : Finding.failed(
                        "clock",
                        skew.toSeconds()
                                + " s "
                                + (ahead ? "ahead of" : "behind")
                                + " the control node's",
                        "synchronise both with NTP; tokens, certificates and the order of exports"
                                + " depend on it");
    }

    private static Finding networks(MemberCluster member, NodeTopology nodes) {
        List<String> unknown = nodes.networksOutside(List.of(member));
        return unknown.isEmpty()
                ? Finding.ok("networks", "spec.networks covers every node and pod subnet")
                : Finding.warning(
                        "networks",
                        "DNS queries from " + listed(unknown) + " would not count as this member's",
                        "unless NAT hides these addresses, add them to spec.networks of the"
                                + " MemberCluster");
    }

    private static String listed(List<?> items) {
        return items.stream()
                        .limit(MAX_LISTED)
                        .map(Object::toString)
                        .collect(Collectors.joining(", "))
                + (items.size() > MAX_LISTED
                        ? " and " + (items.size() - MAX_LISTED) + " more"
                        : "");
    }
}
