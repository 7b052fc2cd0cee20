package dev.portolan.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Checks the format and types of the sources, and that they yield the committed bundle exactly. */
@Tag("slow")
class BundleIT {
    @Test
    void freshBuildEqualsTheCommittedBundle(@TempDir Path directory) throws Exception {
        ExternalPrograms.require("node");
        ExternalPrograms.require("npm");
        Path log = directory.resolve("check.log");
        Process check =
                new ProcessBuilder("./run", "check")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(check.waitFor(Duration.ofMinutes(5))).as("console/run check ends").isTrue();
            assertThat(check.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            check.descendants().forEach(ProcessHandle::destroy);
            check.destroy();
        }
    }
}
