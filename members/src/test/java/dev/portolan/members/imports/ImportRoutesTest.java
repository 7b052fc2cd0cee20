package dev.portolan.members.imports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

/**
 * Tests which of the exporters {@code dublin} and {@code tokyo} receive the traffic of the importer {@code lon}. An exporter is fine, silent (not Ready), serving (not Ready but Serving), drained, unreached (by lon's agent), or without ready endpoints.
 */
class ImportRoutesTest {
    private static final String SILENT =
            "'conditions': [{'type': 'Ready', 'status': 'False', 'reason': '', 'message': '',"
                    + " 'lastTransitionTime': '2026-01-01T00:00:00Z'}]";
    private static final String SERVING =
            SILENT.replace(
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
    void theBestThatThereIsTakesIt(String dublin, String tokyo, String taking) {
        String unreachable =
                (dublin.equals("unreached") ? "'dublin'" : "")
                        + (dublin.equals("unreached") && tokyo.equals("unreached") ? "," : "")
                        + (tokyo.equals("unreached") ? "'tokyo'" : "");
        ExportFixture fleet =
                new ExportFixture().member("lon", "", "'unreachable': [" + unreachable + "]");
        add(fleet, "dublin", dublin);
        add(fleet, "tokyo", tokyo);

        assertThat(
                        ImportRoutes.open(
                                fleet.member(new ClusterName("lon")),
                                fleet.exported().getFirst().exporters(),
                                fleet.members()))
                .extracting(ClusterName::value)
                .containsExactlyInAnyOrder(taking.isEmpty() ? new String[0] : taking.split(" "));
    }

    private static void add(ExportFixture fleet, String name, String state) {
        fleet.member(
                        name,
                        state.equals("drained") ? DRAINED : "",
                        Map.of("silent", SILENT, "serving", SERVING).getOrDefault(state, ""))
                .serves(name, state.equals("without") ? 0 : 1);
    }
}
