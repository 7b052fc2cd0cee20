package dev.portolan.control.engines;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Runs the engine contract on the etcd engine, with a real etcd. */
@Tag("slow")
class ThreeNodesOnEtcdIT extends LogEngineContract {
    @TempDir private static Path etcdDirectory;
    private LocalEtcdCluster etcd;

    @Override
    ControlOptions configure(ControlOptions options) {
        if (etcd == null) {
            etcd = LocalEtcdCluster.start(ExternalPrograms.require("etcd"), 1, etcdDirectory);
        }
        return options.withEtcd(etcd.options());
    }

    @Override
    @AfterAll
    void stop() {
        if (etcd != null) {
            try (var _ = etcd) {
                super.stop();
            }
        }
    }

    @Test
    void nodesWriteNoFiles() {
        assertThat(cluster.nodes())
                .isNotEmpty()
                .allSatisfy(node -> assertThat(node.options().dataDir()).doesNotExist());
    }
}
