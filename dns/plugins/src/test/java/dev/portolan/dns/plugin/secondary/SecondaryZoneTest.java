package dev.portolan.dns.plugin.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneFile;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class SecondaryZoneTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");

    private final FakePrimary first = new FakePrimary();
    private final FakePrimary second = new FakePrimary();
    private final List<Long> loadedSerials = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private final SecondaryZone secondary =
            new SecondaryZone(
                    ORIGIN,
                    List.of(first, second),
                    () -> now,
                    zone -> loadedSerials.add(zone.timers().serial()));

    @Test
    void transfersOnlyNewerSerials() {
        assertThat(secondary.refresh()).isEqualTo(Duration.ofHours(1));
        secondary.refresh();
        first.serial = 2;
        secondary.refresh();
        first.serial = 1;
        secondary.refresh();

        assertThat(loadedSerials).containsExactly(1L, 2L);
        assertThat(first.transfers).isEqualTo(2);
    }

    @Test
    void fallsBackToNextPrimary() {
        first.isDown = true;

        secondary.refresh();

        assertThat(second.transfers).isEqualTo(1);
        assertThat(secondary.zone()).isPresent();
    }

    @Test
    void retriesThenExpiresWhileAllPrimariesAreDown() {
        secondary.refresh();
        first.isDown = true;
        second.isDown = true;
        assertThat(secondary.refresh()).isEqualTo(Duration.ofMinutes(10));

        now = now.plusSeconds(86_400);
        assertThat(secondary.zone()).isPresent();
        now = now.plusSeconds(1);
        assertThat(secondary.zone()).isEmpty();

        second.isDown = false;
        secondary.refresh();
        assertThat(secondary.zone()).isPresent();
    }

    @Test
    void backsOffExponentiallyBeforeFirstTransfer() {
        first.isDown = true;
        second.isDown = true;

        assertThat(secondary.refresh()).isEqualTo(Duration.ofSeconds(1));
        assertThat(secondary.refresh()).isEqualTo(Duration.ofSeconds(2));
        for (int i = 0; i < 10; i++) {
            secondary.refresh();
        }
        assertThat(secondary.refresh()).isEqualTo(Duration.ofMinutes(1));
    }

    private static final class FakePrimary implements PrimaryServer {
        private long serial = 1;
        private boolean isDown;
        private int transfers;

        @Override
        public InetSocketAddress address() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 53);
        }

        @Override
        public long querySerial(DomainName zone) throws IOException {
            if (isDown) {
                throw new IOException("down");
            }
            return serial;
        }

        @Override
        public Zone transfer(DomainName zone, Optional<Zone> previous) throws IOException {
            long current = querySerial(zone);
            transfers++;
            return ZoneFile.parse(
                    "@ 60 SOA ns hostmaster " + current + " 3600 600 86400 60\n", zone);
        }
    }
}
