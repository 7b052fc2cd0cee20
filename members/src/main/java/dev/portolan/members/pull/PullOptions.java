package dev.portolan.members.pull;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.net.ClientSSLOptions;
import io.vertx.core.net.PemTrustOptions;

import java.net.URI;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The addresses at which an agent reaches the control cluster and its own API server.
 *
 * @param controlNodes the API URLs of the control nodes, or of a TCP load balancer before them
 * @param controlCaCertificate the authorities that verify the control cluster, as of the join, PEM;
 *     empty for the system's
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

    /**
     * Returns new TLS options that verify the control cluster.
     *
     * @param announced the authorities that the control cluster has since written into the member,
     *     as PEM. They replace older generations of the same authority, and no other.
     */
    ClientSSLOptions controlTls(String announced) {
        var tls = new ClientSSLOptions().setHostnameVerificationAlgorithm("HTTPS");
        return controlCaCertificate.isBlank()
                ? tls
                : tls.setTrustOptions(
                        new PemTrustOptions().addCertValue(Buffer.buffer(authorities(announced))));
    }

    String authorities(String announced) {
        if (announced.isEmpty()) {
            return controlCaCertificate;
        }
        List<X509Certificate> later =
                Pem.parseCertificates(AgentObjects.PEERS.toString(), announced);
        String lineage = Authority.lineageOf(later.getFirst());
        Map<Boolean, List<X509Certificate>> isOwn =
                Pem.parseCertificates("--control-ca", controlCaCertificate).stream()
                        .collect(
                                Collectors.partitioningBy(
                                        known -> Authority.lineageOf(known).equals(lineage)));
        List<X509Certificate> own = isOwn.getOrDefault(true, List.of());
        return own.isEmpty() || newest(own) > newest(later)
                ? controlCaCertificate
                : announced + Pem.encode(isOwn.getOrDefault(false, List.of()));
    }

    private static int newest(List<X509Certificate> authorities) {
        return authorities.stream()
                .mapToInt(authority -> Authority.generationOf(authority.getSubjectX500Principal()))
                .max()
                .orElse(0);
    }
}
