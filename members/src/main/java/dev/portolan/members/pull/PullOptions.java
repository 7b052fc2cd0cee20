package dev.portolan.members.pull;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemTrustOptions;

import java.net.URI;
import java.util.List;

/**
 * The endpoints between which a pull-mode agent opens tunnels.
 *
 * @param controlNodes the API URLs of the control nodes, or of a TCP load balancer before them
 * @param controlCaCertificate the control cluster's certificate authority, PEM; empty for the
 *     system's
 * @param apiServer the member's API server, the only destination of a tunnel
 * @param memberCaCertificate the certificate authority of that server, PEM
 */
public record PullOptions(
        List<URI> controlNodes,
        String controlCaCertificate,
        URI apiServer,
        String memberCaCertificate) {
    public PullOptions {
        controlNodes = List.copyOf(controlNodes);
    }

    static int port(URI https) {
        return https.getPort() < 0 ? 443 : https.getPort();
    }

    /** Returns new TLS options that verify the control cluster. */
    ClientSSLOptions controlTls() {
        var tls = new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS");
        return controlCaCertificate.isBlank()
                ? tls
                : tls.setTrustOptions(
                        new PemTrustOptions().addCertValue(Buffer.buffer(controlCaCertificate)));
    }
}
