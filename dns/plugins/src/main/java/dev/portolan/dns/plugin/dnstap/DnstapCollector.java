package dev.portolan.dns.plugin.dnstap;

import dev.portolan.model.net.HostPort;

import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** The address and transport of a process that receives dnstap messages. */
sealed interface DnstapCollector {
    /** Opens a connection, blocking until it is established or fails. */
    Connection connect(Duration timeout) throws IOException;

    /** An open connection. Another thread may close {@code socket} to abort blocked I/O. */
    record Connection(InputStream input, OutputStream output, Closeable socket) {}

    /** A collector on a Unix domain socket. */
    record UnixSocket(Path path) implements DnstapCollector {
        @Override
        public Connection connect(Duration timeout) throws IOException {
            var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
            try {
                channel.connect(UnixDomainSocketAddress.of(path));
                return new Connection(
                        Channels.newInputStream(channel),
                        Channels.newOutputStream(channel),
                        channel);
            } catch (IOException | RuntimeException e) {
                channel.close();
                throw e;
            }
        }

        @Override
        public String toString() {
            return path.toString();
        }
    }

    /**
     * A collector reached over TCP.
     *
     * @param sendBufferBytes the size of the kernel's send buffer
     */
    record Tcp(String host, int port, int sendBufferBytes) implements DnstapCollector {
        @Override
        public Connection connect(Duration timeout) throws IOException {
            Socket socket = dial(timeout);
            return new Connection(socket.getInputStream(), socket.getOutputStream(), socket);
        }

        private Socket dial(Duration timeout) throws IOException {
            var socket = new Socket();
            try {
                socket.setSendBufferSize(sendBufferBytes);
                socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
                return socket;
            } catch (IOException | RuntimeException e) {
                socket.close();
                throw e;
            }
        }

        @Override
        public String toString() {
            return "tcp://" + HostPort.urlHost(host) + ":" + port;
        }
    }

    /**
     * A collector reached over TLS.
     *
     * @param verifyCertificate whether its certificate must be trusted and match the host name
     */
    record Tls(Tcp tcp, boolean verifyCertificate) implements DnstapCollector {
        @Override
        public Connection connect(Duration timeout) throws IOException {
            Socket plain = tcp.dial(timeout);
            try {
                plain.setSoTimeout((int) timeout.toMillis());
                var socket =
                        (SSLSocket)
                                socketFactory().createSocket(plain, tcp.host(), tcp.port(), true);
                if (verifyCertificate) {
                    SSLParameters parameters = socket.getSSLParameters();
                    parameters.setEndpointIdentificationAlgorithm("HTTPS");
                    socket.setSSLParameters(parameters);
                }
                socket.startHandshake();
                socket.setSoTimeout(0);
                // Hand out the plain socket for closing: closing the TLS socket can block behind a
                // stuck write.
                return new Connection(socket.getInputStream(), socket.getOutputStream(), plain);
            } catch (IOException | RuntimeException e) {
                plain.close();
                throw e;
            }
        }

        private SSLSocketFactory socketFactory() throws IOException {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(
                        null,
                        verifyCertificate
                                ? null
                                : InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                        null);
                return context.getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IOException("cannot set up TLS for " + this, e);
            }
        }

        @Override
        public String toString() {
            return tcp.toString().replace("tcp:", "tls:");
        }
    }
}
