package dev.portolan.chaos.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps the example in the gRPC guide equal to the program that {@link AllInterfacesIT} runs. */
class GrpcGuideTest {
    @Test
    void theGuideShowsTheProgramThatIsTested() throws IOException {
        String source =
                Files.readString(
                        Path.of("src/test/java/dev/portolan/chaos/e2e/PlaceAndWatch.java"));

        assertThat(LabFederation.ROOT.resolve("docs/guides/grpc.md"))
                .content()
                .contains(source.substring(source.indexOf("/**")));
    }
}
