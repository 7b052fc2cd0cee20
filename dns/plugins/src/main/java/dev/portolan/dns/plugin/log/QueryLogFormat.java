package dev.portolan.dns.plugin.log;

import dev.portolan.dns.plugin.DnsExchange;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parsed format of a query log line. {@code {name}} inserts a field of the query or response,
 * and {@code {/label}} inserts query metadata. Immutable.
 *
 * @param parts the literals and placeholders, with adjacent literals merged
 */
public record QueryLogFormat(List<Part> parts) {
    /** Printed for missing or empty metadata. */
    static final String EMPTY_VALUE = "-";

    /** The default format of CoreDNS. */
    static final String COMMON =
            "{remote}:{port} - {>id} \"{type} {class} {name} {proto} {size} {>do} {>bufsize}\""
                    + " {rcode} {>rflags} {rsize} {duration}";

    static final String COMBINED = COMMON + " \"{>opcode}\"";

    public QueryLogFormat {
        parts = List.copyOf(parts);
    }

    /** A literal or a placeholder. */
    public sealed interface Part {
        /** Literal text. */
        record Text(String text) implements Part {}

        record Field(QueryLogField field) implements Part {}

        /** A placeholder for the metadata that a plugin stored under a label. */
        record MetadataLabel(String label) implements Part {}
    }

    /** Parses a format. Unknown placeholders are treated as literal text. */
    public static QueryLogFormat parse(String format) {
        String rest = format.replace("{common}", COMMON).replace("{combined}", COMBINED);
        List<Part> parts = new ArrayList<>();
        var text = new StringBuilder();
        while (!rest.isEmpty()) {
            int close = rest.indexOf('}');
            int open = close < 0 ? -1 : rest.lastIndexOf('{', close);
            if (close < 0) {
                text.append(rest);
                break;
            }
            Optional<Part> part =
                    open < 0 ? Optional.empty() : parsePlaceholder(rest.substring(open + 1, close));
            if (part.isPresent()) {
                flushText(parts, text.append(rest, 0, open));
                parts.add(part.get());
            } else {
                text.append(rest, 0, close + 1);
            }
            rest = rest.substring(close + 1);
        }
        flushText(parts, text);
        return new QueryLogFormat(parts);
    }

    private static void flushText(List<Part> parts, StringBuilder text) {
        if (!text.isEmpty()) {
            parts.add(new Part.Text(text.toString()));
            text.setLength(0);
        }
    }

    private static Optional<Part> parsePlaceholder(String name) {
        return name.startsWith("/") && name.length() > 1
                ? Optional.of(new Part.MetadataLabel(name.substring(1)))
                : QueryLogField.find(name).map(Part.Field::new);
    }

    public String format(DnsExchange exchange) {
        var line = new StringBuilder(160);
        for (Part part : parts) {
            switch (part) {
                case Part.Text text -> line.append(text.text());
                case Part.Field field -> field.field().append(line, exchange);
                case Part.MetadataLabel metadata -> {
                    String value =
                            exchange.request().metadata().get(metadata.label()).orElse(EMPTY_VALUE);
                    line.append(value.isEmpty() ? EMPTY_VALUE : value);
                }
            }
        }
        return line.toString();
    }
}
