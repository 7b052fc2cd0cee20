package dev.portolan.model.net;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A parsed reference to a container image.
 *
 * @param repository the full name, such as {@code docker.io/library/nginx} for {@code nginx}
 * @param digest the digest, such as {@code sha256:…}
 */
public record ImageReference(String repository, Optional<String> tag, Optional<String> digest) {
    private static final String DOCKER_HUB = "docker.io";
    private static final int MAX_LENGTH = 512;
    private static final int MAX_NAME_LENGTH = 255;
    private static final Pattern REFERENCE =
            Pattern.compile(
                    "(?<name>(?:[A-Za-z0-9][-A-Za-z0-9.]*+(?::\\d++)?/)?[a-z0-9](?:[-a-z0-9._/]*[a-z0-9])?)"
                        + "(?::(?<tag>\\w[-\\w.]{0,127}+))?(?:@(?<digest>\\w++:\\p{XDigit}{32,}))?");

    /** Parses a reference as container runtimes do; empty if it is invalid. */
    public static Optional<ImageReference> parse(String image) {
        Matcher reference = REFERENCE.matcher(image);
        if (image.length() > MAX_LENGTH
                || !reference.matches()
                || reference.end("name") > MAX_NAME_LENGTH) {
            return Optional.empty();
        }
        String name = reference.group("name");
        if (Stream.of("/.", "./", "//").anyMatch(name::contains)) {
            return Optional.empty();
        }
        String host = registryOf(name);
        String path = host.isEmpty() ? name : name.substring(host.length() + 1);
        boolean isHub = Set.of("", DOCKER_HUB, "index." + DOCKER_HUB).contains(host);
        return Optional.of(
                new ImageReference(
                        isHub ? DOCKER_HUB + (path.contains("/") ? "/" : "/library/") + path : name,
                        Optional.ofNullable(reference.group("tag")),
                        Optional.ofNullable(reference.group("digest"))));
    }

    /** Returns the first component of a name if it looks like a host, and else an empty string. */
    public static String registryOf(String name) {
        String first = name.substring(0, Math.max(0, name.indexOf('/')));
        return first.equals("localhost")
                        || first.chars()
                                .anyMatch(c -> c == '.' || c == ':' || Character.isUpperCase(c))
                ? first
                : "";
    }

    /** Returns true if the repository is one of these, or lies below one. */
    public boolean isIn(List<String> repositories) {
        return repositories.stream()
                .anyMatch(parent -> (repository + "/").startsWith(parent + "/"));
    }

    /**
     * Returns true for a valid reference with the tag {@code latest}, or without tag and digest.
     */
    public static boolean meansLatest(String image) {
        return parse(image)
                .filter(found -> found.tag().map("latest"::equals).orElse(found.digest().isEmpty()))
                .isPresent();
    }
}
