package dev.portolan.chaos.control;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.chaos.control.ChaosCluster.StoredValue;
import dev.portolan.chaos.control.ClientHistory.AcknowledgedWrite;
import dev.portolan.chaos.history.ClientOperation;
import dev.portolan.chaos.history.RegisterModel.Action.Read;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tests the checks that end a fault injection round, with handwritten histories and two nodes. A
 * lost write is reported once per node. A {@code unique-} key is written only once, while a {@code
 * register-} key may also hold a later write whose response was lost.
 */
class RoundVerifierTest {
    private final ClientHistory history = new ClientHistory();

    @Test
    void passesWhenAllNodesHaveEveryAcknowledgedWrite() {
        history.addAcknowledged(new AcknowledgedWrite("unique-a", "a", 1, 0, 1));
        history.addAcknowledged(new AcknowledgedWrite("register-0", "b", 2, 2, 3));

        assertThat(
                        anomalies(
                                Map.of(
                                        "unique-a", new StoredValue(1, "a"),
                                        "register-0", new StoredValue(3, "by an ambiguous write"))))
                .isEmpty();
    }

    @Test
    void detectsLostWrite() {
        history.addAcknowledged(new AcknowledgedWrite("unique-a", "a", 1, 0, 1));

        assertThat(anomalies(Map.of()))
                .hasSize(2)
                .allSatisfy(
                        anomaly -> assertThat(anomaly).contains("lost acknowledged writes (1)"));
    }

    @Test
    void detectsWriteStoredAtDifferentRevision() {
        history.addAcknowledged(new AcknowledgedWrite("unique-a", "a", 1, 0, 1));

        assertThat(anomalies(Map.of("unique-a", new StoredValue(2, "a")))).hasSize(2);
    }

    @Test
    void detectsRegisterOlderThanLastAcknowledgedWrite() {
        history.addAcknowledged(new AcknowledgedWrite("register-0", "a", 1, 0, 1));
        history.addAcknowledged(new AcknowledgedWrite("register-0", "b", 2, 2, 3));

        assertThat(anomalies(Map.of("register-0", new StoredValue(1, "a")))).hasSize(2);
    }

    @Test
    void detectsDivergedNodes() {
        List<String> anomalies =
                new RoundVerifier(
                                history,
                                Map.of(
                                        1, Map.of("unique-a", new StoredValue(1, "a")),
                                        2, Map.of("unique-a", new StoredValue(1, "b"))))
                        .findAnomalies();

        assertThat(anomalies).singleElement().asString().startsWith("nodes disagree");
    }

    @Test
    void detectsRevisionsOutOfRealTimeOrder() {
        history.addAcknowledged(new AcknowledgedWrite("unique-a", "a", 2, 0, 1));
        history.addAcknowledged(new AcknowledgedWrite("unique-b", "b", 1, 2, 3));
        Map<String, StoredValue> content =
                Map.of("unique-a", new StoredValue(2, "a"), "unique-b", new StoredValue(1, "b"));

        assertThat(anomalies(content))
                .singleElement()
                .asString()
                .startsWith("revisions violate real-time order (1)");
    }

    @Test
    void detectsNonLinearizableHistory() {
        history.addRegisterOperation(
                "register-0",
                new ClientOperation<>(
                        "client", new Read(Optional.of("never written")), 0, OptionalLong.of(1)));

        assertThat(anomalies(Map.of()))
                .singleElement()
                .asString()
                .startsWith("histories not shown to be linearizable (1): register-0");
    }

    private List<String> anomalies(Map<String, StoredValue> content) {
        return new RoundVerifier(history, Map.of(1, content, 2, content)).findAnomalies();
    }
}
