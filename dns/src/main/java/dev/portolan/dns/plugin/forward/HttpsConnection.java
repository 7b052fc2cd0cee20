package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.Question;
import dev.portolan.dns.wire.Reply;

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
 * A DNS over HTTPS connection (RFC 8484). Uses persistent HTTP/1.1, because one query at a time gains nothing from HTTP/2.
 */
final class HttpsConnection implements Connection {
    private static final String PATH = "/dns-query";
    private static final String TYPE = "application/dns-message";
    private static final int LONGEST_LINE = 8192;
    private static final int MOST_LINES = 100;
    private static final int LARGEST_MESSAGE = 65_535;

    private final Socket socket;
    private final DeadlineInput timed;
    private final String host;
    private final boolean post;
    private final InputStream input;
    private final OutputStream output;

    /**
 * Takes ownership of a connected socket.
 * @param host the name or address for the Host header
 * @param post whether to use POST instead of GET
 */
    HttpsConnection(Socket socket, String host, boolean post) throws IOException {
        this.socket = socket;
        this.timed = new DeadlineInput(socket);
        this.host = host.contains(":") ? "[" + host + "]" : host;
        this.post = post;
        this.input = new BufferedInputStream(timed);
        this.output = socket.getOutputStream();
    }

    @Override
    public Reply ask(Question question, Duration timeout, String source) throws IOException {
        timed.expireIn(timeout);
        var request = new ByteArrayOutputStream();
        request.writeBytes(head(question.bytes()).getBytes(StandardCharsets.US_ASCII));
        if (post) {
            request.writeBytes(question.bytes());
        }
        output.write(request.toByteArray());
        output.flush();
        byte[] answer = response();
        return question.read(answer, answer.length, source);
    }

    private String head(byte[] message) {
        String what =
                post
                        ? "POST " + PATH
                        : "GET "
                                + PATH
                                + "?dns="
                                + Base64.getUrlEncoder().withoutPadding().encodeToString(message);
        String body = post ? "Content-Type: %s\r\nContent-Length: %d\r\n" : "";
        return what
                + " HTTP/1.1\r\nHost: "
                + host
                + "\r\nAccept: "
                + TYPE
                + "\r\n"
                + body.formatted(TYPE, message.length)
                + "\r\n";
    }

    private byte[] response() throws IOException {
        String status = line();
        if (!status.matches("HTTP/1\\.1 200( .*)?")) {
            throw new IOException("unexpected HTTP status \"" + status + "\"");
        }
        int length = -1;
        boolean chunked = false;
        for (int lines = 0; lines < MOST_LINES; lines++) {
            String header = line().toLowerCase(Locale.ROOT);
            if (header.isEmpty()) {
                return chunked ? chunks() : body(length);
            }
            int colon = header.indexOf(':');
            String value = header.substring(colon + 1).strip();
            switch (header.substring(0, Math.max(0, colon))) {
                case "content-length" -> length = number(value, 10);
                case "transfer-encoding" -> chunked = value.equals("chunked");
                default -> {}
            }
        }
        throw new IOException("HTTP response has too many headers");
    }

    private byte[] chunks() throws IOException {
        var body = new ByteArrayOutputStream();
        while (body.size() <= LARGEST_MESSAGE) {
            int length = number(line().split(";", 2)[0].strip(), 16);
            body.writeBytes(body(length));
            if (!line().isEmpty()) {
                throw new IOException("HTTP response has a malformed chunk");
            }
            if (length == 0) {
                return body.toByteArray();
            }
        }
        throw new IOException("HTTP response exceeds the maximum DNS message size");
    }

    private byte[] body(int length) throws IOException {
        if (length < 0 || length > LARGEST_MESSAGE) {
            throw new IOException("HTTP response has a missing or invalid length: " + length + " bytes");
        }
        byte[] body = input.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("connection closed inside the HTTP response body");
        }
        return body;
    }

    private static int number(String text, int radix) throws IOException {
        try {
            return Integer.parseUnsignedInt(text, radix);
        } catch (NumberFormatException e) {
            throw new IOException("HTTP response has a malformed length \"" + text + "\"", e);
        }
    }

    private String line() throws IOException {
        var line = new StringBuilder();
        for (int b = input.read(); b != '\n'; b = input.read()) {
            if (b < 0) {
                throw new EOFException("connection closed before the HTTP response was complete");
            }
            if (line.length() == LONGEST_LINE) {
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
