package dev.portolan.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks that the gRPC APIs stay compatible with clients built against the last release. */
final class GrpcContractTest {
    @Test
    void isBackwardCompatibleWithLastRelease() throws IOException {
        Path contract = Path.of("src/test/resources/dev/portolan/grpc/released-protocol.txt");
        List<String> released = Files.readAllLines(contract);
        assertThat(released).hasSizeGreaterThan(100);
        assertThat(GrpcContract.lines())
                .as("fields, enum values and methods may be added, but not changed or removed")
                .containsAll(released);
        if (Boolean.getBoolean("portolan.record")) {
            Files.write(contract, GrpcContract.lines());
        }
    }

    /** AIP-140 (reserved words), AIP-141 (signed numbers) and AIP-142 (times and durations). */
    @Test
    void fieldsFollowGooglesGuidelines() {
        assertThat(GrpcContract.lines())
                .noneMatch(line -> line.matches(".*\\.(from|to|in|for|new|class|import) = .*"))
                .noneMatch(line -> line.matches(".*TYPE_(UINT|FIXED).*"))
                .noneMatch(line -> line.matches(".*(millis|seconds|nanos) = .*"))
                .filteredOn(line -> line.contains("_time = "))
                .isNotEmpty()
                .allMatch(line -> line.endsWith(".google.protobuf.Timestamp"));
    }
}
