package dev.portolan.integrations.images;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpHeaders;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A challenge of a WWW-Authenticate header (RFC 9110, section 11.6.1). Pure.
 *
 * @param parameters the values, by their names in lower case
 */
record AuthChallenge(Map<String, String> parameters) {
    /** A scheme, or a parameter with a quoted or a plain value. */
    private static final Pattern ITEM =
            Pattern.compile(
                    "(?<name>[^\\s,=]++)(?:\\s*+=\\s*+(?<value>\"(?:[^\"\\\\]|\\\\.)*+\"|[^\\s,]*+))?");

    /** Returns the first challenge with a scheme. */
    static Optional<AuthChallenge> find(HttpHeaders headers, String scheme) {
        List<MatchResult> items =
                ITEM.matcher(String.join(",", headers.allValues("WWW-Authenticate")))
                        .results()
                        .dropWhile(item -> !item.group().equalsIgnoreCase(scheme))
                        .toList();
        Map<String, String> parameters =
                items.stream()
                        .skip(1)
                        .takeWhile(item -> item.group("value") != null)
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        item -> item.group("name").toLowerCase(Locale.ROOT),
                                        item -> unquote(item.group("value")),
                                        (first, _) -> first));
        return items.isEmpty() ? Optional.empty() : Optional.of(new AuthChallenge(parameters));
    }

    /** Returns the URL at which a bearer challenge offers a token to pull from a repository. */
    URI tokenUrl(String repository) {
        String realm = parameters.getOrDefault("realm", "");
        var url = new StringJoiner("&", realm + (realm.contains("?") ? "&" : "?"), "");
        Optional.ofNullable(parameters.get("service"))
                .ifPresent(service -> url.add("service=" + URLEncoder.encode(service, UTF_8)));
        for (String scope :
                parameters
                        .getOrDefault("scope", "repository:" + repository + ":pull")
                        .split(" ", -1)) {
            url.add("scope=" + URLEncoder.encode(scope, UTF_8));
        }
        return URI.create(url.toString());
    }

    private static String unquote(String value) {
        return value.replaceAll("^\"|\"$", "").replaceAll("\\\\(.)", "$1");
    }
}
