package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.daemon.Portolan;
import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Tests the parts of a release that need no tarball. {@link TarballIT} tests the tarball. */
class ReleaseFilesIT {
    private static final Path ROOT = Path.of("..").toAbsolutePath();

    @TempDir private Path directory;

    @Test
    void workflowsPassActionlint() throws Exception {
        shell().run(
                        "\"$1\" -shellcheck \"$2\" \"$3\"/.github/workflows/*.yaml",
                        ExternalPrograms.require("actionlint"),
                        ExternalPrograms.require("shellcheck"),
                        ROOT);
    }

    @Test
    void scriptsPassShellcheck() throws Exception {
        shell().run(
                        "cd \"$2\" && \"$1\" -x scripts/release deploy/build-image deploy/bin/*"
                            + " portolan deploy/jvm/run deploy/class-archive .ci/run scripts/bare"
                            + " scripts/lint scripts/nightly scripts/site scripts/test"
                            + " scripts/test-summary scripts/soak-story",
                        ExternalPrograms.require("shellcheck"),
                        ROOT);
    }

    @Test
    void onlyTheDaemonUsesItsAotCache() throws Exception {
        String script =
                "mkdir -p lib; touch a.jar a.aot; \"$1\"/deploy/jvm/run echo ./a.jar \"$2\"";

        assertThat(shell().run(script, ROOT, "daemon")).contains("-XX:AOTCache=./a.aot");
        assertThat(shell().run(script, ROOT, "status")).doesNotContain("AOTCache");
    }

    @Test
    void allFilesNameTheSameVersion() throws Exception {
        String version = portolan("--version").strip().replace("portolan ", "");

        assertThat(ROOT.resolve("CHANGELOG.md")).content().contains("\n## " + version + " ");
        assertThat(ROOT.resolve("pom.xml"))
                .content()
                .containsPattern("<revision>" + version + "(-SNAPSHOT)?<");
        assertThat(portolan("join", "--version")).isEqualTo(portolan("--version"));
        for (String chart : new String[] {"portolan", "portolan-agent"}) {
            assertThat(ROOT.resolve("deploy/helm/" + chart + "/Chart.yaml"))
                    .content()
                    .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
        }
    }

    @Test
    void bashCompletesCommandsAndValues() throws Exception {
        assertThat(typeInto("bash", "--norc")).contains("got: nodes transfer --output yaml");
    }

    @Test
    void zshCompletesCommandsAndValues() throws Exception {
        assertThat(typeInto("zsh", "-f")).contains("got: nodes transfer --output yaml");
    }

    @Test
    void kubectlGetsTheCandidatesForTheLastWord() {
        assertThat(portolan("completion", "kubectl", "--", "dr", "fa"))
                .isEqualTo("failback\nfailover\n:0\n");
        assertThat(portolan("completion", "kubectl", "--", "nodes", "remove", "--f"))
                .isEqualTo("--force\n:0\n");
        assertThat(portolan("completion", "kubectl", "--", "status", "-o", ""))
                .isEqualTo("json\ntext\nyaml\n:0\n");
    }

    /**
     * Types a line with Tab keys into an interactive shell on a terminal, and returns the screen.
     */
    private String typeInto(String program, String noStartupFiles) throws Exception {
        Files.writeString(directory.resolve("completion"), portolan("completion"));
        Files.writeString(
                directory.resolve("keys"),
                """
                portolan() { echo "got: $*"; }
                source ./completion
                portolan no\ttr\t--outp\ty\t
                exit
                """);
        return shell().run(
                        "\"$1\" -qec \"$2 $3 -i\" /dev/null <keys",
                        ExternalPrograms.require("script"),
                        ExternalPrograms.require(program),
                        noStartupFiles);
    }

    private Shell shell() {
        return new Shell(directory, Map.of("PATH", System.getenv("PATH"), "TERM", "xterm"));
    }

    private static String portolan(String... arguments) {
        var out = new StringWriter();
        assertThat(Portolan.commandLine().setOut(new PrintWriter(out)).execute(arguments)).isZero();
        return out.toString();
    }
}
