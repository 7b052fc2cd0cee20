package dev.portolan.api.patch;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The loader of patch conformance cases from {@code shared/spec/cases}, outside the repository. */
final class PatchCaseFiles {
    private PatchCaseFiles() {}

    /**
     * Loads a case file from the directory in the system property {@code portolan.cases}, or else
     * searches upwards from the working directory.
     */
    static Optional<JsonNode> find(String name) {
        String configured = System.getProperty("portolan.cases");
        if (configured != null) {
            return Optional.of(read(Path.of(configured, name)));
        }
        for (Path directory = Path.of("").toAbsolutePath();
                directory != null;
                directory = directory.getParent()) {
            Path file = directory.resolve("shared/spec/cases").resolve(name);
            if (Files.exists(file)) {
                return Optional.of(read(file));
            }
        }
        return Optional.empty();
    }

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

    private static JsonNode read(Path file) {
        try {
            return Json.mapper().readTree(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
