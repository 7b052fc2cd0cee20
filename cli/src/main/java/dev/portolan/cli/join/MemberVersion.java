package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.model.workload.NewerField;

/** The versions of Kubernetes that can join. */
final class MemberVersion {
    /** The first with stable server-side apply, and with a surge for DaemonSets by default. */
    private static final int OLDEST_MINOR = 22;

    private MemberVersion() {}

    /**
     * Refuses a version that is too old. One in an unknown format passes.
     *
     * @param gitVersion as the API server reports it, such as {@code v1.30.2-eks-1552ad0}
     */
    static void requireSupported(String server, String gitVersion) {
        if (NewerField.minorOf(gitVersion).orElse(OLDEST_MINOR) < OLDEST_MINOR) {
            throw new ClientException(
                    "%s runs Kubernetes %s, and a member needs 1.%d or newer; upgrade it first"
                            .formatted(server, gitVersion, OLDEST_MINOR));
        }
    }
}
