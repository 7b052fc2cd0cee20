package dev.portolan.dns.plugin.template;

import com.google.re2j.Matcher;

import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.template.TemplateException;
import dev.portolan.dns.template.TemplateFields;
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
 * A query that matched a {@code template} directive. Serves as the context of its expressions and
 * as the data ({@code .Name}, {@code .Group} and so on) of its Go templates. Not thread-safe.
 */
final class TemplateMatch implements TemplateFields {
    private final Request request;
    private final String zone;
    private final Query effectiveQuery;
    private final List<String> captures;
    private final Map<String, Integer> groupIndexes;
    private final Map<String, Object> variables = new HashMap<>();
    private @Nullable Map<String, Object> groups;

    /**
     * Creates a match.
     *
     * @param effectiveQuery the query, with a class or type of ANY replaced by the directive's
     * @param captures the whole regex match, followed by its capture groups
     * @param groupIndexes the indexes of the named capture groups
     */
    private TemplateMatch(
            Request request,
            String zone,
            Query effectiveQuery,
            List<String> captures,
            Map<String, Integer> groupIndexes) {
        this.request = request;
        this.zone = zone;
        this.effectiveQuery = effectiveQuery;
        this.captures = captures;
        this.groupIndexes = groupIndexes;
    }

    /** Creates a match for a directive without a {@code match} line. */
    static TemplateMatch withoutPattern(Request request, String zone, Query effectiveQuery) {
        List<String> captures = List.of(effectiveQuery.name().lowerCase());
        return new TemplateMatch(request, zone, effectiveQuery, captures, Map.of());
    }

    /**
     * Creates a match with regex captures.
     *
     * @param matcher a matcher that has just matched the query name
     */
    static TemplateMatch of(Request request, String zone, Query effectiveQuery, Matcher matcher) {
        List<String> captures = new ArrayList<>(matcher.groupCount() + 1);
        for (int group = 0; group <= matcher.groupCount(); group++) {
            captures.add(matcher.start(group) < 0 ? "" : matcher.group(group));
        }
        return new TemplateMatch(
                request, zone, effectiveQuery, captures, matcher.pattern().namedGroups());
    }

    Request request() {
        return request;
    }

    /** Returns the directive's zone that contains the query name, in lower case. */
    String zone() {
        return zone;
    }

    String recordClass() {
        return RecordClass.name(effectiveQuery.recordClass());
    }

    String type() {
        return RecordType.name(effectiveQuery.type());
    }

    void setVariable(String variable, Object value) {
        variables.put(variable, value);
    }

    /** Returns the value of a variable, which must have been set. */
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
            for (int i = 0; i < captures.size(); i++) {
                byName.put(Integer.toString(i), captures.get(i));
            }
            groupIndexes.forEach((name, group) -> byName.put(name, captures.get(group)));
            groups = byName;
        }
        return groups;
    }

    @Override
    public Optional<Object> field(String name) {
        return switch (name) {
            case "Name" -> Optional.of(effectiveQuery.name().lowerCase());
            case "Zone" -> Optional.of(zone);
            case "Class" -> Optional.of(recordClass());
            case "Type" -> Optional.of(type());
            case "Match" -> Optional.of(captures);
            case "Group" -> Optional.of(groups());
            case "Var" -> Optional.of(Collections.unmodifiableMap(variables));
            case "Remote" -> Optional.of(IpLiteral.format(request.client().getAddress()));
            case "Meta" -> Optional.of((Method) this::metadata);
            case "Question" -> Optional.of((TemplateFields) this::questionField);
            case "Message" -> Optional.of((TemplateFields) this::messageField);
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

    /** Resolves a field of {@code .Message}. Only the header and the question are available. */
    private Optional<Object> messageField(String name) {
        Query query = request.query();
        return switch (name) {
            case "Id" -> Optional.of((long) query.id());
            case "Opcode" -> Optional.of((long) query.opcode());
            case "RecursionDesired" -> Optional.of(query.recursionDesired());
            case "CheckingDisabled" -> Optional.of(query.checkingDisabled());
            case "Question" -> Optional.of(List.of((TemplateFields) this::questionField));
            default -> Optional.empty();
        };
    }
}
