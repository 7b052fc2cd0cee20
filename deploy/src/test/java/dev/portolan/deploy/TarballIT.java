package dev.portolan.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.fixture.LoopbackPorts;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Tests the tarball that {@code -Dportolan.tarball} names, as {@code scripts/release} built it. The
 * tarball is unpacked into a path with spaces, and runs through links on a PATH without Java.
 */
@Tag("long")
@EnabledIfSystemProperty(named = "portolan.tarball", matches = ".+")
class TarballIT {
    @TempDir private static Path directory;
    private static Path home;
    private static Shell host;
    private static Shell user;

    @BeforeAll
    static void install() throws Exception {
        home = directory.resolve("a path with spaces");
        host = new Shell(directory, Map.of("PATH", System.getenv("PATH")));
        host.run(
                """
                (cd "${1%/*}" && sha256sum --check SHA256SUMS)
                mkdir "$2" path
                tar -xzf "$1" -C "$2" --strip-components=1
                ln -s "../${2##*/}"/bin/{portolan,kubectl-portolan,kubectl_complete-portolan} $(type -P bash dirname readlink) path
                ln -s "$3" path/kubectl
                """,
                Path.of(System.getProperty("portolan.tarball")).toAbsolutePath(),
                home,
                ExternalPrograms.kubectl());
        user = new Shell(directory, Map.of("PATH", directory.resolve("path").toString()));
    }

    @Test
    void printsItsVersionWithoutAJdk() throws Exception {
        assertThat(user.run("type java 2>&- || portolan --version"))
                .matches("portolan \\d+\\.\\d+\\.\\d+\\S*\n");
        assertThat(home.resolve("LICENSE")).isNotEmptyFile();
        assertThat(home.resolve("share/bash-completion/completions/portolan"))
                .content()
                .isEqualTo(user.run("portolan completion"));
    }

    @Test
    void holdsThePagesThatItsPagesLinkTo() throws Exception {
        for (String page : List.of("README.md", "CONTRIBUTING.md", "docs/README.md")) {
            Path file = home.resolve(page);
            assertThat(
                            Pattern.compile("]\\(([^):#]+)[#)]")
                                    .matcher(Files.readString(file))
                                    .results())
                    .isNotEmpty()
                    .allSatisfy(link -> assertThat(file.resolveSibling(link.group(1))).exists());
        }
    }

    @Test
    void theImageAndTheChartsBesideItHaveItsVersion() throws Exception {
        String version = user.run("portolan --version").strip().replace("portolan ", "");
        Path release = Path.of(System.getProperty("portolan.tarball")).toAbsolutePath().getParent();

        assertThat(host.run("tar -xzOf \"$1\"/*-image-*.tar.gz manifest.json", release))
                .contains("\"localhost/portolan:" + version + "\"");
        for (String chart : List.of("portolan", "portolan-agent")) {
            assertThat(
                            host.run(
                                    "\"$1\" show chart \"$2\"",
                                    ExternalPrograms.require("helm"),
                                    release.resolve(chart + "-" + version + ".tgz")))
                    .containsPattern("appVersion: \"?" + Pattern.quote(version) + "\"?\n");
        }
    }

    @Test
    void commandsStartFromTheAotCache() throws Exception {
        assertThat(user.run("PORTOLAN_OPTS=-Xlog:class+load portolan status --help"))
                .contains("dev.portolan.daemon.Portolan source: shared objects file");
    }

    @Test
    void theDaemonStartsFromItsAotCache() throws Exception {
        assertThat(user.run("PORTOLAN_OPTS=-Xlog:class+load portolan daemon --help"))
                .contains("dev.portolan.daemon.Portolan source: shared objects file");
    }

