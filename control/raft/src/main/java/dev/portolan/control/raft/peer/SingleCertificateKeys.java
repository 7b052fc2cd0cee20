package dev.portolan.control.raft.peer;

import org.jspecify.annotations.Nullable;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;

import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager that always presents the node's certificate. The JDK's default presents none if the
 * peer lists a different certificate authority, which hides the real cause of the failed handshake.
 */
final class SingleCertificateKeys extends X509ExtendedKeyManager {
    private static final String ALIAS = "node";

    private final NodeCredentials credentials;

    SingleCertificateKeys(NodeCredentials credentials) {
        this.credentials = credentials;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        for (String keyType : keyTypes) {
            if (matchesKeyType(keyType)) {
                return ALIAS;
            }
        }
        return null;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return matchesKeyType(keyType) ? ALIAS : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return credentials.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return credentials.key();
    }

    /** In TLS 1.3 the requested key type is the name of the key's algorithm. */
    private boolean matchesKeyType(String keyType) {
        return keyType.equals(credentials.key().getAlgorithm());
    }
}
