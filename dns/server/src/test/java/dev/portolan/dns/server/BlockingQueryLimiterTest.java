package dev.portolan.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.stream.IntStream;

/**
 * Checks that one client cannot take all permits for queries that wait for I/O, so that its flood
 * does not lock out other clients.
 */
class BlockingQueryLimiterTest {
    private final BlockingQueryLimiter limiter = new BlockingQueryLimiter(16);

    @Test
    void oneClientGetsAtMostSevenEighthsOfPermits() {
        InetAddress busy = InetAddress.ofLiteral("192.0.2.1");
        assertThat(flood(busy)).isEqualTo(14);
        assertThat(flood(InetAddress.ofLiteral("192.0.2.2"))).isEqualTo(2);

        limiter.release(busy);
        assertThat(flood(busy)).isEqualTo(1);
    }

    @Test
    void aFloodFromSeveralAddressesLeavesPermitsForOthers() {
        var large = new BlockingQueryLimiter(2048);
        for (int host = 0; host < 30; host++) {
            InetAddress client = InetAddress.ofLiteral("192.0.2." + host);
            assertThat(IntStream.range(0, 2048).filter(_ -> large.tryAcquire(client)).count())
                    .isGreaterThanOrEqualTo(4);
        }
    }

    private long flood(InetAddress client) {
        return IntStream.range(0, 100).filter(_ -> limiter.tryAcquire(client)).count();
    }
}
