package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Lists;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replays the random stories that have found a fault which no scripted story covers. Their acts are
 * recorded, because a new kind or field changes the story of a seed.
 */
@Tag("long")
final class RegressionSeedsTest {
    @ParameterizedTest(name = "{1}")
    @CsvSource({
        "2541, a deleted application blocks no resume",
        "2987, a copy that was stopped after a restore starts again",
        "4086, a Restore that a backup has caught halfway ends",
        "4262, a revision of an unnoticed rollback bars no update",
        "5071, protection that ends after a rollback can start again",
        "7218, a cause outlasts a stalled watch",
        "8358, a move without any snapshot does not block the end of protection",
    })
    void keepsTheInvariants(long seed, String expectation, @TempDir Path directory)
            throws IOException {
        Path file = Path.of("src/test/resources/stories", seed + ".txt");
        if (Boolean.getBoolean("portolan.update") && Files.notExists(file)) {
            Files.write(
                    file,
                    Lists.transform(
                            Story.random(seed, directory).acts(),
                            act -> act.getClass().getSimpleName() + " " + format(act)));
            return;
        }
        List<Act> acts = Files.readAllLines(file).stream().map(RegressionSeedsTest::parse).toList();

        assertThat(Story.of(seed, directory, acts).violation()).as(expectation).isEmpty();
    }

    private static String format(Act act) {
        return act instanceof Act.Create(Document object)
                ? object.toJson()
                : Json.tree(act).toString();
    }

    private static Act parse(String line) {
        String[] parts = line.split(" ", 2);
        Document fields =
                Document.parse(parts[1])
                        .edit(root -> {
                            // The empty namespace of a cluster-scoped key is not written.
                            if (root.get("key") instanceof ObjectNode key
                                    && !key.has("namespace")) {
                                key.put("namespace", "");
                            }
                        });
        Class<?> type =
                Stream.of(Act.class.getDeclaredClasses())
                        .filter(found -> found.getSimpleName().equals(parts[0]))
                        .findFirst()
                        .orElseThrow();
        return type == Act.Create.class ? new Act.Create(fields) : (Act) fields.read(type);
    }
}
