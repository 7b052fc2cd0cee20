package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.cli.join.MemberManifests;
import dev.portolan.cli.join.VolumeAgentRemoval;
import dev.portolan.daemon.Portolan;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.stream.Stream;

/** Tests the DaemonSet that empties the nodes. {@code VolumeMistakesIT} runs it. */
class VolumeAgentRemovalTest {
    @Test
    void aRepeatedPurgeStartsTheVolumeAgentWithOptionsThatItAccepts() {
        Document agent = MemberManifests.volumeAgent().getLast();

        Document purging = VolumeAgentRemoval.purging(VolumeAgentRemoval.purging(agent));

        Stream<String> arguments =
                purging.at("spec", "template", "spec", "containers")
                        .at("/0/args")
                        .valueStream()
                        .map(JsonNode::asText);
        assertThat(
                        Portolan.commandLine()
                                .parseArgs(
                                        Stream.concat(
                                                        arguments,
                                                        Stream.of("--member=fra", "--image=image"))
                                                .toArray(String[]::new))
                                .subcommand()
                                .hasMatchedOption("--purge"))
                .isTrue();
        assertThat(purging.at("spec", "updateStrategy", "rollingUpdate", "maxSurge").asInt())
                .as("a surge pod would wait for the old agent's lock for ever")
                .isZero();
    }
}
