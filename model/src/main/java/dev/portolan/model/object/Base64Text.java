package dev.portolan.model.object;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * Base64 encoding (RFC 4648) of UTF-8 text in Secrets and kubeconfigs. Decoding accepts line
 * breaks.
 */
public final class Base64Text {
    private Base64Text() {}

    /**
     * @param location the source of the value, as a prefix for the error message
     * @throws IllegalArgumentException if the value is not base64
     */
    public static String decode(String location, String encoded) {
        try {
            return new String(Base64.getMimeDecoder().decode(encoded), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(location + ": is not base64", e);
        }
    }

    public static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
