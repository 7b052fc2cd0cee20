package dev.portolan.replication.mover;

import dev.portolan.members.credentials.MemberAuthority;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.net.Authority;
import dev.portolan.model.net.Pem;
import dev.portolan.model.net.TlsIdentity;

import java.time.Instant;

/**
 * An authority for volume agents that run in this process, as in the demo. For real members, the
 * leader issues the certificates; see {@link MemberAuthority#VOLUMES}.
 */
public record PeerAuthority(Authority authority) {
    public static PeerAuthority create(Instant now) {
        return new PeerAuthority(Authority.create("Portolan volumes", now));
    }

    /** The PEM texts that the agents of one member need. */
    public record MemberCredentials(String authority, String certificate, String key) {
        public PeerTls tls() {
            return PeerTls.fromPem(authority, certificate, key);
        }

        /** Omits the private key, so that it cannot reach a log. */
        @Override
        public String toString() {
            return "MemberCredentials";
        }
    }

    /** Issues a certificate, with a new key, for the agents of a member. */
    public MemberCredentials issue(ClusterName member, Instant now) {
        TlsIdentity issued = authority.issue(MemberAuthority.volumeProfile(member, now, authority));
        return new MemberCredentials(
                authority.trustedPem(now), Pem.encode(issued.chain()), Pem.encode(issued.key()));
    }
}
