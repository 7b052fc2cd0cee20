package dev.portolan.interpreters.cel;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Splitter;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kubernetes' URL library. A URL is absolute, or an absolute path. */
final class UrlFunctions {
    private static final Pattern SYNTAX =
            Pattern.compile(
                    "(?:([a-zA-Z][a-zA-Z0-9+.-]*+):(?://(?:[^/?#@ ]*+@)?+((\\[[^]/]*+]|[^\\[/?#:"
                        + " \\\\^`{|}]*+)(?::(\\d*+))?+)(?=[/?#]|\\z)|(?!//))|(?=/))([^?#]*+)(?:\\?([^#]*+))?+(?:#.*+)?+");
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final com.google.common.escape.Escaper PATH =
            new com.google.common.net.PercentEscaper("-._~!$&'()*+,;=:@/[]%", false);

    /** A well-formed URL. */
    record Url(String text) implements OpaqueValue {
        @Override
        public String typeName() {
            return "URL";
        }
    }

    private UrlFunctions() {}

    static void addTo(CelLibrary library) {
        library.addParser("url(string): URL", a -> parse(a.text(0)));
        library.addSyntaxTest("isURL(string): bool", a -> parse(a.text(0)));
        library.addParser("URL.getScheme(): string", part(1, Ascii::toLowerCase));
        library.addParser("URL.getHost(): string", part(2, host -> host));
        library.addParser("URL.getHostname(): string", part(3, UrlFunctions::withoutBrackets));
        library.addParser("URL.getPort(): string", part(4, port -> port));
        library.addParser("URL.getEscapedPath(): string", part(5, UrlFunctions::escape));
        library.addParser("URL.getQuery(): map<list<string>>", part(6, UrlFunctions::query));
    }

    static Url parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()
                || CONTROL.matcher(text).find()
                || BAD_ESCAPE.matcher(parts.group(5)).find()) {
            throw new CelException(
                    "URL parse error during conversion from string: parse \""
                            + text
                            + "\": invalid URI for request");
        }
        return new Url(text);
    }

    private static CelOverload.Body part(int group, Function<String, Object> convert) {
        return a -> {
            String part =
                    SYNTAX.matcher(a.get(0, Url.class).text())
                            .results()
                            .findFirst()
                            .orElseThrow()
                            .group(group);
            a.budget().allocateElements(part == null ? 0 : part.length());
            return convert.apply(part == null ? "" : part);
        };
    }

    private static String withoutBrackets(String host) {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private static String escape(String path) {
        return path.startsWith("/") ? PATH.escape(new String(path.getBytes(UTF_8), UTF_8)) : "";
    }

    private static Map<String, List<String>> query(String query) {
        Map<String, List<String>> values = new LinkedHashMap<>();
        for (String pair : Splitter.on('&').omitEmptyStrings().split(query)) {
            if (!pair.contains(";") && !BAD_ESCAPE.matcher(pair).find()) {
                List<String> sides = Splitter.on('=').limit(2).splitToList(pair);
                values.computeIfAbsent(decode(sides.getFirst()), _ -> new ArrayList<>())
                        .add(sides.size() == 1 ? "" : decode(sides.getLast()));
            }
        }
        return values;
    }

    private static String decode(String text) {
        byte[] bytes = text.replace('+', ' ').getBytes(UTF_8);
        int length = 0;
        int next = 0;
        while (next < bytes.length) {
            byte value = bytes[next++];
            if (value == '%') {
                value = (byte) Integer.parseInt(new String(bytes, next, 2, UTF_8), 16);
                next += 2;
            }
            bytes[length++] = value;
        }
        return new String(bytes, 0, length, UTF_8);
    }
}
