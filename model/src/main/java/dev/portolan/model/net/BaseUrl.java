package dev.portolan.model.net;

import com.google.common.base.CharMatcher;

import java.net.URI;
import java.net.URISyntaxException;

/** Parses the address of an HTTP API, to which paths are appended. */
public final class BaseUrl {
    private static final int MAX_PORT = 65_535;

    private BaseUrl() {}

    /**
     * Returns the URL without a final slash.
     *
     * @throws IllegalArgumentException without quoting the text, which may contain a password
     */
    public static URI parse(String text) {
        try {
            var url = new URI(CharMatcher.is('/').trimTrailingFrom(text));
            if (text.matches("https?://[^@?#]+")
                    && url.getHost() != null
                    && url.getPort() <= MAX_PORT) {
                return url;
            }
        } catch (URISyntaxException e) {
            // Reported below, like a URL of another form.
        }
        throw new IllegalArgumentException(
                "the URL must be http[s]://HOST[:PORT][/PATH], without a user, password or query");
    }
}
