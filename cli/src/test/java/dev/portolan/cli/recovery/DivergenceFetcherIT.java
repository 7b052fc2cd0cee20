package dev.portolan.cli.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.fixture.ExternalPrograms;
import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.ProtectedApplication;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests {@code portolan dr fetch} with a script in place of kubectl, and with the real tar. */
class DivergenceFetcherIT {
    private static final ProtectedApplication ORDERS =
            ProtectedApplication.read(
                    Document.parse(
                            """
                            {"metadata": {"namespace": "shop", "name": "orders"},
                             "spec": {"policyRef": "p", "workload": {"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "orders"}}}
                            """));

    @TempDir Path root;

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

        Path archive = fetcher("cat stream").fetch("agent", ORDERS, kept("data"));

        assertThat(archive).hasFileName("shop_orders_data-e4.tar");
        sh(
                ExternalPrograms.require("tar")
                        + " -xf "
                        + archive
                        + " -C out && diff -r --no-dereference content out");
        assertThatThrownBy(() -> fetcher("cat stream").fetch("agent", ORDERS, kept("data")))
                .hasMessageContaining("exists already");
        assertThatThrownBy(() -> fetcher("head -c -512 stream").fetch("agent", ORDERS, kept("cut")))
                .hasMessageContaining("incomplete");
        assertThat(root).isDirectoryNotContaining("glob:**{.partial,cut-e4.tar}");
    }

    @Test
    void textFromTheMemberNamesNoFileAndIsEscaped() {
        assertThatThrownBy(() -> fetcher("true").fetch("agent", ORDERS, kept("x/../../y")))
                .hasMessageContaining("is not the name of a volume group");
        assertThatThrownBy(() ->
                        fetcher("printf '\\033[2Jdenied' >&2; exit 1")
                                .fetch("agent", ORDERS, kept("data")))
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
