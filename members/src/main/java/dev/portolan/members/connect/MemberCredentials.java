package dev.portolan.members.connect;

import dev.portolan.model.net.TlsIdentity;
import dev.portolan.model.object.Base64Text;

import java.util.Optional;

/**
 * The credentials for a member cluster's API server: a bearer token, a client certificate, or a
 * user name and password.
 *
 * @param caCertificate the server's certificate authority in PEM; empty to use the system trust
 *     store
 * @param serverName the name in the server's certificate; empty for the endpoint's host
 */
public record MemberCredentials(
        Optional<String> caCertificate,
        Optional<String> token,
        Optional<ClientCertificate> clientCertificate,
        Optional<BasicAuth> basicAuth,
        Optional<String> serverName) {
    /** Creates credentials without basic authentication. */
    public MemberCredentials(
            Optional<String> caCertificate,
            Optional<String> token,
            Optional<ClientCertificate> clientCertificate) {
        this(caCertificate, token, clientCertificate, Optional.empty(), Optional.empty());
    }

    /** A client certificate and its private key, both in PEM format. */
    public record ClientCertificate(String certificate, String key) {
        TlsIdentity identity() {
            return TlsIdentity.parse("the client certificate", certificate, key);
        }

        @Override
        public String toString() {
            return "ClientCertificate[key not shown]";
        }
    }

    /** The credentials for HTTP basic authentication (RFC 7617). */
    public record BasicAuth(String user, String password) {
        String header() {
            return "Basic " + Base64Text.encode(user + ":" + password);
        }

        @Override
        public String toString() {
            return "BasicAuth[user=" + user + ", password not shown]";
        }
    }

    @Override
    public String toString() {
        return "MemberCredentials[not shown]";
    }
}
