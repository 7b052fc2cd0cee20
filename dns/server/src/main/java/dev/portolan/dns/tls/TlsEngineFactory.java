package dev.portolan.dns.tls;

import dev.portolan.model.net.TlsIdentity;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.ReferenceCountUtil;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Creates server-side TLS engines. Uses BoringSSL if its native library is available, because its
 * handshakes cost a fraction of the JDK's.
 *
 * @param boringSslContext the BoringSSL context, or empty to use the JDK
 */
record TlsEngineFactory(
        DnsTlsCredentials credentials,
        TlsClientAuthMode clientAuth,
        Optional<SslContext> boringSslContext) {
    private static final Logger log = LoggerFactory.getLogger(TlsEngineFactory.class);
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");
    private static final Cleaner CLEANER = Cleaner.create();

    /**
     * Creates a factory for the fastest available TLS implementation.
     *
     * @throws IOException if the certificate type is not supported
     */
    static TlsEngineFactory of(DnsTlsCredentials credentials, TlsClientAuthMode clientAuth)
            throws IOException {
        if (!OpenSsl.isAvailable()) {
            log.info(
                    "event=dns-tls-engine library=jdk detail=\"{}\"",
                    OpenSsl.unavailabilityCause().toString());
            return new TlsEngineFactory(credentials, clientAuth, Optional.empty());
        }
        SslContext context = createBoringSslContext(credentials, clientAuth);
        var factory = new TlsEngineFactory(credentials, clientAuth, Optional.of(context));
        // Each engine retains the context, so open connections outlive a rotation.
        CLEANER.register(factory, () -> ReferenceCountUtil.release(context));
        return factory;
    }

    private static SslContext createBoringSslContext(
            DnsTlsCredentials credentials, TlsClientAuthMode clientAuth) throws SSLException {
        return SslContextBuilder.forServer(
                        credentials.keyManager().getPrivateKey(TlsIdentity.ALIAS),
                        credentials.keyManager().getCertificateChain(TlsIdentity.ALIAS))
                .sslProvider(SslProvider.OPENSSL_REFCNT)
                .protocols(PROTOCOLS)
                .trustManager(credentials.trustManager())
                .clientAuth(
                        switch (clientAuth.requirement()) {
                            case NONE -> ClientAuth.NONE;
                            case OPTIONAL -> ClientAuth.OPTIONAL;
                            case REQUIRED -> ClientAuth.REQUIRE;
                        })
                .build();
    }

    /**
     * Creates the engine for one connection. The caller must release it if it is reference-counted.
     */
    SSLEngine newEngine() {
        if (boringSslContext.isPresent()) {
            try {
                return boringSslContext.get().newEngine(ByteBufAllocator.DEFAULT);
            } finally {
                Reference.reachabilityFence(this);
            }
        }
        SSLEngine engine = credentials.context().createSSLEngine();
        engine.setUseClientMode(false);
        switch (clientAuth.requirement()) {
            case NONE -> {}
            case OPTIONAL -> engine.setWantClientAuth(true);
            case REQUIRED -> engine.setNeedClientAuth(true);
        }
        return engine;
    }
}
