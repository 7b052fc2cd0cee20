package dev.portolan.replication.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.replication.fake.ReplicationTestbed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** Observes the application of a {@link ReplicationTestbed}. */
final class TestbedProbes {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private TestbedProbes() {}

    /** Waits for a status, and fails with the last one and the events. */
    static void awaitStatus(
            ReplicationTestbed federation, Predicate<ProtectedApplication.Status> condition) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(condition.test(federation.status()))
                                .as("%s %s", federation.status(), federation.events())
                                .isTrue());
    }

    /** Returns the directory in which a member keeps the first group's generations. */
    static Path store(ReplicationTestbed federation, String member) {
        return federation.dataDirectory(member).resolve("shop_orders_data");
    }

    /** Waits until an operation has ended, and returns its status. */
    static RecoveryOperation.Status awaitEnd(ReplicationTestbed federation, String name) {
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(federation.operation(name).hasEnded())
                                .as("%s %s", federation.operation(name), federation.events())
                                .isTrue());
        return federation.operation(name);
    }
}
