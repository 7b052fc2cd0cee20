package dev.portolan.dns.plugin.log;

import dev.portolan.dns.plugin.Exchange;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parsed format of a query log line. {@code {name}} inserts a field of the query or response, and {@code {/label}} inserts query metadata. Immutable.
 * @param parts the literals and placeholders, with adjacent literals merged
 */
public record LogFormat(List<Part> parts) {
    /**
 * Printed for missing or empty metadata.
 */
    static final String NOTHING = "-";

    /**
 * The default format of CoreDNS.
 */
    static final String COMMON =
            "{remote}:{port} - {>id} \"{type} {class} {name} {proto} {size} {>do} {>bufsize}\""
                    + " {rcode} {>rflags} {rsize} {duration}";

    static final String COMBINED = COMMON + " \"{>opcode}\"";

    public LogFormat {
        parts = List.copyOf(parts);
    }

    /**
 * A literal or a placeholder.
 */
    public sealed interface Part {
        /**
 * Literal text.
 */
        record Text(String text) implements Part {}

        record Field(LogField field) implements Part {}

        /**
 * A placeholder for the metadata that a plugin stored under a label.
 */
        record Known(String label) implements Part {}
    }

    /**
 * Parses a format. Unknown placeholders are treated as literal text.
 */
    public static LogFormat parse(String format) {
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
                    open < 0 ? Optional.empty() : placeholder(rest.substring(open + 1, close));
            if (part.isPresent()) {
                addText(parts, text.append(rest, 0, open));
                parts.add(part.get());
            } else {
                text.append(rest, 0, close + 1);
            }
            rest = rest.substring(close + 1);
        }
        addText(parts, text);
        return new LogFormat(parts);
    }

    private static void addText(List<Part> parts, StringBuilder text) {
        if (!text.isEmpty()) {
            parts.add(new Part.Text(text.toString()));
            text.setLength(0);
        }
    }

    private static Optional<Part> placeholder(String name) {
        return name.startsWith("/") && name.length() > 1
                ? Optional.of(new Part.Known(name.substring(1)))
                : LogField.named(name).map(Part.Field::new);
    }

    public String fill(Exchange exchange) {
        var line = new StringBuilder(160);
        for (Part part : parts) {
            switch (part) {
                case Part.Text text -> line.append(text.text());
                case Part.Field field -> field.field().append(line, exchange);
                case Part.Known known -> {
                    String value = exchange.request().metadata().get(known.label()).orElse(NOTHING);
                    line.append(value.isEmpty() ? NOTHING : value);
                }
            }
        }
        return line.toString();
    }
}
