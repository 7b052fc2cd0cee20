package dev.portolan.members.agent;

/**
 * The resolver that answers for {@code clusterset.local} from a member's own imports: in a managed
 * gateway, or as the standby of the control nodes.
 */
public final class LocalResolver {
    /** A TXT record that control nodes do not have, so it shows who answers. */
    static final String MARKER = "local-resolver.clusterset.local";

    public static final String COREFILE =
            """
            clusterset.local:1053 {
                errors
                reload
                ready :8181
                template IN TXT %1$s {
                    answer "%1$s. 5 IN TXT portolan"
                }
                kubernetes {
                    multicluster clusterset.local
                    labels multicluster.kubernetes.io/service-name
                }
                loadbalance
            }
            """
                    .formatted(MARKER);

    private LocalResolver() {}
}
