package dev.portolan.daemon.node;

import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.IssuedCertificate;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.members.pull.LeaderRelay;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.net.TlsIdentity;

import java.net.URI;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The certificate with which a follower asks the leader for a tunnel. Every node issues its own.
 */
record RelayIdentity(CertificateAuthority authority, NodeName node, Optional<String> peerHost)
        implements LeaderRelay.NodeIdentity {
    /** Raft peers, the Kubernetes API and gRPC all reject a name with this prefix. */
    private static final String PREFIX = "portolan://control/tunnels/relay/";

    static RelayIdentity of(CertificateAuthority authority, ControlOptions options) {
        return new RelayIdentity(
                authority,
                options.nodeId(),
                options.peers().stream()
                        .filter(peer -> peer.node().equals(options.nodeId()))
                        .map(NodeAddress::host)
                        .findFirst());
    }

    @Override
    public TlsIdentity certificate() {
        IssuedCertificate issued = authority.issueNode(URI.create(PREFIX + node));
        return TlsIdentity.parse(
                "the relay certificate", issued.certificatePem(), issued.privateKeyPem());
    }

    @Override
    public String authorityPem() {
        return authority.certificatePem();
    }

    @Override
    public boolean isControlNode(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names != null
                    && names.stream()
                            .anyMatch(name -> String.valueOf(name.getLast()).startsWith(PREFIX));
        } catch (CertificateParsingException unreadable) {
            return false;
        }
    }
}
