package dev.portolan.api.security;

import dev.portolan.model.net.TlsIdentity;

import org.jspecify.annotations.Nullable;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A key manager for {@link SSLEngine}s that selects the certificate on each handshake, so renewals
 * need no restart. Thread-safe.
 */
public final class TlsKeySelector extends X509ExtendedKeyManager {
    /**
     * The JDK fetches the key and the chain by alias in separate calls, so an alias must stay valid
     * across a renewal.
     */
    private static final int MAX_CACHED_ALIASES = 8;

    private final Function<SSLEngine, TlsIdentity> selector;

    // guarded by this
    private final LinkedHashMap<String, TlsIdentity> byAlias = new LinkedHashMap<>();

    /**
     * @param selector runs on an event loop during the handshake
     */
    public TlsKeySelector(Function<SSLEngine, TlsIdentity> selector) {
        this.selector = selector;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, SSLEngine engine) {
        return chooseAlias(List.of(keyType), engine);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, SSLEngine engine) {
        return chooseAlias(List.of(keyTypes), engine);
    }

    private synchronized @Nullable String chooseAlias(List<String> keyTypes, SSLEngine engine) {
        TlsIdentity identity = selector.apply(engine);
        if (!keyTypes.contains(identity.key().getAlgorithm())) {
            return null;
        }
        String alias = HexFormat.of().formatHex(identity.leaf().getSignature());
        byAlias.putLast(alias, identity);
        if (byAlias.size() > MAX_CACHED_ALIASES) {
            byAlias.pollFirstEntry();
        }
        return alias;
    }

    @Override
    public synchronized X509Certificate @Nullable [] getCertificateChain(String alias) {
        TlsIdentity identity = byAlias.get(alias);
        return identity == null ? null : identity.chain().toArray(X509Certificate[]::new);
    }

    @Override
    public synchronized @Nullable PrivateKey getPrivateKey(String alias) {
        TlsIdentity identity = byAlias.get(alias);
        return identity == null ? null : identity.key();
    }

    @Override
    public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[0];
    }

    @Override
    public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        return new String[0];
    }

    @Override
    public String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, Socket socket) {
        throw new UnsupportedOperationException("only for SSLEngine");
    }

    @Override
    public String chooseServerAlias(String keyType, Principal @Nullable [] issuers, Socket socket) {
        throw new UnsupportedOperationException("only for SSLEngine");
    }
}
