package dev.portolan.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** Detects a committed bundle that is older than its sources. Needs no Node.js. */
class BundleTest {
    @Test
    void bundleWasBuiltFromTheCurrentSources() throws Exception {
        List<Path> inputs =
                new ArrayList<>(
                        Stream.of("bundle.js", "package-lock.json", "tsconfig.json")
                                .map(Path::of)
                                .toList());
        try (Stream<Path> sources = Files.walk(Path.of("src/main/typescript"))) {
            sources.filter(file -> Files.isRegularFile(file) && !file.toString().contains("/."))
                    .forEach(inputs::add);
        }
        List<String> digests = new ArrayList<>();
        for (Path input : inputs) {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(input));
            digests.add(HexFormat.of().formatHex(digest) + "  " + input);
        }

        assertThat(Files.readAllLines(Path.of("bundle.sha256")))
                .as("the inputs of the committed bundle; to rebuild it, run console/run build")
                .containsExactlyInAnyOrderElementsOf(digests);
    }
}
