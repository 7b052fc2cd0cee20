package dev.portolan.api.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.schema.BundledYaml;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Sends sequences of status updates to both servers, and compares the codes and the causes. */
@Tag("slow")
class StatusDifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final Pattern LONG_TEXT = Pattern.compile("a\\*(\\d+)");

    @Test
    void refusesTheSameUpdates() {
        List<String> differences = new ArrayList<>();
        try (TestApiServer server = TestApiServer.ofFederation()) {
            ApiTarget portolan = ApiTarget.of(server);
            for (JsonNode sequence :
                    BundledYaml.load(getClass(), "statuses.yaml").required("sequences")) {
                String collection = sequence.path("in").asText();
                Probe create = Probe.json("create", "POST", collection, sequence.path("object"));
                assertThat(create.sendTo(portolan).code()).as(collection).isEqualTo(201);
                assertThat(create.sendTo(REFERENCE.target()).code()).as(collection).isEqualTo(201);
                String path = collection + "/" + sequence.at("/object/metadata/name").asText();
                String compared = "field /status/" + sequence.path("compare").asText("none");
                for (JsonNode update : sequence.path("updates")) {
                    String status =
                            LONG_TEXT
                                    .matcher(update.toString())
                                    .replaceAll(
                                            text -> "a".repeat(Integer.parseInt(text.group(1))));
                    Probe probe =
                            update.asText().equals("delete")
                                    ? new Probe("delete", "DELETE", path, "application/json", "{}")
                                    : new Probe(
                                            "status",
                                            "PATCH",
                                            path + "/status",
                                            "application/merge-patch+json",
                                            "{\"status\":" + status + "}");
                    ResponseComparison.differences(
                                    probe.sendTo(REFERENCE.target()), probe.sendTo(portolan))
                            .stream()
                            .filter(line -> !line.startsWith("field ") || line.startsWith(compared))
                            .forEach(line -> differences.add(update + ": " + line));
                }
            }
        }
        assertThat(differences).isEmpty();
    }
}
