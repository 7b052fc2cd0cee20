package dev.portolan.members.gateway;

import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/** The objects of the managed gateway inside a member. */
public final class GatewayObjects {
    /** The name of the Deployment, and its pods' value of {@code app.kubernetes.io/name}. */
    public static final String NAME = "portolan-gateway";

    /** The port that other members call. */
    public static final int PORT = 15_443;

    /** The LoadBalancer Service for that port. */
    public static final ResourceKey SERVICE =
            new ResourceKey(ResourceType.SERVICES, Namespace.SYSTEM, NAME);

    /** The Secret that holds a {@link GatewaySecret}. */
    public static final ResourceKey SECRET = MemberAuthority.GATEWAYS.keyInMember();

    /**
     * The key of a {@link dev.portolan.model.gateway.ServiceRoutes} in the ConfigMap of an import.
     */
    public static final String ROUTES_KEY = "routes.json";

    private GatewayObjects() {}
}
