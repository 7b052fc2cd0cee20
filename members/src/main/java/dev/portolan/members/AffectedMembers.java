package dev.portolan.members;

import dev.portolan.members.agent.Peer;
import dev.portolan.members.apply.Intent;
import dev.portolan.members.apply.Intents;
import dev.portolan.members.connect.ChangedKeys;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.report.FederationPicture;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the member clusters that a change affects, so that only their sessions are woken. Pure.
 * 
 * <p>Every input that a {@link MemberSession} reads from the store must be compared here; otherwise a change takes effect only at the next resync.
 */
final class AffectedMembers {
    private AffectedMembers() {}

    /** Returns the members whose inputs differ between two states of the store. */
    static Set<ClusterName> between(
            FederationPicture before, FederationPicture after, Map<ClusterName, MemberView> views) {
        if (concernsAll(before, after)) {
            return after.members().keySet();
        }
        Set<ResourceKey> changed =
                ChangedKeys.between(before.intents().byKey(), after.intents().byKey());
        Set<ClusterName> affected = involvedWith(changed, after.intents(), views);
        affected.addAll(involvedWith(changed, before.intents(), Map.of()));
        affected.addAll(ChangedKeys.between(before.members(), after.members()));
        return affected;
    }

    /** Returns the members that have, or should have, one of the objects. */
    static Set<ClusterName> involvedWith(
            Set<ResourceKey> objects, Intents intents, Map<ClusterName, MemberView> views) {
        Set<ClusterName> involved = new HashSet<>();
        for (ResourceKey key : objects) {
            Intent intent = intents.byKey().get(key);
            if (intent != null) {
                involved.addAll(intent.shares().keySet());
            }
        }
        views.forEach((member, view) -> {
            if (!involved.contains(member)
                    && objects.stream().anyMatch(view.workloads()::containsKey)) {
                involved.add(member);
            }
        });
        return involved;
    }

    /** Imports and the list of peers depend on the spec and the conditions of every member. */
    private static boolean concernsAll(FederationPicture before, FederationPicture after) {
        return !before.exports().equals(after.exports())
                || !before.exported().equals(after.exported())
                || !before.intents().namespaces().equals(after.intents().namespaces())
                || !before.intents().types().equals(after.intents().types())
                || !peerStates(before).equals(peerStates(after));
    }

    private record PeerState(
            ClusterName name,
            MemberCluster.Spec spec,
            List<Condition> conditions,
            Optional<Peer> probe) {}

    private static List<PeerState> peerStates(FederationPicture picture) {
        return picture.members().values().stream()
                .map(FederationPicture.Member::cluster)
                .map(one ->
                        new PeerState(
                                one.name(), one.spec(), one.status().conditions(), Peer.of(one)))
                .toList();
    }
}
