package dev.portolan.compat.migrate;

import dev.portolan.model.resource.Document;

import java.util.Map;

/**
 * An object from an input file.
 *
 * @param lines the line of each field by its path, such as {@code spec.rules[0].name}, and of the
 *     object under the empty path
 */
public record Manifest(Document object, String file, Map<String, Integer> lines) {
    /** Returns a finding at the line of a field or, if it is absent, of its nearest parent. */
    Finding finding(Finding.Severity severity, String path, String message) {
        String known = path;
        while (!known.isEmpty() && !lines.containsKey(known)) {
            known =
                    known.substring(
                            0,
                            Math.max(0, Math.max(known.lastIndexOf('.'), known.lastIndexOf('['))));
        }
        String subject =
                (object.kind() + " " + object.name()).strip() + (path.isEmpty() ? "" : ", " + path);
        return new Finding(file, lines.getOrDefault(known, 1), severity, subject, message);
    }

    /** Returns {@code FILE:LINE}. */
    public String location() {
        return file + ":" + lines.getOrDefault("", 1);
    }

    static String childPath(String parent, String name) {
        return parent.isEmpty() ? name : parent + "." + name;
    }
}
