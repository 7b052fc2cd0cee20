package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the command line's AOT cache, in a copy of what the build left in {@code daemon}. */
@Tag("slow")
class CommandCacheIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath();

    @TempDir private static Path directory;

    @BeforeAll
    static void copyTheLibraries() throws Exception {
        assumeTrue(
                Files.exists(ROOT.resolve("daemon/target/portolan.built")),
                "run mvn package first");
        shell().run("cp -Rp \"$1\"/daemon/target/lib .", ROOT);
    }

    @Test
    void aMovedInstallationStartsFromTheCache() throws Exception {
        assertThat(versionAfter("export PORTOLAN_HEAP=2g PORTOLAN_OPTS=-Xlog:class+load"))
                .contains("io.vertx.grpc.client.GrpcClient source: shared objects file");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rm portolan-cli.aot",
                ": >portolan-cli.aot",
                "dd if=/dev/null of=portolan-cli.aot bs=1024k seek=30 2>/dev/null",
                "dd if=/dev/zero of=portolan-cli.aot bs=1024k seek=1 count=30 conv=notrunc"
                        + " 2>/dev/null",
                "touch -t 202001010000 portolan.jar",
                "export PORTOLAN_HEAP=40g",
                "export PORTOLAN_OPTS=-XX:+UseCompactObjectHeaders",
                "export PORTOLAN_OPTS=-Xshare:off"
            })
    void anUnusableCacheChangesNoOutput(String change) throws Exception {
        assertThat(versionAfter(change)).matches("portolan \\S+\n");
    }

    private static String versionAfter(String change) throws Exception {
        return shell().run(
                        """
                        cp -fp "$1"/daemon/target/portolan{.jar,-cli.aot} .
                        chmod u+w portolan-cli.aot
                        eval "$2"
                        "$1"/deploy/jvm/run "$("$1"/scripts/find-jdk)/bin/java" ~/portolan.jar status --version
                        """,
                        ROOT,
                        change);
    }

    /** Lets find-jdk choose the same JDK as during the build. */
    private static Shell shell() {
        return new Shell(directory, System.getenv());
    }
}
