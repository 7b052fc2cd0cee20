package dev.portolan.compat.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A field of a manifest under translation, which may be absent. It records which fields the
 * translator has read, so that the others can be reported. Not thread-safe.
 */
public final class SourceField {
    private record Reading(
            Manifest manifest,
            Consumer<Finding> findings,
            Set<String> visited,
            Set<String> consumed) {}

    private final Reading reading;
    private final String path;
    private final JsonNode node;

    private SourceField(Reading reading, String path, JsonNode node) {
        this.reading = reading;
        this.path = path;
        this.node = node;
    }

    static SourceField rootOf(Manifest manifest, Consumer<Finding> findings) {
        return new SourceField(
                new Reading(manifest, findings, new HashSet<>(), new HashSet<>()),
                "",
                manifest.object().node());
    }

    /** Returns the whole object, without marking anything as read. */
    public Document object() {
        return manifest().object();
    }

    Manifest manifest() {
        return reading.manifest();
    }

    /** Returns a child. Its own children still count as unread. */
    public SourceField get(String name) {
        return visit(Manifest.childPath(path, name), node.path(name));
    }

    /** Returns a field of a field. */
    public SourceField get(String name, String child) {
        return get(name).get(child);
    }

    /** Returns the elements of a list; empty for any other value. */
    public List<SourceField> items() {
        return IntStream.range(0, node.isArray() ? node.size() : 0)
                .mapToObj(index -> visit(path + "[" + index + "]", node.path(index)))
                .toList();
    }

    /** Returns the entries of a map in their order; empty for any other value. */
    public Map<String, SourceField> entries() {
        Map<String, SourceField> entries = new LinkedHashMap<>();
        node.fieldNames().forEachRemaining(name -> entries.put(name, get(name)));
        return entries;
    }

    private SourceField visit(String childPath, JsonNode child) {
        reading.visited().add(childPath);
        return new SourceField(reading, childPath, child);
    }

    /** Returns false for an absent field, null, and an empty string, list or map. */
    public boolean isSet() {
        return node.isValueNode() ? !node.asText("").isEmpty() : !node.isEmpty();
    }

    /** Returns true for a map, even an empty one. */
    public boolean isMap() {
        return node.isObject();
    }

    /** Reads a scalar as text; empty for any other value. */
    public String text() {
        return node.isValueNode() ? take().asText("") : "";
    }

    /** Reads a list of scalars. */
    public List<String> texts() {
        return items().stream().map(SourceField::text).toList();
    }

    /** Reads a boolean; false for any other value. */
    public boolean isTrue() {
        return node.isBoolean() && take().booleanValue();
    }

    /** Reads an integer; 0 for any other value. */
    public int number() {
        return node.isInt() ? take().intValue() : 0;
    }

    /** Reads the value with all that it contains, and returns a copy. */
    public JsonNode take() {
        skip();
        return node.deepCopy();
    }

    /** Marks the value, with all that it contains, as needing no translation. */
    public void skip() {
        reading.consumed().add(path);
    }

    /** Copies those of the named children that are set. */
    public ObjectNode copyTo(ObjectNode target, String... names) {
        for (String name : names) {
            SourceField child = get(name);
            JsonNode value = child.take();
            if (child.isSet()) {
                target.set(name, value);
            }
        }
        return target;
    }

    /** Reports that the output lacks this field. */
    public void lost(String message) {
        skip();
        report(Finding.Severity.LOST, path, message);
    }

    /** Reports that the output lacks this field, if it is set. */
    public void lostIfSet(String message) {
        skip();
        if (isSet()) {
            lost(message);
        }
    }

    /** Reports a difference in meaning. The field does not count as read. */
    public void changed(String message) {
        report(Finding.Severity.CHANGED, path, message);
    }

    /** Reports a field of the same object by its path from the root. */
    void report(Finding.Severity severity, String field, String message) {
        reading.findings().accept(manifest().finding(severity, field, message));
    }

    /** Reports that the field is left out without harm, if it is set. */
    public void unneeded(String message) {
        skip();
        if (isSet()) {
            changed(message);
        }
    }

    /** Reports every field below this one that has not been read. */
    void reportUnread() {
        if (reading.consumed().contains(path) || node.isNull()) {
            return;
        }
        if (node.isValueNode()) {
            lost("has an unexpected type");
        }
        if (node.isArray() && !node.isEmpty() && !reading.visited().contains(path + "[0]")) {
            lost("is a list, which is not expected here");
            return;
        }
        items().forEach(SourceField::reportUnread);
        node.forEachEntry((name, value) -> {
            if (reading.visited().contains(Manifest.childPath(path, name))) {
                get(name).reportUnread();
            } else if (!value.isNull()) {
                get(name).lost("is an unknown field");
            }
        });
    }
}
