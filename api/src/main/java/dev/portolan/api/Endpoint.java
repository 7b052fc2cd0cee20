package dev.portolan.api;

import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.ServingCertificates;
import dev.portolan.api.security.TlsKeySelector;

import java.util.ArrayList;
import java.util.List;

/**
 * The listen address, TLS, authentication and flow control settings of one server port.
 * @param host the address to listen on
 * @param port the port to listen on; 0 for any free port
 * @param authority the certificate authority that signs the server certificate and is trusted for client certificates
 * @param serverNames host names and addresses to include in the server certificate in addition to {@code host}
 * @param security the authentication and audit settings
 * @param flow the per-user limits; all endpoints of a node share one instance
 */
public record Endpoint(
        String host,
        int port,
        CertificateAuthority authority,
        List<String> serverNames,
        EndpointSecurity security,
        FlowControl flow) {
    public Endpoint {
        serverNames = List.copyOf(serverNames);
    }

    /**
 * Returns an endpoint with default limits, no bearer tokens and no additional server names.
 */
    public static Endpoint of(String host, int port, CertificateAuthority authority) {
        return new Endpoint(
                host,
                port,
                authority,
                List.of(),
                EndpointSecurity.of(BearerTokens.NONE),
                new FlowControl(UserLimits.DEFAULT));
    }

    public Endpoint withServerNames(List<String> names) {
        return new Endpoint(host, port, authority, names, security, flow);
    }

    public Endpoint withTokens(BearerTokens known) {
        return withSecurity(
                new EndpointSecurity(
                        known, security.oidc(), security.certificate(), security.audit()));
    }

    public Endpoint withSecurity(EndpointSecurity changed) {
        return new Endpoint(host, port, authority, serverNames, changed, flow);
    }

    public Endpoint withFlowControl(FlowControl shared) {
        return new Endpoint(host, port, authority, serverNames, security, shared);
    }

    /**
 * Creates a key manager whose self-renewing certificate covers {@code host}, the loopback names and {@code serverNames}.
 */
    TlsKeySelector serverKeys() {
        List<String> names = new ArrayList<>(List.of(host));
        names.addAll(serverNames);
        names.addAll(List.of("localhost", "127.0.0.1"));
        return new TlsKeySelector(
                new ServingCertificates(
                                authority,
                                names.stream().distinct().toList(),
                                security.certificate())
                        ::choose);
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
