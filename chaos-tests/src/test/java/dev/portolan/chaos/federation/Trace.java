package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.Map;
import java.util.stream.Stream;

/** A digest of everything that happens in a run. {@code -Dportolan.trace=true} also prints it. */
final class Trace {
    private final boolean prints = Boolean.getBoolean("portolan.trace");

    private final FederationClock clock;
    private long digest;

    Trace(FederationClock clock) {
        this.clock = clock;
    }

    void add(String event) {
        String line = clock.elapsed().toMillis() / 1000.0 + " " + event;
        digest = 31 * digest + line.hashCode();
        if (prints) {
            System.out.println(line);
        }
    }

    void add(String cluster, WatchEvent change) {
        add(cluster + " " + change.type() + " " + change.object().key());
        if (prints && change.type() != WatchEvent.Type.DELETED) {
            printChanges(
                    "",
                    change.previous().map(StoredObject::content).orElse(Document.empty()).node(),
                    change.object().content().node());
        }
    }

    private static void printChanges(String path, JsonNode before, JsonNode after) {
        if (before.equals(after) || path.endsWith(".managedFields")) {
            return;
        }
        if (after.isObject() && (before.isObject() || path.equals(".metadata"))) {
            Stream.concat(before.propertyStream(), after.propertyStream())
                    .map(Map.Entry::getKey)
                    .distinct()
                    .forEach(field ->
                            printChanges(
                                    path + "." + field, before.path(field), after.path(field)));
        } else {
            System.out.println("    " + path + ": " + after);
        }
    }

    long digest() {
        return digest;
    }
}
