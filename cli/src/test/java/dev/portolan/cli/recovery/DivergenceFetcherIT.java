package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.replication.generation.DivergenceArchive;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tests {@code portolan dr fetch} with a script in place of kubectl, and with the real tar. */
class DivergenceFetcherIT {
    private static final ProtectedApplication ORDERS =
            ProtectedApplication.read(
                    Document.parse(
                            """
                            {"metadata": {"namespace": "shop", "name": "orders"},
                             "spec": {"policy": "p", "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders"}}}
                            """));

    @TempDir Path root;

    @Test
    void namesTheAgentsProgram() {
        assertThat(DivergenceFetcher.ARCHIVER).isEqualTo(DivergenceArchive.class.getName());
    }

    @Test
    void hostileNamesSurviveAndNoLinkIsFollowed() throws Exception {
        sh(
                """
                mkdir -p content/data out && echo secret >outside && cd content/data
                long=$(printf 'n%.0s' $(seq 200)); mkdir -p $long/$long
                head -c 300001 /dev/urandom >$long/$long/large
                echo 1 >"$(printf '\\376')"; echo 2 >"$(printf '\\377\\n\\033[2J')"; : >./--checkpoint=1
                ln -s ../../outside link; ln -s / top; ln -s $long/$long far
                """);
        try (OutputStream out = Files.newOutputStream(root.resolve("stream"))) {
            DivergenceArchive.write(root.resolve("content"), out);
        }

        Path archive = fetcher("cat stream").fetch("agent", ORDERS, kept("data"), _ -> {});

        assertThat(archive).hasFileName("shop_orders_data-e4.tar");
        sh(
                ExternalPrograms.require("tar")
                        + " -xf "
                        + archive
                        + " -C out && diff -r --no-dereference content out");
        assertThatThrownBy(
                        () -> fetcher("cat stream").fetch("agent", ORDERS, kept("data"), _ -> {}))
                .hasMessageContaining("exists already");
        assertThatThrownBy(() ->
                        fetcher("head -c -512 stream").fetch("agent", ORDERS, kept("cut"), _ -> {}))
                .hasMessageContaining("incomplete");
        assertThat(root).isDirectoryNotContaining("glob:**{.partial,cut-e4.tar}");
    }

    @Test
    void holesAreNeitherSentNorUnpacked() throws Exception {
        Path data = Files.createDirectories(root.resolve("content/data"));
        // The header has room for 4 extents, and each further block for 21.
        for (int extents : new int[] {0, 1, 3, 4, 5, 24, 25, 26, 60}) {
            for (int tail : new int[] {0, 70_001}) {
                Path path = data.resolve("n".repeat(100) + extents + "-" + tail);
                try (var file = new RandomAccessFile(path.toFile(), "rw")) {
                    for (int extent = 0; extent < extents; extent++) {
                        file.seek((extent << 17) + tail);
                        file.writeBytes("extent " + extent);
                    }
                    file.setLength(file.length() + tail);
                }
            }
        }
        sh("truncate -s 9G content/huge && printf end >>content/huge");
        try (OutputStream out = Files.newOutputStream(root.resolve("stream"))) {
            DivergenceArchive.write(root.resolve("content"), out);
        }
        List<Long> progress = new ArrayList<>();

        Path archive = fetcher("cat stream").fetch("agent", ORDERS, kept("data"), progress::add);

        assertThat(progress).isSorted().hasSizeGreaterThan(1).endsWith(Files.size(archive));
        assertThat(Files.size(archive)).isLessThan(4 << 20);
        sh(
                """
                mkdir out && %s -xf %s -C out && diff -r content/data out/data
                test $(du -sk out | cut -f1) -lt 4096
                test "$(tail -c +%d out/huge)" = end
                """
                        .formatted(ExternalPrograms.require("tar"), archive, (9L << 30) + 1));
    }

    @Test
    void aFloodOfErrorsDoesNotBlockTheDownload() {
        assertThatThrownBy(() ->
                        fetcher("echo part; head -c 300000 /dev/zero >&2; exit 1")
                                .fetch("agent", ORDERS, kept("data"), _ -> {}))
                .hasMessageStartingWith("kubectl exec failed");
        assertThat(root).isEmptyDirectory();
    }

    @Test
    void textFromTheMemberNamesNoFileAndIsEscaped() {
        assertThatThrownBy(() -> fetcher("true").fetch("agent", ORDERS, kept("x/../../y"), _ -> {}))
                .hasMessageContaining("is not the name of a volume group");
        assertThatThrownBy(() ->
                        fetcher("printf '\\033[2Jdenied' >&2; exit 1")
                                .fetch("agent", ORDERS, kept("data"), _ -> {}))
                .hasMessage("kubectl exec failed: \\x1b[2Jdenied");
    }

    private DivergenceFetcher fetcher(String script) {
        return new DivergenceFetcher(List.of("sh", "-c", "cd " + root + " && " + script), root);
    }

    private static Divergence.Located kept(String group) {
        return new Divergence.Located(
                new ClusterName("fra"), group, "node-1", new Epoch(4), 1, "/etc");
    }

    private void sh(String script) throws Exception {
        Process process =
                new ProcessBuilder("sh", "-ec", script)
                        .directory(root.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output =
                new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
