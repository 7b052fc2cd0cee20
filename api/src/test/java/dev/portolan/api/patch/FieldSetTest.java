package dev.portolan.api.patch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Collections;
import java.util.List;

class FieldSetTest {
    /**
     * Building a set must reuse the prefix that consecutive paths share. Walking each path from the
     * root would compare 20 TB of text and exceed the timeout.
     */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void comparesALongKeyOnceForAllPathsBelowIt() {
        PathElement key = PathElement.field("k".repeat(10_000_000));
        List<PathElement> prefix = Collections.nCopies(20, key);
        List<PathElement> path = FieldSetCollector.append(prefix, PathElement.field("leaf"));

        assertThat(FieldSet.of(Collections.nCopies(100_000, path)).paths().size()).isOne();
    }
}
