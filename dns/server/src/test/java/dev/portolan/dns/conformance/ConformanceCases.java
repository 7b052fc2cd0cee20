package dev.portolan.dns.conformance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A loader for the conformance cases in the optional {@code shared} directory, next to or above the
 * repository.
 */
public final class ConformanceCases {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private ConformanceCases() {}

    /** Returns the path of a file or directory in {@code shared}, if it exists. */
    public static Optional<Path> sharedPath(String name) {
        String property = System.getProperty("portolan.shared", "");
        if (!property.isEmpty()) {
            return Optional.of(Path.of(property, name)).filter(Files::exists);
        }
        for (Path directory = Path.of("").toAbsolutePath();
                directory != null;
                directory = directory.getParent()) {
            Path candidate = directory.resolve("shared").resolve(name);
            if (Files.exists(candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.empty();
    }

    /** Returns true if the cases are available. Tests that need them are skipped otherwise. */
    public static boolean present() {
        return sharedPath("spec/cases/dns-cases.json").isPresent();
    }

    public static JsonNode read(String file) {
        Path path = sharedPath("spec/cases/" + file).orElseThrow();
        try {
            return MAPPER.readTree(path.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<JsonNode> select(String file, Predicate<JsonNode> filter) {
        List<JsonNode> selected = new ArrayList<>();
        for (JsonNode node : read(file).path("cases")) {
            if (filter.test(node)) {
                selected.add(node);
            }
        }
        return selected;
    }

    /**
     * Returns the reason for each excluded case by ID, read from a resource with {@code ID reason}
     * lines.
     */
    public static Map<String, String> exclusions(String resource) {
        Map<String, String> reasons = new TreeMap<>();
        try (InputStream in =
                ConformanceCases.class.getResourceAsStream("/conformance/" + resource)) {
            String text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
            text.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .forEach(line -> {
                        String[] parts = line.split(" ", 2);
                        reasons.put(parts[0], parts[1]);
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return reasons;
    }

    /** Prints a summary line to the build log. */
    public static void report(String suite, int passed, int excluded) {
        System.out.println(
                "conformance suite=" + suite + " passed=" + passed + " excluded=" + excluded);
    }
}