    @Test
    void kubectlCompletesThePlugin() throws Exception {
        assertThat(user.run("kubectl __complete portolan dr fa 2>/dev/null"))
                .startsWith("failback\nfailover\n:0\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"embedded", "atomix"})
    void runsAFirstNodeThatKubectlAndThePluginReach(String engine) throws Exception {
        List<Integer> ports = LoopbackPorts.allocate(3);
        Path data = directory.resolve("data of " + engine);
        user.run(
                """
                portolan init --data-dir "$1" --set control.engine="$2" --set api.listen="127.0.0.1:$3" \\
                    --set grpc.listen="127.0.0.1:$4" --set control.raft="127.0.0.1:$5" \\
                    --set={console.listen,dns.listen,dns.health,dns.ready,dns.metrics}=127.0.0.1:0
                """,
                data,
                engine,
                ports.get(0),
                ports.get(1),
                ports.get(2));
        Path log = directory.resolve(engine + ".log");
        Process daemon =
                user.start(log, "exec portolan daemon --config \"$1\"/portolan.yaml", data);
        try {
            String login = "export KUBECONFIG=\"$1\"/admin.kubeconfig; ";
            await().atMost(Duration.ofMinutes(2))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue())
                    .untilAsserted(() ->
                            assertThat(
                                            user.run(
                                                    login
                                                            + "kubectl portolan nodes --grpc-port"
                                                            + " \"$2\"",
                                                    data,
                                                    ports.get(1)))
                                    .contains("leader"));

            assertThat(user.run(login + "kubectl create secret generic first -o name", data))
                    .isEqualTo("secret/first\n");
            assertThat(
                            user.run(
                                    login + "kubectl portolan status -o yaml --grpc-port \"$2\"",
                                    data,
                                    ports.get(1)))
                    .contains("members: []", "(leader)");
            assertThat(log).content().doesNotContain("ERROR", "NoClassDefFoundError");
        } finally {
            daemon.destroy();
            boolean stopped = daemon.waitFor(1, TimeUnit.MINUTES);
            daemon.destroyForcibly();
            assertThat(stopped).as("the daemon stops on SIGTERM").isTrue();
        }
    }

    @Test
    void sbomListsExactlyTheShippedJars() throws Exception {
        JsonNode sbom = Json.mapper().readTree(home.resolve("sbom.cdx.json").toFile());
        sbom.withObject("/metadata").remove("tools"); // has the digest of the Maven plugin
        List<String> shipped =
                host.run(
                                "find \"$1\"/lib \"$1\"/portolan.jar -type f -exec sha256sum {} + |"
                                        + " cut -d' ' -f1",
                                home)
                        .lines()
                        .toList();

        assertThat(sbom.path("bomFormat").asText()).isEqualTo("CycloneDX");
        assertThat(
                        sbom.findParents("alg").stream()
                                .filter(hash -> hash.path("alg").asText().equals("SHA-256"))
                                .map(hash -> hash.path("content").asText()))
                .hasSameElementsAs(shipped);
        assertThat(sbom.findValuesAsText("name")).contains("openjdk", "picocli", "atomix-raft");
        assertThat(sbom.findValuesAsText("purl"))
                .anyMatch(purl -> purl.matches("pkg:maven/io.envoyproxy.controlplane/api@\\d.*"));
    }

    @Test
    void sbomAndLicenceNoticesNameTheLibrariesOfTheConsole() throws Exception {
        JsonNode components =
                Json.mapper().readTree(home.resolve("sbom.cdx.json").toFile()).path("components");
        List<JsonNode> packages =
                components
                        .valueStream()
                        .filter(component -> component.path("purl").asText().startsWith("pkg:npm/"))
                        .toList();
        JsonNode direct =
                Json.mapper()
                        .readTree(Path.of("../console/package.json").toFile())
                        .path("dependencies");

        assertThat(packages)
                .extracting(component -> component.path("name").asText())
                .containsAll(direct.propertyStream().map(Map.Entry::getKey).toList())
                .contains("d3-array") // a dependency of a dependency
                .doesNotContain("esbuild");
        assertThat(packages)
                .allSatisfy(component -> {
                    assertThat(component.at("/licenses/0/expression").asText()).isNotEmpty();
                    assertThat(home.resolve("LICENSE-console.txt"))
                            .content()
                            .contains(
                                    "=== %s %s\n"
                                            .formatted(
                                                    component.path("name").asText(),
                                                    component.path("version").asText()));
                });
    }
}
