package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Tests that watch events keep the {@code kubernetes} plugin's index correct. The index stays empty
 * until the initial sync, because clients would cache wrong answers from a partial one.
 */
class ClusterIndexUpdaterTest {
    private static final ServiceName WEB = ServiceName.of("shop", "web");

    private final ClusterIndexUpdater updater =
            new ClusterIndexUpdater(() -> Instant.ofEpochSecond(1_700_000_000));

    @Test
    void publishesEmptyIndexUntilInitialSync() {
        service("web", "10.0.0.1").publishTo(updater);
        assertThat(updater.isSynced()).isFalse();
        assertThat(updater.index().service(WEB)).isEmpty();

        updater.onSynced();

        assertThat(updater.isSynced()).isTrue();
        assertThat(updater.index().service(WEB)).isPresent();
        assertThat(updater.index().serial()).isEqualTo(1_700_000_000);
    }

    @Test
    void appliesUpdatesAndDeletes() {
        updater.onSynced();
        service("web", "10.0.0.1").publishTo(updater);
        service("web", "10.0.0.2").publishTo(updater);

        assertThat(updater.index().servicesWithClusterIp(InetAddress.ofLiteral("10.0.0.1")))
                .isEmpty();
        assertThat(updater.index().servicesWithClusterIp(InetAddress.ofLiteral("10.0.0.2")))
                .hasSize(1);

        updater.onDelete(service("web", "10.0.0.2").key());

        assertThat(updater.index().service(WEB)).isEmpty();
        assertThat(updater.index().servicesWithClusterIp(InetAddress.ofLiteral("10.0.0.2")))
                .isEmpty();
    }

    @Test
    void removesCompletedPod() {
        InetAddress address = InetAddress.ofLiteral("10.1.0.7");
        updater.onSynced();
        pod("Running").publishTo(updater);
        assertThat(updater.index().podsWithIp(address)).hasSize(1);

        pod("Succeeded").publishTo(updater);

        assertThat(updater.index().podsWithIp(address)).isEmpty();
    }

    @Test
    void objectsThatShareAKeyKeepTheirUpdateOrder() {
        updater.onSynced();
        List.of("d", "a", "c", "b", "a")
                .forEach(name -> service(name, "10.0.0.1").publishTo(updater));

        assertThat(updater.index().servicesWithClusterIp(InetAddress.ofLiteral("10.0.0.1")))
                .extracting(service -> service.key().name())
                .containsExactly("d", "c", "b", "a");
    }

    /**
     * The JDK hashes an IPv6 address by adding its four words, so it gives all these addresses the
     * same hash. A tenant could use such collisions to slow the index down.
     */
    @Test
    void craftedIpv6AddressesDoNotCollide() {
        IntStream hashes =
                IntStream.range(0, 100)
                        .mapToObj(i -> InetAddress.ofLiteral("fd00::%x:0:%x".formatted(i, 100 - i)))
                        .map(ip ->
                                new ClusterIndexKey(ClusterIndexKey.IndexType.ENDPOINT_ADDRESS, ip))
                        .mapToInt(ClusterIndexKey::hashCode);

        assertThat(hashes.distinct().count()).isGreaterThan(90);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void incrementalUpdatesMatchRebuiltIndex(long seed) {
        var random = new SplittableRandom(seed);
        Map<String, ClusterDnsFixture> remaining = new HashMap<>();
        updater.onSynced();
        for (int i = 0; i < 2_000; i++) {
            String name = "slice-" + random.nextInt(40);
            if (random.nextInt(4) == 0) {
                ClusterDnsFixture removed = remaining.remove(name);
                if (removed != null) {
                    updater.onDelete(removed.key());
                }
            } else {
                ClusterDnsFixture slice = slice(name, random.nextInt(5), random.nextInt(1, 250));
                remaining.put(name, slice);
                slice.publishTo(updater);
            }
        }
        var freshUpdater = new ClusterIndexUpdater(() -> Instant.EPOCH);
        remaining.values().forEach(slice -> slice.publishTo(freshUpdater));
        freshUpdater.onSynced();
        ClusterIndex rebuilt = freshUpdater.index();
        for (int service = 0; service < 5; service++) {
            var name = ServiceName.of("shop", "web-" + service);
            assertThat(updater.index().endpoints(name, false))
                    .as("seed %s", seed)
                    .containsExactlyInAnyOrderElementsOf(rebuilt.endpoints(name, false));
        }
        for (int host = 0; host < 255; host++) {
            InetAddress address = InetAddress.ofLiteral("10.1.0." + host);
            assertThat(updater.index().slicesWithIp(address))
                    .as("seed %s", seed)
                    .extracting(EndpointSlice::key)
                    .containsExactlyInAnyOrderElementsOf(
                            rebuilt.slicesWithIp(address).stream()
                                    .map(EndpointSlice::key)
                                    .toList());
        }
    }

    @Test
    void theIndexOfEndpointLabelsLastsUntilItsServiceChanges() {
        var name = ServiceName.of("shop", "web-1");
        updater.onSynced();
        slice("a", 1, 10).publishTo(updater);
        slice("b", 1, 20).publishTo(updater);
        List<EndpointSlice> found = updater.index().endpointsWithLabel(name, false, "10-1-0-21");
        assertThat(found).flatExtracting(EndpointSlice::endpoints).hasSize(1);

        slice("other", 2, 20).publishTo(updater);
        assertThat(updater.index().endpointsWithLabel(name, false, "10-1-0-21")).isSameAs(found);

        slice("b", 1, 30).publishTo(updater);
        assertThat(updater.index().endpointsWithLabel(name, false, "10-1-0-21")).isEmpty();
    }

    private static ClusterDnsFixture service(String name, String address) {
        return new ClusterDnsFixture()
                .object("Service", "shop/" + name, "{spec:{clusterIPs:['%s']}}".formatted(address));
    }

    private static ClusterDnsFixture pod(String phase) {
        return new ClusterDnsFixture()
                .object(
                        "Pod",
                        "shop/web-0",
                        "{status:{phase:'%s',podIP:'10.1.0.7'}}".formatted(phase));
    }

    private static ClusterDnsFixture slice(String name, int service, int host) {
        return new ClusterDnsFixture()
                .object(
                        "EndpointSlice",
                        "shop/" + name,
                        """
                        {labels:{'kubernetes.io/service-name':'web-%d'},
                         endpoints:[{addresses:['10.1.0.%d']},{addresses:['10.1.0.%d']}]}
                        """
                                .formatted(service, host, host + 1));
    }
}
