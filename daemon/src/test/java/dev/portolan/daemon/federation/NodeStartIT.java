package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.ComponentLifecycle;
import dev.portolan.model.resource.StoreException;

import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tests starts of a single node under unusual conditions. */
@Timeout(120)
class NodeStartIT {
    @TempDir private Path directory;
    private final ComponentLifecycle lifecycle = new ComponentLifecycle();
    private final Vertx vertx = lifecycle.addVertx();

    @AfterEach
    void close() {
        lifecycle.close();
    }

    /** The clock stands in for the store, because the node reads it between its first requests. */
    @Test
    void aNewNodeRetriesARequestThatTimesOut() throws IOException {
        var failed = new AtomicBoolean();
        InstantSource failingOnce =
                () -> {
                    if (Thread.currentThread().getName().equals("federation-loops")
                            && !failed.getAndSet(true)) {
                        throw new StoreException(
                                StoreException.Reason.UNAVAILABLE,
                                "etcd did not confirm the read in time");
                    }
                    return Instant.now();
                };

        ConfiguredNode.start(
                ConfiguredNode.writeSettings(directory.resolve("a"), ""),
                vertx,
                failingOnce,
                lifecycle);

        assertThat(failed).isTrue();
    }

    /** Follows docs/guides/revocation.md. */
    @Test
    void keepsItsStateUnderANewAuthority() throws IOException {
        Path settings = ConfiguredNode.writeSettings(directory.resolve("a"), "");
        ConfiguredNode before = ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);
        assertThat(before.runAsAdmin("revoke", "user", "ann").exitCode()).isZero();
        before.node().close();

        assertThat(ConfiguredNode.run("init", "--data-dir", directory.resolve("new")).exitCode())
                .isZero();
        for (String file : List.of("pki/ca.crt", "pki/ca.key", "pki/admin.token")) {
            Files.copy(
                    directory.resolve("new").resolve(file),
                    settings.resolveSibling(file),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        Files.delete(settings.resolveSibling("raft/metadata.json"));
        ConfiguredNode after = ConfiguredNode.startWithOwnToken(settings, vertx, lifecycle);

        assertThat(after.node().authority().certificatePem())
                .isNotEqualTo(before.node().authority().certificatePem());
        assertThat(after.runAsAdmin("revoke", "list").output()).contains("user ann");
    }
}
