package dev.portolan.model.volume;

import dev.portolan.model.cluster.ClusterName;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The settings of a {@link ReplicationPolicy} whose volumes are mirrored by their storage, which
 * the agents drive through the csi-addons API.
 *
 * @param members the two members whose storage systems are each other's peers
 * @param volumeReplicationClass the name of the VolumeReplicationClass in both members
 * @param networkFenceClass the name of the NetworkFenceClass in both members, if a failover is to
 *     cut the old primary off from the storage
 */
public record CsiAddons(
        List<ClusterName> members,
        String volumeReplicationClass,
        Optional<String> networkFenceClass) {
    /**
     * The condition that only applications with this engine have. Their workload may have pods only
     * on the primary, and none while it is True: even a pod that waits at its gate mounts the
     * volumes.
     */
    public static final String SUSPENDED = "Suspended";

    private static final Pattern CLASS_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{0,127}");

    public CsiAddons {
        members = List.copyOf(members);
        if (members.size() != 2 || Set.copyOf(members).size() != 2) {
            throw new IllegalArgumentException(
                    "members must name two different member clusters, but is " + members);
        }
        requireClassName(volumeReplicationClass);
        networkFenceClass.ifPresent(CsiAddons::requireClassName);
    }

    /** Returns the reason why an operation is refused, if the application uses this engine. */
    public static Optional<String> refusal(
            ProtectedApplication application, RecoveryOperation.Type type) {
        boolean isMove =
                type == RecoveryOperation.Type.Failover
                        || type == RecoveryOperation.Type.Relocate
                        || type == RecoveryOperation.Type.Failback;
        return !isMove
                        && application.status().conditions().stream()
                                .anyMatch(condition -> condition.type().equals(SUSPENDED))
                ? Optional.of(
                        "a "
                                + type
                                + " needs a snapshot, and the csi-addons engine keeps none; use the"
                                + " storage's own tools")
                : Optional.empty();
    }

    private static void requireClassName(String name) {
        if (name == null || !CLASS_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\"%s\" is not a valid class name; use at most 128 lower-case letters, digits, '-' and '.'"
                            .formatted(name));
        }
    }
}
