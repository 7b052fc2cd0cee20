package dev.portolan.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.TXTRecord;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Tests the zone differences and history that IXFR uses (RFC 1995). */
class ZoneChangeTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");

    @Test
    void ixfrDelimitsChangesWithSoaRecords() throws IOException {
        Zone third =
                zone(3, 1, 2, 4, 5, 6, 7, 8, 9).withHistoryFrom(second().withHistoryFrom(first()));

        assertThat(third.changesSince(1).orElseThrow().stream().map(ZoneChangeTest::text))
                .containsExactly("=3", "=1", "10.0.0.3", "=2", "=2", "=3", "10.0.0.9", "=3");
        assertThat(third.changesSince(2).orElseThrow().stream().map(ZoneChangeTest::text))
                .containsExactly("=3", "=2", "=3", "10.0.0.9", "=3");
        assertThat(third.changesSince(0)).isEmpty();
    }

    @Test
    void clearsHistoryIfSerialDoesNotIncrease() throws IOException {
        Zone second = second().withHistoryFrom(first());

        assertThat(zone(1, 1, 2, 3, 4, 5).withHistoryFrom(second).changesSince(2)).isEmpty();
        assertThat(zone(2, 1, 2, 3, 4, 5).withHistoryFrom(second).changesSince(1)).isEmpty();
    }

    @Test
    void dropsChangesLargerThanZone() throws IOException {
        assertThat(zone(2, 11, 12, 13, 14, 15, 16, 17, 18).withHistoryFrom(first()).changesSince(1))
                .isEmpty();
    }

    @Test
    void theHistoryHasNoMoreBytesThanTheZone() throws IOException {
        List<ResourceRecord> large = new ArrayList<>(first().axfrRecords());
        large.add(
                ResourceRecord.of(
                        new TXTRecord(
                                ORIGIN.toName(),
                                DClass.IN,
                                1,
                                Collections.nCopies(200, "x".repeat(255)))));

        assertThat(second().withHistoryFrom(Zone.of(ORIGIN, large)).changesSince(1)).isEmpty();
    }

    @Test
    void rejectsChangeBasedOnAnotherVersion() throws IOException {
        var change = ZoneChange.between(first(), second());
        var unrelated = ZoneChange.between(zone(1, 20), zone(2, 21));

        assertThatThrownBy(() -> second().with(List.of(change)))
                .isInstanceOf(ZoneException.class)
                .hasMessageContaining("version 1");
        assertThatThrownBy(() -> first().with(List.of(unrelated)))
                .isInstanceOf(ZoneException.class)
                .hasMessageContaining("not in the zone");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void applyingChangesUpdatesAnyVersionToLatest(long seed) throws IOException {
        var random = new SplittableRandom(seed);
        List<Zone> versions = new ArrayList<>();
        List<ZoneChange> changes = new ArrayList<>();
        for (int serial = 1; serial <= 20; serial++) {
            int[] hosts = IntStream.range(0, 200).filter(i -> random.nextInt(40) > 0).toArray();
            Zone next = zone(serial, hosts);
            if (!versions.isEmpty()) {
                changes.add(ZoneChange.between(versions.getLast(), next));
                next = next.withHistoryFrom(versions.getLast());
            }
            versions.add(next);
        }

        Zone newest = versions.getLast();
        assertThat(newest.changesSince(19)).isPresent();
        for (int i = 0; i < versions.size(); i++) {
            Zone updated = versions.get(i).with(changes.subList(i, changes.size()));
            assertThat(records(updated)).isEqualTo(records(newest));
        }
    }

    private static Zone first() throws IOException {
        return zone(1, 1, 2, 3, 4, 5, 6, 7, 8);
    }

    private static Zone second() throws IOException {
        return zone(2, 1, 2, 4, 5, 6, 7, 8);
    }

    private static Zone zone(int serial, int... hosts) throws IOException {
        var text = new StringBuilder("@ 60 SOA ns hostmaster " + serial + " 3600 600 86400 60\n");
        for (int host : hosts) {
            text.append("h%d 60 A 10.0.%d.%d%n".formatted(host, host >> 8, host & 0xff));
        }
        return ZoneFile.parse(text.toString(), ORIGIN);
    }

    private static Set<ResourceRecord> records(Zone zone) {
        return new HashSet<>(zone.axfrRecords());
    }

    /** Abbreviates an SOA record to {@code =SERIAL}, and any other record to its RDATA. */
    private static String text(ResourceRecord record) {
        return record.type() == RecordType.SOA
                ? "=" + Zone.Timers.of(record).serial()
                : record.toRecord().rdataToString();
    }
}
