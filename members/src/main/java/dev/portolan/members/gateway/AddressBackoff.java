package dev.portolan.members.gateway;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.gateway.GatewayPeers;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Delays repeated changes of a member's addresses. Each takes a reload, and a member must not fill
 * the others' gateways with old workers. Not thread-safe.
 */
final class AddressBackoff {
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final Duration MAX_DELAY = Duration.ofHours(1);
    private static final Duration RESET_AFTER = Duration.ofDays(1);

    private record Accepted(GatewayPeers.Peer peer, long nanos, Duration delay) {}

    private Map<ClusterName, Accepted> accepted = Map.of();

    /** Returns the peers to configure. A new identity and a removal apply at once. */
    GatewayPeers filter(GatewayPeers wanted, long nowNanos) {
        List<Accepted> next =
                wanted.members().stream().map(peer -> decide(peer, nowNanos)).toList();
        accepted = Maps.uniqueIndex(next, entry -> entry.peer().name());
        return new GatewayPeers(wanted.self(), next.stream().map(Accepted::peer).toList());
    }

    private Accepted decide(GatewayPeers.Peer peer, long nowNanos) {
        Accepted last = accepted.get(peer.name());
        if (last == null || !last.peer().identity().equals(peer.identity())) {
            return new Accepted(peer, nowNanos, FIRST_DELAY);
        }
        Duration age = Duration.ofNanos(nowNanos - last.nanos());
        if (last.peer().equals(peer) || age.compareTo(last.delay()) < 0) {
            return last;
        }
        return new Accepted(
                peer,
                nowNanos,
                age.compareTo(RESET_AFTER) > 0
                        ? FIRST_DELAY
                        : Comparators.min(MAX_DELAY, last.delay().multipliedBy(2)));
    }
}
