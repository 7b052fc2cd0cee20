package dev.portolan.dns.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class ClientMemoryTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    /** Holds 1,000 bytes. */
    private final ClientMemory memory = ClientMemory.forConnections(16_000, registry);

    @Test
    void oneClientGetsFourFifthsAndIsThenRefusedWhileOthersAreServed() {
        assertThat(flood(1)).hasSize(800);

        assertThat(memory.tryReserve(client(2), 100)).isPresent();
        assertThat(registry.counter("portolan_dns_shed", "use", "connections").count()).isOne();
    }

    @Test
    void floodsFromManyAddressesSettleOnEqualSharesAndLeaveRoom() {
        List<Deque<ClientMemory.Reservation>> floods =
                IntStream.range(0, 10).mapToObj(this::flood).toList();

        for (int timeout = 0; timeout < 1_000; timeout++) {
            for (int number = 0; number < floods.size(); number++) {
                Optional.ofNullable(floods.get(number).poll())
                        .ifPresent(ClientMemory.Reservation::close);
                floods.get(number).addAll(flood(number));
            }
        }

        assertThat(floods).allSatisfy(held -> assertThat(held).hasSizeBetween(90, 100));
        assertThat(memory.tryReserve(client(99), 20)).isPresent();
    }

    @Test
    void aRefusedResizeKeepsItsSizeAndClosingGivesItBackOnce() {
        ClientMemory.Reservation held = memory.tryReserve(client(1), 500).orElseThrow();

        assertThat(held.tryResize(801)).isFalse();
        assertThat(memory.tryReserve(client(2), 501)).isEmpty();
        held.close();
        held.close();

        assertThat(flood(1)).hasSize(800);
    }

    @Test
    void aNewcomerEvictsTheOldestConnectionsOfTheHeaviestClientButNeverTheReverse() {
        List<String> closed = new ArrayList<>();
        var _ = memory.tryOpen(client(2), 100, () -> closed.add("light")).orElseThrow();
        List<ClientMemory.Reservation> heavy =
                IntStream.range(0, 7)
                        .mapToObj(i ->
                                memory.tryOpen(client(1), 100, () -> closed.add("heavy " + i))
                                        .orElseThrow())
                        .toList();

        assertThat(memory.tryOpen(client(1), 100, () -> {})).isEmpty();
        assertThat(memory.tryOpen(client(3), 350, () -> {})).isPresent();

        assertThat(closed).containsExactly("heavy 0", "heavy 1");
        assertThat(heavy.getFirst().tryResize(1)).isFalse();
    }

    private Deque<ClientMemory.Reservation> flood(int client) {
        return new ArrayDeque<>(
                Stream.generate(() -> memory.tryReserve(client(client), 1))
                        .takeWhile(Optional::isPresent)
                        .map(Optional::get)
                        .toList());
    }

    private static InetAddress client(int number) {
        return InetAddress.ofLiteral("192.0.2." + number);
    }
}
