package dev.portolan.dns.plugin.template;

import com.google.re2j.Matcher;

import dev.portolan.dns.plugin.AddressText;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.template.Fields;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordClass;
import dev.portolan.dns.wire.RecordType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A query that matched a {@code template} directive. Serves as the context of its expressions and as the data ({@code .Name}, {@code .Group} and so on) of its Go templates. Not thread-safe.
 */
final class Match implements Fields {
    private final Request request;
    private final String zone;
    private final Query asked;
    private final List<String> parts;
    private final Map<String, Integer> names;
    private final Map<String, Object> variables = new HashMap<>();
    private @Nullable Map<String, Object> groups;

    /**
 * Creates a match.
 * @param asked the query, with a class or type of ANY replaced by the directive's
 * @param parts the whole regex match, followed by its capture groups
 * @param names the indexes of the named capture groups
 */
    private Match(
            Request request,
            String zone,
            Query asked,
            List<String> parts,
            Map<String, Integer> names) {
        this.request = request;
        this.zone = zone;
        this.asked = asked;
        this.parts = parts;
        this.names = names;
    }

    /**
 * Creates a match for a directive without a {@code match} line.
 */
    static Match ofAll(Request request, String zone, Query asked) {
        return new Match(request, zone, asked, List.of(asked.name().lowerCase()), Map.of());
    }

    /**
 * Creates a match with regex captures.
 * @param found a matcher that has just matched the query name
 */
    static Match of(Request request, String zone, Query asked, Matcher found) {
        List<String> parts = new ArrayList<>(found.groupCount() + 1);
        for (int group = 0; group <= found.groupCount(); group++) {
            parts.add(found.start(group) < 0 ? "" : found.group(group));
        }
        return new Match(request, zone, asked, parts, found.pattern().namedGroups());
    }

    Request request() {
        return request;
    }

    /**
 * Returns the directive's zone that contains the query name, in lower case.
 */
    String zone() {
        return zone;
    }

    String recordClass() {
        return RecordClass.name(asked.recordClass());
    }

    String type() {
        return RecordType.name(asked.type());
    }

    void keep(String variable, Object value) {
        variables.put(variable, value);
    }

    /**
 * Returns the value of a variable, which must have been set.
 */
    Object variable(String name) {
        return Optional.ofNullable(variables.get(name)).orElseThrow();
    }

    /**
 * Returns the text of a capture group by name or number, or an empty string if there is none.
 */
    String group(Object key) {
        return String.valueOf(groups().getOrDefault(key.toString(), ""));
    }

    private Map<String, Object> groups() {
        if (groups == null) {
            Map<String, Object> byName = new HashMap<>();
            for (int i = 0; i < parts.size(); i++) {
                byName.put(Integer.toString(i), parts.get(i));
            }
            names.forEach((name, group) -> byName.put(name, parts.get(group)));
            groups = byName;
        }
        return groups;
    }

    @Override
    public Optional<Object> field(String name) {
        return switch (name) {
            case "Name" -> Optional.of(asked.name().lowerCase());
            case "Zone" -> Optional.of(zone);
            case "Class" -> Optional.of(recordClass());
            case "Type" -> Optional.of(type());
            case "Match" -> Optional.of(parts);
            case "Group" -> Optional.of(groups());
            case "Var" -> Optional.of(Collections.unmodifiableMap(variables));
            case "Remote" -> Optional.of(AddressText.of(request.client().getAddress()));
            case "Meta" -> Optional.of((Method) this::metadata);
            case "Question" -> Optional.of((Fields) this::questionField);
            case "Message" -> Optional.of((Fields) this::messageField);
            default -> Optional.empty();
        };
    }

    private Object metadata(List<Object> arguments) {
        if (arguments.size() != 1) {
            throw new TemplateException(".Meta takes one label");
        }
        return request.metadata().get(arguments.getFirst().toString()).orElse("");
    }

    private Optional<Object> questionField(String name) {
        Query query = request.query();
        return switch (name) {
            case "Name" -> Optional.of(query.name().toString());
            case "Qtype" -> Optional.of((long) query.type());
            case "Qclass" -> Optional.of((long) query.recordClass());
            default -> Optional.empty();
        };
    }

    /**
 * Resolves a field of {@code .Message}. Only the header and the question are available.
 */
    private Optional<Object> messageField(String name) {
        Query query = request.query();
        return switch (name) {
            case "Id" -> Optional.of((long) query.id());
            case "Opcode" -> Optional.of((long) query.opcode());
            case "RecursionDesired" -> Optional.of(query.recursionDesired());
            case "CheckingDisabled" -> Optional.of(query.checkingDisabled());
            case "Question" -> Optional.of(List.of((Fields) this::questionField));
            default -> Optional.empty();
        };
    }
}
