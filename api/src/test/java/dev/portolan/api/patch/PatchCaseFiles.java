package dev.portolan.api.patch;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the exclusion lists of the patch conformance tests. */
final class PatchCaseFiles {
    private PatchCaseFiles() {}

    /** Reads the names of the cases that are known to fail, one per line. */
    static Set<String> excluded(String resource) {
        try (InputStream in =
                Objects.requireNonNull(
                        PatchCaseFiles.class.getResourceAsStream(resource), resource)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
