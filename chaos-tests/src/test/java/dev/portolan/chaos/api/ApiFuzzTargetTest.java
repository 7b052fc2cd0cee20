package dev.portolan.chaos.api;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Random;

@Tag("slow")
class ApiFuzzTargetTest {
    /** A short run without coverage guidance. The target throws if it finds a bug. */
    @Test
    void findsNothingWithRandomInputs() throws IOException {
        ApiFuzzTarget.fuzzerInitialize();
        var random = new Random(1);
        byte[] input = new byte[128];
        for (int i = 0; i < 1000; i++) {
            random.nextBytes(input);
            ApiFuzzTarget.fuzzerTestOneInput(input);
        }
    }
}
