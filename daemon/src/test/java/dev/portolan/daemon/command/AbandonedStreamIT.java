package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.cli.client.BackupClient;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.control.BackupSource;
import dev.portolan.model.fixture.FakeControlCluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests that a client that stops reading a gRPC stream cancels the call. */
class AbandonedStreamIT {
    @Test
    void theServerStopsWritingWhileTheConnectionStaysOpen(@TempDir Path directory)
            throws Exception {
        var serverFailure = new CompletableFuture<IOException>();
        BackupSource endless =
                target -> {
                    try {
                        while (true) {
                            target.write(new byte[64 << 10]);
                        }
                    } catch (IOException e) {
                        serverFailure.complete(e);
                        throw e;
                    }
                };
        OutputStream closedFile = OutputStream.nullOutputStream();
        closedFile.close();

        try (var store = new InMemoryStore();
                var server = new CliFixture(directory, store, new FakeControlCluster(), endless);
                var client =
                        new BackupClient(
                                UserKubeconfig.find(server.kubeconfig().toString(), Map.of()),
                                server.grpcPort())) {
            assertThatThrownBy(() -> client.write(closedFile, _ -> {}))
                    .isInstanceOf(IOException.class)
                    .hasMessage("Stream closed");

            assertThat(serverFailure).succeedsWithin(Duration.ofSeconds(20));
        }
    }
}
