package dev.portolan.xds;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.flow.ClientConnection;
import dev.portolan.api.listener.HttpsListener;
import dev.portolan.api.security.AuthenticationResult;
import dev.portolan.api.security.RequestAuthenticator;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.imports.CallTarget;

import io.envoyproxy.envoy.config.core.v3.Node;
import io.vertx.core.http.HttpConnection;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The credentials of one stream, and the targets that they permit. Most gRPC libraries can send no
 * credentials to an xDS server, so a token may also stand in the bootstrap's {@code node.metadata}.
 */
record ClientAccess(
        RequestAuthenticator authenticator,
        RbacAuthorizer rbac,
        HttpConnection connection,
        Optional<String> authorization) {
    private static final String TOKEN_KEY = "token";

    ClientAccess with(Node node) {
        Optional<String> token =
                Optional.ofNullable(node.getMetadata().getFieldsMap().get(TOKEN_KEY))
                        .map(value -> "Bearer " + value.getStringValue());
        return new ClientAccess(authenticator, rbac, connection, authorization.or(() -> token));
    }

    /**
     * Returns the valid targets whose ServiceExport the client may read now, or empty if it is not
     * authenticated.
     */
    Optional<Set<String>> permitted(Set<String> targets) {
        if (!(authenticator.authenticate(
                        authorization, () -> HttpsListener.peerCertificates(connection))
                instanceof AuthenticationResult.Authenticated client)) {
            return Optional.empty();
        }
        // The connection leaves the pool of anonymous ones, from which a flood displaces it.
        ClientConnection own = ClientConnection.of(connection);
        var _ = own.beginRequest(client.identity());
        own.endRequest();
        return Optional.of(
                targets.stream()
                        .filter(CallTarget::isValid)
                        .filter(target ->
                                rbac.allows(
                                        client.identity(),
                                        AccessRequest.Resource.of(
                                                "get",
                                                CallTarget.parse(target)
                                                        .service()
                                                        .key(ResourceType.SERVICE_EXPORTS))))
                        .collect(Collectors.toSet()));
    }
}
