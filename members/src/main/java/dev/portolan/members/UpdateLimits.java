package dev.portolan.members;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Ints;

import dev.portolan.model.resource.Document;

import java.util.EnumMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The fields that keep a member within its part of a rolling update. An annotation records each
 * with the template's value, as in {@code maxUnavailable=1(25%),paused=true()}, so that the copy
 * alone is enough to undo them. Pure.
 */
public final class UpdateLimits {
    public static final String ANNOTATION = "portolan.dev/update-limits";

    /**
     * A field that limits the update of a Deployment or a StatefulSet, or holds a CronJob that
     * moves.
     */
    public enum Field {
        MAX_UNAVAILABLE("/spec/strategy/rollingUpdate", "maxUnavailable"),
        MAX_SURGE("/spec/strategy/rollingUpdate", "maxSurge"),
        PAUSED("/spec", "paused"),
        SUSPEND("/spec", "suspend"),
        STRATEGY_TYPE("/spec/updateStrategy", "type"),
        PARTITION("/spec/updateStrategy/rollingUpdate", "partition");

        private final String parent;
        private final String key;
        private final Pattern entry;

        Field(String parent, String key) {
            this.parent = parent;
            this.key = key;
            entry =
                    Pattern.compile(
                            key
                                    + "=\\w{1,10}\\((?:(?<count>\\d{1,10})|(?<percent>\\d{1,10}%)|\\w{1,16})?\\)");
        }
    }

    private UpdateLimits() {}

    /**
     * Returns a manifest with limits. It keeps its content digest, since it is the same version.
     */
    public static Document impose(Document manifest, Map<Field, JsonNode> limits) {
        if (limits.isEmpty()) {
            return manifest;
        }
        return manifest.edit(root -> {
            var entries = new StringJoiner(",");
            new EnumMap<>(limits)
                    .forEach((field, value) -> {
                        ObjectNode parent = root.withObject(field.parent);
                        entries.add(
                                "%s=%s(%s)"
                                        .formatted(
                                                field.key,
                                                value.asText(),
                                                parent.path(field.key).asText("")));
                        parent.set(field.key, value);
                        if (field == Field.STRATEGY_TYPE) {
                            parent.remove("rollingUpdate");
                        }
                    });
            root.withObject("/metadata/annotations").put(ANNOTATION, entries.toString());
        });
    }

    /** Returns the annotation's value; empty for a copy without limits. */
    public static String recordedOn(Document copy) {
        return copy.text("metadata", "annotations", ANNOTATION);
    }

    /** Returns true if the limits let the copy replace no pod. */
    public static boolean holdsBack(Document copy) {
        return Stream.of(Field.PAUSED, Field.STRATEGY_TYPE, Field.PARTITION)
                .anyMatch(field -> field.entry.matcher(recordedOn(copy)).find());
    }

    /** Returns a copy with its template's values. A field that the template lacks is null. */
    public static Document lift(Document copy) {
        return recordedOn(copy).isEmpty() ? copy : copy.edit(root -> putRestoration(copy, root));
    }

    /** Adds the removal of the limits to a JSON merge patch. */
    static void putRestoration(Document copy, ObjectNode patch) {
        for (Field field : Field.values()) {
            Matcher entry = field.entry.matcher(recordedOn(copy));
            if (entry.find() && copy.node().at(field.parent).has(field.key)) {
                patch.withObject("/metadata/annotations").putNull(ANNOTATION);
                if (field == Field.STRATEGY_TYPE) {
                    patch.withObject(field.parent).put(field.key, "RollingUpdate");
                } else if (entry.group("count") == null) {
                    patch.withObject(field.parent).put(field.key, entry.group("percent"));
                } else {
                    patch.withObject(field.parent)
                            .put(field.key, Ints.tryParse(entry.group("count")));
                }
            }
        }
    }
}
