package dev.portolan.model.net;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.HexFormat;

/**
 * The encoding of gRPC's status message, which escapes only {@code %} and what is not printable
 * ASCII. Vert.x also escapes punctuation, which Node.js clients do not decode, and reads {@code +}
 * as a space.
 */
public final class GrpcStatusMessage {
    public static final String TRAILER = "grpc-message";

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private GrpcStatusMessage() {}

    /** Returns the trailer's value, which HTTP/2 forbids to begin or end with a space. */
    public static String encode(String message) {
        var encoded = new StringBuilder();
        for (byte b : message.strip().getBytes(UTF_8)) {
            if (b >= ' ' && b <= '~' && b != '%') {
                encoded.append((char) b);
            } else {
                encoded.append('%').append(HEX.toHexDigits(b));
            }
        }
        return encoded.toString();
    }

    /** Returns the message, or the value itself if that is malformed. */
    public static String decode(String value) {
        try {
            return URLDecoder.decode(value.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return value;
        }
    }
}
