package dev.portolan.interpreters.cel;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Kubernetes' library of named string formats, such as {@code format.dns1123Label()}. */
final class FormatFunctions {
    private static final int LABEL_CHARACTERS = 63;
    private static final int SUBDOMAIN_CHARACTERS = 253;
    private static final String LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final String SUBDOMAIN = LABEL + "(\\." + LABEL + ")*";
    private static final String DNS_1035_LABEL = "[a-z]([-a-z0-9]*[a-z0-9])?";
    private static final String NAME = "([A-Za-z0-9][-A-Za-z0-9_.]{0,61})?[A-Za-z0-9]";

    private static final Map<String, Format> FORMATS =
            byName(
                    matching("dns1123Label", LABEL, LABEL_CHARACTERS),
                    matching("dns1123Subdomain", SUBDOMAIN, SUBDOMAIN_CHARACTERS),
                    matching("dns1035Label", DNS_1035_LABEL, LABEL_CHARACTERS),
                    matching("dns1123LabelPrefix", LABEL + "-*", LABEL_CHARACTERS),
                    matching("dns1123SubdomainPrefix", SUBDOMAIN + "-*", SUBDOMAIN_CHARACTERS),
                    matching("dns1035LabelPrefix", DNS_1035_LABEL + "-*", LABEL_CHARACTERS),
                    matching(
                            "qualifiedName",
                            "((?=[^/]{1,253}/)" + SUBDOMAIN + "/)?" + NAME,
                            SUBDOMAIN_CHARACTERS + 1 + LABEL_CHARACTERS),
                    matching("labelValue", "(" + NAME + ")?", LABEL_CHARACTERS),
                    matching(
                            "uuid",
                            "\\p{XDigit}{8}(-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}",
                            LABEL_CHARACTERS),
                    parsedBy("uri", UrlFunctions::parse),
                    parsedBy(
                            "byte",
                            text ->
                                    Base64.getDecoder()
                                            .decode(text.length() % 4 == 0 ? text : "?")),
                    parsedBy("date", LocalDate::parse),
                    parsedBy("datetime", OffsetDateTime::parse));

    /** The cost of a check that may end in an exception with a stack trace. */
    private static final int CHECK_UNITS = 100;

    private record Format(String name, Function<String, Optional<String>> problem)
            implements OpaqueValue {
        @Override
        public String typeName() {
            return "Format";
        }
    }

    private FormatFunctions() {}

    static void addTo(CelLibrary library) {
        FORMATS.forEach(
                (name, format) -> library.add("format::" + name + "(): Format", _ -> format));
        library.add(
                "format::named(string): optional<Format>",
                a -> Optional.ofNullable(FORMATS.get(a.text(0))));
        library.add("Format.validate(string): optional<list<string>>", FormatFunctions::validate);
    }

    private static Optional<List<String>> validate(CelOverload.Arguments a) {
        a.budget().charge(CHECK_UNITS);
        return a.get(0, Format.class).problem().apply(a.text(1)).map(List::of);
    }

    private static Map<String, Format> byName(Format... formats) {
        return Stream.of(formats)
                .collect(Collectors.toUnmodifiableMap(Format::name, format -> format));
    }

    private static Format matching(String name, String regex, int maxCharacters) {
        Pattern pattern = Pattern.compile(regex);
        String mismatch =
                "must be a valid " + name + " (regex used for validation is '" + regex + "')";
        return new Format(
                name,
                text -> {
                    if (text.length() > maxCharacters) {
                        return Optional.of("must be no more than " + maxCharacters + " characters");
                    }
                    return pattern.matcher(text).matches()
                            ? Optional.empty()
                            : Optional.of(mismatch);
                });
    }

    private static Format parsedBy(String name, Function<String, Object> parser) {
        return new Format(
                name,
                text -> {
                    try {
                        var _ = parser.apply(text);
                        return Optional.empty();
                    } catch (CelException | IllegalArgumentException | DateTimeException _) {
                        return Optional.of("invalid " + name);
                    }
                });
    }
}
