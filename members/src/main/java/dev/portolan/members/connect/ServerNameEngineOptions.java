package dev.portolan.members.connect;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.spi.tls.DefaultSslContextFactory;
import io.vertx.core.spi.tls.SslContextFactory;

import java.util.List;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;

/**
 * TLS engines that send and verify a fixed server name instead of the URL's host. This implements a
 * kubeconfig's {@code tls-server-name}, which fabric8 ignores with Vert.x.
 */
final class ServerNameEngineOptions extends JdkSSLEngineOptions {
    private final String urlHost;
    private final String serverName;

    ServerNameEngineOptions(String urlHost, String serverName) {
        this.urlHost = urlHost;
        this.serverName = serverName;
    }

    @Override
    public JdkSSLEngineOptions copy() {
        return new ServerNameEngineOptions(urlHost, serverName);
    }

    @Override
    public SslContextFactory sslContextFactory() {
        return new DefaultSslContextFactory(SslProvider.JDK, false) {
            @Override
            public SslContext create() throws SSLException {
                return new FixedPeerContext(super.create());
            }
        };
    }

    /**
     * Replaces the peer host. With SNI alone, the JDK would also accept a certificate for the URL's
     * host.
     */
    private final class FixedPeerContext extends SslContext {
        private final SslContext delegate;

        FixedPeerContext(SslContext delegate) {
            this.delegate = delegate;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
            if (!urlHost.equalsIgnoreCase(host) && !urlHost.equalsIgnoreCase("[" + host + "]")) {
                // An HTTPS proxy keeps its own name.
                return delegate.newEngine(allocator, host, port);
            }
            SSLEngine engine = delegate.newEngine(allocator, serverName, port);
            // The JDK leaves names without a dot out of SNI.
            if (serverName.matches("[A-Za-z][A-Za-z0-9-]*")) {
                var parameters = engine.getSSLParameters();
                parameters.setServerNames(List.of(new SNIHostName(serverName)));
                engine.setSSLParameters(parameters);
            }
            return engine;
        }

        @Override
        public SSLEngine newEngine(ByteBufAllocator allocator) {
            return newEngine(allocator, urlHost, -1);
        }

        @Override
        public boolean isClient() {
            return true;
        }

        @Override
        public List<String> cipherSuites() {
            return delegate.cipherSuites();
        }

        @Override
        @SuppressWarnings("deprecation") // The method is abstract in SslContext.
        public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
            return delegate.applicationProtocolNegotiator();
        }

        @Override
        public SSLSessionContext sessionContext() {
            return delegate.sessionContext();
        }
    }
}
