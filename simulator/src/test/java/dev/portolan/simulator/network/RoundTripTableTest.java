package dev.portolan.simulator.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.simulator.network.RoundTripTable.Source;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Objects;

class RoundTripTableTest {
    private static final CloudRegion FRANKFURT = CloudRegion.parse("aws/eu-central-1");
    private static final CloudRegion LONDON = CloudRegion.parse("gcp/europe-west2");
    private final RoundTripTable table = RoundTripTable.ofCloudRegions();

    @Test
    void hasSymmetricValueForEveryPairOfRegions() {
        assertThat(table.locations()).hasSize(20);
        for (CloudRegion from : table.locations()) {
            for (CloudRegion to : table.locations()) {
                assertThat(table.millis(from, to)).isEqualTo(table.millis(to, from)).isPositive();
            }
        }
    }

    @Test
    void marksRoundTripsBetweenCloudsAsEstimates() {
        assertThat(table.find(FRANKFURT, LONDON).orElseThrow().source()).isEqualTo(Source.ESTIMATE);
        assertThat(table.find(FRANKFURT, CloudRegion.parse("aws/us-west-2")).orElseThrow().source())
                .isEqualTo(Source.MEASURED);
    }

    @Test
    void errorForUnknownRegionListsKnownRegions() {
        assertThatThrownBy(() -> table.millis(FRANKFURT, CloudRegion.parse("aws/moon-1")))
                .hasMessageContaining("aws/moon-1")
                .hasMessageContaining("gcp/europe-west2");
    }

    @Test
    void bundledTableMatchesDerivationFromPublishedMeasurements() throws IOException {
        Path directory = ConformanceData.requireShared("data/latency");
        try (var resource = RoundTripTable.class.getResourceAsStream("round-trips.csv")) {
            String checkedIn =
                    new String(
                            Objects.requireNonNull(resource).readAllBytes(),
                            StandardCharsets.UTF_8);
            assertThat(checkedIn).isEqualTo(new RoundTripDerivation(directory).render());
        }
    }
}
