package dev.portolan.members.connect;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.vertx.core.Vertx;

/**
 * A source of clients for member clusters. Opening a client sends nothing; the caller closes it.
 */
public interface MemberClients extends AutoCloseable {
    KubernetesClient open(String endpoint, MemberCredentials credentials);

    /** Returns a client whose connections pass through a tunnel. */
    KubernetesClient open(String endpoint, MemberCredentials credentials, TunnelProxy proxy);

    /** Returns the Vert.x instance for other connections with the same lifetime as the clients. */
    Vertx vertx();

    @Override
    void close();
}
