package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.Reply;
import dev.portolan.model.net.HostPort;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Locale;

/**
 * A DNS over HTTPS connection (RFC 8484). Uses persistent HTTP/1.1, because one query at a time
 * gains nothing from HTTP/2.
 */
final class HttpsUpstreamConnection implements UpstreamConnection {
    private static final String PATH = "/dns-query";
    private static final String MEDIA_TYPE = "application/dns-message";
    private static final int MAX_LINE_LENGTH = 8192;
    private static final int MAX_HEADERS = 100;
    private static final int MAX_MESSAGE_BYTES = 65_535;

    private final Socket socket;
    private final String host;
    private final boolean usePost;
    private final InputStream input;
    private final OutputStream output;

    /**
     * Takes ownership of a socket from {@link UpstreamDialer}.
     *
     * @param host the name or address for the Host header
     * @param usePost whether to use POST instead of GET
     */
    HttpsUpstreamConnection(Socket socket, String host, boolean usePost) throws IOException {
        this.socket = socket;
        this.host = HostPort.urlHost(host);
        this.usePost = usePost;
        this.input = new BufferedInputStream(socket.getInputStream());
        this.output = socket.getOutputStream();
    }

    @Override
    public Reply exchange(UpstreamQuery upstreamQuery, Duration timeout, String source)
            throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        var request = new ByteArrayOutputStream();
        request.writeBytes(requestHead(upstreamQuery.bytes()).getBytes(StandardCharsets.US_ASCII));
        if (usePost) {
            request.writeBytes(upstreamQuery.bytes());
        }
        output.write(request.toByteArray());
        output.flush();
        byte[] responseBytes = readResponse();
        return upstreamQuery.parseResponse(responseBytes, responseBytes.length, source);
    }

    private String requestHead(byte[] message) {
        String methodAndTarget =
                usePost
                        ? "POST " + PATH
                        : "GET "
                                + PATH
                                + "?dns="
                                + Base64.getUrlEncoder().withoutPadding().encodeToString(message);
        String contentHeaders = usePost ? "Content-Type: %s\r\nContent-Length: %d\r\n" : "";
        return methodAndTarget
                + " HTTP/1.1\r\nHost: "
                + host
                + "\r\nAccept: "
                + MEDIA_TYPE
                + "\r\n"
                + contentHeaders.formatted(MEDIA_TYPE, message.length)
                + "\r\n";
    }

    private byte[] readResponse() throws IOException {
        String status = readLine();
        if (!status.matches("HTTP/1\\.1 200( .*)?")) {
            throw new IOException("unexpected HTTP status \"" + status + "\"");
        }
        int length = -1;
        boolean chunked = false;
        for (int lines = 0; lines < MAX_HEADERS; lines++) {
            String header = readLine().toLowerCase(Locale.ROOT);
            if (header.isEmpty()) {
                return chunked ? readChunkedBody() : readBody(length);
            }
            int colon = header.indexOf(':');
            String value = header.substring(colon + 1).strip();
            switch (header.substring(0, Math.max(0, colon))) {
                case "content-length" -> length = parseLength(value, 10);
                case "transfer-encoding" -> chunked = value.equals("chunked");
                default -> {}
            }
        }
        throw new IOException("HTTP response has too many headers");
    }

    private byte[] readChunkedBody() throws IOException {
        var body = new ByteArrayOutputStream();
        while (body.size() <= MAX_MESSAGE_BYTES) {
            int length = parseLength(readLine().split(";", 2)[0].strip(), 16);
            body.writeBytes(readBody(length));
            if (!readLine().isEmpty()) {
                throw new IOException("HTTP response has a malformed chunk");
            }
            if (length == 0) {
                return body.toByteArray();
            }
        }
        throw new IOException("HTTP response exceeds the maximum DNS message size");
    }

    private byte[] readBody(int length) throws IOException {
        if (length < 0 || length > MAX_MESSAGE_BYTES) {
            throw new IOException(
                    "HTTP response has a missing or invalid length: " + length + " bytes");
        }
        byte[] body = input.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("connection closed inside the HTTP response body");
        }
        return body;
    }

    private static int parseLength(String text, int radix) throws IOException {
        try {
            return Integer.parseUnsignedInt(text, radix);
        } catch (NumberFormatException e) {
            throw new IOException("HTTP response has a malformed length \"" + text + "\"", e);
        }
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int b = input.read(); b != '\n'; b = input.read()) {
            if (b < 0) {
                throw new EOFException("connection closed before the HTTP response was complete");
            }
            if (line.length() == MAX_LINE_LENGTH) {
                throw new IOException("HTTP response line is too long");
            }
            if (b != '\r') {
                line.append((char) b);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
