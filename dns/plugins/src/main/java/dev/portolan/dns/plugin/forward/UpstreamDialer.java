package dev.portolan.dns.plugin.forward;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens TCP and TLS connections to upstreams.
 *
 * @param localAddress the address to bind; port 0 selects an ephemeral port
 */
record UpstreamDialer(InetSocketAddress localAddress, Optional<SSLSocketFactory> tls) {
    /**
     * Connects to an upstream and, if its protocol needs TLS, completes the handshake.
     *
     * @param timeout the timeout for connecting and then for the whole handshake
     * @return a {@link DeadlineSocket}, or a TLS socket on top of one
     * @throws IOException if connecting or certificate verification fails
     */
    Socket dial(UpstreamAddress upstream, Duration timeout) throws IOException {
        var socket = new DeadlineSocket();
        try {
            socket.bind(localAddress);
            socket.connect(upstream.socketAddress(), (int) timeout.toMillis());
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            return upstream.protocol().isSecure() ? startTls(socket, upstream) : socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private Socket startTls(Socket socket, UpstreamAddress upstream) throws IOException {
        var tlsSocket =
                (SSLSocket)
                        tls.orElseThrow()
                                .createSocket(
                                        socket,
                                        upstream.tlsPeerName(),
                                        upstream.address().port(),
                                        true);
        SSLParameters parameters = tlsSocket.getSSLParameters();
        // DNS over TLS verifies host names as HTTPS does (RFC 8310 §8.1).
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (upstream.protocol() == UpstreamAddress.Protocol.HTTPS) {
            parameters.setApplicationProtocols(new String[] {"http/1.1"});
        }
        tlsSocket.setSSLParameters(parameters);
        tlsSocket.startHandshake();
        return tlsSocket;
    }
}
