package dev.portolan.dns.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.dns.plugin.ServerContext.HttpContent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A minimal HTTP/1.1 server for the health, readiness and metrics pages, with one request per
 * connection (RFC 9112). The JDK's server cannot evict connections that send nothing, and Vert.x
 * would slow the start of a plain DNS server. Thread-safe.
 */
final class PageListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PageListener.class);
    private static final int BACKLOG = 128;
    private static final int MAX_HEAD_BYTES = 16 * 1024;
    private static final Duration ACCEPT_BACKOFF = Duration.ofMillis(100);
    private static final Pattern REQUEST_LINE =
            Pattern.compile("([A-Z]+) (?:http://[^/ ]*)?(/[^? ]*+)[^ ]* HTTP/1\\.[01]\r?\n");

    private final Map<String, Supplier<HttpContent>> pages = new ConcurrentHashMap<>();
    private final ServerSocket socket;
    private final Thread acceptor;

    /**
     * Binds the address and starts to accept connections.
     *
     * @param connections runs each connection, and may interrupt its thread to close it
     */
    PageListener(InetSocketAddress address, Executor connections) throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException(address.getHostString());
        }
        socket = new ServerSocket(address.getPort(), BACKLOG, address.getAddress());
        acceptor = Thread.ofPlatform().daemon().name("dns-pages").start(() -> accept(connections));
    }

    InetSocketAddress address() {
        return (InetSocketAddress) socket.getLocalSocketAddress();
    }

    void serve(String path, Supplier<HttpContent> content) {
        pages.put(path, content);
    }

    private void accept(Executor connections) {
        while (!socket.isClosed()) {
            try {
                Socket connection = socket.accept();
                connections.execute(() -> answer(connection));
            } catch (IOException e) {
                if (!socket.isClosed()) {
                    LOG.warn("event=dns-page-accept-failed reason=\"{}\"", e.toString());
                    LockSupport.parkNanos(ACCEPT_BACKOFF.toNanos());
                }
            }
        }
    }

    private void answer(Socket connection) {
        try (connection) {
            var input = new BufferedInputStream(connection.getInputStream());
            Matcher request = REQUEST_LINE.matcher(readHead(input));
            boolean valid = request.lookingAt();
            HttpContent content =
                    valid
                            ? pages.getOrDefault(
                                            request.group(2),
                                            () -> HttpContent.text(404, "not found\n"))
                                    .get()
                            : HttpContent.text(400, "bad request\n");
            write(
                    content,
                    !valid || !request.group(1).equals("HEAD"),
                    connection.getOutputStream());
            // Closing with an unread request body would reset the connection and lose the response.
            connection.shutdownOutput();
            var _ = input.readNBytes(MAX_HEAD_BYTES);
        } catch (IOException e) {
            LOG.debug("event=dns-page-connection-lost reason=\"{}\"", e.toString());
        }
    }

    /** Returns the request line and the headers; empty if they are incomplete or too long. */
    private static String readHead(InputStream input) throws IOException {
        var head = new StringBuilder();
        int previous = 0;
        for (int next = input.read();
                next >= 0 && head.length() < MAX_HEAD_BYTES;
                next = input.read()) {
            if (next == '\n' && previous == '\n') {
                return head.toString();
            }
            head.append((char) next);
            previous = next == '\r' ? previous : next;
        }
        return "";
    }

    private static void write(HttpContent content, boolean withBody, OutputStream output)
            throws IOException {
        byte[] body = content.body().getBytes(UTF_8);
        String head =
                "HTTP/1.1 %s %s\r\nContent-Type: %s\r\nContent-Length: %s\r\nConnection: close\r\n\r\n"
                        .formatted(
                                content.status(),
                                content.status() == 200 ? "OK" : "Error",
                                content.contentType(),
                                body.length);
        output.write(head.getBytes(UTF_8));
        if (withBody) {
            output.write(body);
        }
    }

    /** Returns once the port is free again. */
    @Override
    public void close() {
        try {
            socket.close();
            acceptor.join();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
