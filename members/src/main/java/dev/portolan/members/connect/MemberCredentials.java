package dev.portolan.members.connect;

import java.util.Optional;

/**
 * What opens a member's API: a bearer token, a client certificate with its key, or a user's name
 * and password, and the authority that signed the server's certificate. All PEM.
 *
 * @param caCertificate empty where the system's authorities are to be trusted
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
        @Override
        public String toString() {
            return "ClientCertificate[key not shown]";
        }
    }

    /** The credentials for HTTP basic authentication (RFC 7617). */
    public record BasicAuth(String user, String password) {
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
