package dev.portolan.control.engines.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotLoopTest {
    private static final long STORED_SEGMENT = 1000;
    private static final long STATE_BYTES = 100 * EtcdPosition.SEGMENT_BYTES;

    @ParameterizedTest(name = "{3}")
    @CsvSource(
            textBlock =
                    """
                    1099,    0, false, the log is smaller than the state
                    1100,    0, true,  the log is as large as the state
                    1101, 1100, false, an attempt has just failed
                    1200, 1100, true,  the log has grown as much again
                    1100, 5000, true,  the attempt precedes a restore of etcd
                    """)
    void snapshotIsDueOncePerStateSizeOfLog(
            long segment, long attempted, boolean isDue, String situation) {
        assertThat(SnapshotLoop.isDue(segment, STORED_SEGMENT, attempted, STATE_BYTES))
                .as(situation)
                .isEqualTo(isDue);
    }
}
