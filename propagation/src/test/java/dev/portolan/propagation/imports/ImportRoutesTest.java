package dev.portolan.propagation.imports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

/**
 * Tests which of the exporters {@code dublin} and {@code tokyo} receive the traffic of the importer
 * {@code lon}. An exporter is fine, silent (not Ready), serving (not Ready but Serving), drained,
 * unreached (by lon's agent), or without ready endpoints.
 */
class ImportRoutesTest {
    private static final String NOT_READY =
            "'conditions': [{'type': 'Ready', 'status': 'False', 'reason': '', 'message': '',"
                    + " 'lastTransitionTime': '2026-01-01T00:00:00Z'}]";
    private static final String SERVING =
            NOT_READY.replace(
                    "]",
                    ", {'type': 'Serving', 'status': 'True', 'reason': '', 'message': '',"
                            + " 'lastTransitionTime': '2026-01-01T00:00:00Z'}]");
    private static final String DRAINED =
            "'taints': [{'key': 'portolan.dev/drained', 'effect': 'NoExecute'}]";

    @ParameterizedTest(name = "dublin {0}, tokyo {1}: {2}")
    @CsvSource({
        "fine,       fine,       dublin tokyo",
        "silent,     fine,       tokyo",
        "serving,    fine,       dublin tokyo",
        "drained,    fine,       tokyo",
        "unreached,  fine,       tokyo",
        "without,    fine,       tokyo",
        "silent,     silent,     dublin tokyo",
        "drained,    silent,     dublin",
        "silent,     unreached,  dublin",
        "unreached,  unreached,  dublin tokyo",
        "unreached,  without,    dublin",
        "without,    without,    ''",
    })
    void selectsBestAvailableExporters(String dublin, String tokyo, String expected) {
        String unreachable =
                (dublin.equals("unreached") ? "'dublin'" : "")
                        + (dublin.equals("unreached") && tokyo.equals("unreached") ? "," : "")
                        + (tokyo.equals("unreached") ? "'tokyo'" : "");
        ExportFixture fleet =
                new ExportFixture().member("lon", "", "'unreachable': [" + unreachable + "]");
        addExporter(fleet, "dublin", dublin);
        addExporter(fleet, "tokyo", tokyo);

        assertThat(
                        ImportRoutes.selectExporters(
                                fleet.member(new ClusterName("lon")),
                                fleet.mergedExports().getFirst().exporters(),
                                fleet.members()))
                .extracting(ClusterName::value)
                .containsExactlyInAnyOrder(
                        expected.isEmpty() ? new String[0] : expected.split(" "));
    }

    private static void addExporter(ExportFixture fleet, String name, String state) {
        fleet.member(
                        name,
                        state.equals("drained") ? DRAINED : "",
                        Map.of("silent", NOT_READY, "serving", SERVING).getOrDefault(state, ""))
                .addExporter(name, state.equals("without") ? 0 : 1);
    }
}
