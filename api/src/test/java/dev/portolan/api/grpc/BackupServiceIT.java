package dev.portolan.api.grpc;

import static dev.portolan.api.grpc.AdministeredServer.ADMIN;
import static dev.portolan.api.grpc.AdministeredServer.ALICE;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.grpc.v1.BackupServiceGrpcClient;
import dev.portolan.api.grpc.v1.CreateBackupRequest;
import dev.portolan.api.grpc.v1.CreateBackupResponse;
import dev.portolan.model.control.Backups;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.resource.StoreException;

import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;

/**
 * Tests {@code BackupService} over TLS with the Vert.x client.
 */
final class BackupServiceIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final CreateBackupRequest REQUEST = CreateBackupRequest.getDefaultInstance();

    private final Blocks blocks = new Blocks();
    private final AdministeredServer server =
            new AdministeredServer(new FakeControlCluster(), blocks);
    private final GrpcCalls calls = server.calls();

    /**
 * Writes blocks of random bytes, and records their checksum and the outcome.
 */
    private static final class Blocks implements Backups {
        private static final int SIZE = 100_000;

        private final CRC32C written = new CRC32C();
        private final AtomicInteger count = new AtomicInteger();
        private volatile int wanted = 200;
        private volatile String end = "";

        @Override
        public void write(OutputStream target) throws IOException {
            if (wanted == 0) {
                throw new StoreException(StoreException.Reason.UNAVAILABLE, "no leader");
            }
            Random random = new Random(1);
            byte[] block = new byte[SIZE];
            try {
                for (int i = 0; i < wanted; i++) {
                    random.nextBytes(block);
                    target.write(block);
                    written.update(block);
                    count.incrementAndGet();
                }
                end = "complete";
            } catch (IOException e) {
                end = String.valueOf(e.getMessage());
                throw e;
            }
        }
    }

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void streamsEveryByteInOrder() throws Exception {
        Received received = new Received(open(ADMIN));

        assertThat(received.status()).isEqualTo(GrpcStatus.OK);
        assertThat(received.bytes).isEqualTo(200L * Blocks.SIZE);
        assertThat(received.content.getValue()).isEqualTo(blocks.written.getValue());
    }

    @Test
    void waitsForACallerThatIsSlowAndTakesNoSecondOneMeanwhile() throws Exception {
        blocks.wanted = 1000;
        GrpcClientResponse<?, CreateBackupResponse> slow = open(ADMIN);
        slow.pause();
        await().atMost(PATIENCE).until(() -> blocks.count.get() > 0);
        GrpcClientResponse<?, CreateBackupResponse> second = open(ADMIN);

        assertThat(GrpcCalls.end(second)).isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
        assertThat(second.statusMessage()).contains("another backup is being taken");
        assertThat(blocks.count.get()).as("blocks in flight").isLessThan(200);
        assertThat(new Received(slow).status()).isEqualTo(GrpcStatus.OK);
        assertThat(blocks.end).isEqualTo("complete");
    }

    @Test
    void stopsWhenTheCallerHasGone() throws Exception {
        blocks.wanted = 100_000;
        GrpcClientRequest<CreateBackupRequest, CreateBackupResponse> request =
                calls.open(BackupServiceGrpcClient.CreateBackup, ADMIN);
        GrpcCalls.get(request.send(REQUEST)).pause();
        await().atMost(PATIENCE).until(() -> blocks.count.get() > 0);
        request.cancel();

        await().atMost(PATIENCE).until(() -> blocks.end.equals("the client disconnected"));
        blocks.wanted = 1;
        await().atMost(PATIENCE)
                .until(() -> new Received(open(ADMIN)).status().equals(GrpcStatus.OK));
    }

    @Test
    void isForAdministratorsAlone() throws Exception {
        GrpcClientResponse<?, CreateBackupResponse> refused = open(ALICE);

        assertThat(GrpcCalls.end(refused)).isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(refused.statusMessage()).contains("alice", "every Secret", "system:masters");
        assertThat(GrpcCalls.end(open(""))).isEqualTo(GrpcStatus.UNAUTHENTICATED);
        assertThat(blocks.count.get()).isZero();
    }

    @Test
    void saysWhyThereIsNone() throws Exception {
        blocks.wanted = 0;
        GrpcClientResponse<?, CreateBackupResponse> response = open(ADMIN);

        assertThat(GrpcCalls.end(response)).isEqualTo(GrpcStatus.UNAVAILABLE);
        assertThat(response.statusMessage())
                .startsWith("no leader; ")
                .contains("portolan backup create FILE --data-dir DIR");
    }

    private GrpcClientResponse<CreateBackupRequest, CreateBackupResponse> open(String token)
            throws Exception {
        // Pause on the event loop: messages that arrive before a handler is set would be lost.
        return GrpcCalls.get(
                calls.open(BackupServiceGrpcClient.CreateBackup, token)
                        .send(REQUEST)
                        .map(response -> {
                            response.pause();
                            return response;
                        }));
    }

    /**
 * Reads a backup stream to its end, and computes its size and checksum.
 */
    private static final class Received {
        private final GrpcClientResponse<?, CreateBackupResponse> response;
        private final CRC32C content = new CRC32C();
        private long bytes;

        Received(GrpcClientResponse<?, CreateBackupResponse> response) {
            this.response = response;
            response.handler(message -> {
                content.update(message.getPart().asReadOnlyByteBuffer());
                bytes += message.getPart().size();
            });
            response.resume();
        }

        GrpcStatus status() throws Exception {
            return GrpcCalls.end(response);
        }
    }
}
