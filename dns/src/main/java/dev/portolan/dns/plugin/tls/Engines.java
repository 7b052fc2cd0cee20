package dev.portolan.dns.plugin.tls;

import dev.portolan.model.net.TlsIdentity;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Creates server-side TLS engines. Uses BoringSSL if its native library is available, because its handshakes cost a fraction of the JDK's.
 * @param boring the BoringSSL context, or empty to use the JDK
 */
record Engines(Credentials credentials, ClientAuthentication clients, Optional<SslContext> boring) {
    private static final Logger log = LoggerFactory.getLogger(Engines.class);
    private static final List<String> PROTOCOLS = List.of("TLSv1.3", "TLSv1.2");

    /**
 * Creates a factory for the fastest available TLS implementation.
 * @throws IOException if the certificate type is not supported
 */
    static Engines of(Credentials credentials, ClientAuthentication clients) throws IOException {
        if (!OpenSsl.isAvailable()) {
            log.info(
                    "event=dns.tls.engine library=jdk detail=\"{}\"",
                    OpenSsl.unavailabilityCause().toString());
            return new Engines(credentials, clients, Optional.empty());
        }
        return new Engines(credentials, clients, Optional.of(boring(credentials, clients)));
    }

    private static SslContext boring(Credentials credentials, ClientAuthentication clients)
            throws SSLException {
        return SslContextBuilder.forServer(
                        credentials.key().getPrivateKey(TlsIdentity.ALIAS),
                        credentials.key().getCertificateChain(TlsIdentity.ALIAS))
                .sslProvider(SslProvider.OPENSSL_REFCNT)
                .protocols(PROTOCOLS)
                .trustManager(credentials.trust())
                .clientAuth(
                        switch (clients.asked()) {
                            case NO -> ClientAuth.NONE;
                            case IF_THERE -> ClientAuth.OPTIONAL;
                            case YES -> ClientAuth.REQUIRE;
                        })
                .build();
    }

    /**
 * Creates the engine for one connection. The caller must release it if it is reference-counted.
 */
    SSLEngine newEngine() {
        if (boring.isPresent()) {
            return boring.get().newEngine(ByteBufAllocator.DEFAULT);
        }
        SSLEngine engine = credentials.context().createSSLEngine();
        engine.setUseClientMode(false);
        switch (clients.asked()) {
            case NO -> {}
            case IF_THERE -> engine.setWantClientAuth(true);
            case YES -> engine.setNeedClientAuth(true);
        }
        return engine;
    }
}
