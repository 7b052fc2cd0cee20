package dev.portolan.api.listener;

import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.ServingCertificates;
import dev.portolan.api.security.TlsKeySelector;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.ArrayList;
import java.util.List;

/**
 * The listen address, TLS, authentication and flow control settings of one server port.
 *
 * @param host the address to listen on
 * @param port the port to listen on; 0 for any free port
 * @param authority the certificate authority that signs the server certificate and is trusted for
 *     client certificates
 * @param serverNames host names and addresses to include in the server certificate in addition to
 *     {@code host}
 * @param security the authentication and audit settings
 * @param flowControl the per-user limits; all endpoints of a node share one instance
 * @param tracer the hook around each request handler
 */
@RecordBuilder
public record ServingEndpoint(
        String host,
        int port,
        CertificateAuthority authority,
        List<String> serverNames,
        EndpointSecurity security,
        FlowControl flowControl,
        RequestTracer tracer)
        implements ServingEndpointBuilder.With {
    public ServingEndpoint {
        serverNames = List.copyOf(serverNames);
    }

    /** Returns an endpoint with default limits, no bearer tokens and no additional server names. */
    public static ServingEndpoint of(String host, int port, CertificateAuthority authority) {
        return new ServingEndpoint(
                host,
                port,
                authority,
                List.of(),
                EndpointSecurity.of(BearerTokens.NONE),
                new FlowControl(UserLimits.DEFAULT),
                RequestTracer.NONE);
    }

    public ServingEndpoint withTokens(BearerTokens tokens) {
        return withSecurity(security.withTokens(tokens));
    }

    /**
     * Creates a key manager whose self-renewing certificate covers {@code host}, the loopback names
     * and {@code serverNames}.
     */
    TlsKeySelector createKeyManager() {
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
