package dev.portolan.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.security.UserIdentity;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Tests the periodic reauthorization of a watch whose user is throttled. */
final class GrpcCallExecutorTest {
    private final RequestPermit permitWithoutWatches =
            new FlowControl(UserLimits.of(1, Duration.ofMinutes(1), 0))
                    .open(new UserIdentity("alice", List.of()), "192.0.2.1")
                    .orElseThrow();
    private final Runnable throttled = permitWithoutWatches::startWatch;
    private final Runnable allowed = permitWithoutWatches::admit;
    private final Queue<Runnable> checks = new ArrayDeque<>();

    @Test
    void aWatchSurvivesTwoThrottledChecksInARow() throws InterruptedException {
        reauthorize(throttled, throttled, allowed, throttled, throttled, allowed);

        assertThat(checks).isEmpty();
    }

    @Test
    void theThirdThrottledCheckInARowEndsTheWatch() {
        assertThatThrownBy(() -> reauthorize(throttled, throttled, throttled, allowed))
                .isInstanceOf(ThrottledException.class);
        assertThat(checks).containsExactly(allowed);
    }

    @Test
    void aDenialIsNeverSkipped() {
        var denial = new RpcException(RpcException.Reason.FORBIDDEN, "the role is gone");
        Runnable denied =
                () -> {
                    throw denial;
                };

        assertThatThrownBy(() -> reauthorize(denied, allowed)).isSameAs(denial);
    }

    /** Runs one check per interval. The watch ends after the last. */
    private void reauthorize(Runnable... outcomes) throws InterruptedException {
        checks.addAll(List.of(outcomes));
        GrpcCallExecutor.reauthorizeUntilEnd(checks::isEmpty, () -> checks.remove().run());
    }
}
