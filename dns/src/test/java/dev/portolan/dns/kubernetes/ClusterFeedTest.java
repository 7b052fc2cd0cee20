package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetAddress;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

class ClusterFeedTest {
    private static final ServiceName WEB = ServiceName.of("shop", "web");

    private final ClusterFeed feed = new ClusterFeed(() -> Instant.ofEpochSecond(1_700_000_000));

    @Test
    void showsNothingUntilEverythingHasBeenRead() {
        service("web", "10.0.0.1").tell(feed);
        assertThat(feed.isSynced()).isFalse();
        assertThat(feed.index().service(WEB)).isEmpty();

        feed.synced();

        assertThat(feed.isSynced()).isTrue();
        assertThat(feed.index().service(WEB)).isPresent();
        assertThat(feed.index().serial()).isEqualTo(1_700_000_000);
    }

    @Test
    void followsChangesOfSingleObjects() {
        feed.synced();
        service("web", "10.0.0.1").tell(feed);
        service("web", "10.0.0.2").tell(feed);

        assertThat(feed.index().servicesAt(InetAddress.ofLiteral("10.0.0.1"))).isEmpty();
        assertThat(feed.index().servicesAt(InetAddress.ofLiteral("10.0.0.2"))).hasSize(1);

        feed.gone(service("web", "10.0.0.2").key());

        assertThat(feed.index().service(WEB)).isEmpty();
        assertThat(feed.index().servicesAt(InetAddress.ofLiteral("10.0.0.2"))).isEmpty();
    }

    @Test
    void forgetsAPodWhoseAddressMayBeAnothersByNow() {
        InetAddress address = InetAddress.ofLiteral("10.1.0.7");
        feed.synced();
        pod("Running").tell(feed);
        assertThat(feed.index().podsAt(address)).hasSize(1);

        pod("Succeeded").tell(feed);

        assertThat(feed.index().podsAt(address)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void equalsAnIndexMadeAnew(long seed) {
        var random = new SplittableRandom(seed);
        Map<String, ClusterFixture> left = new HashMap<>();
        feed.synced();
        for (int i = 0; i < 2_000; i++) {
            String name = "slice-" + random.nextInt(40);
            if (random.nextInt(4) == 0) {
                ClusterFixture last = left.remove(name);
                if (last != null) {
                    feed.gone(last.key());
                }
            } else {
                ClusterFixture slice = slice(name, random.nextInt(5), random.nextInt(1, 250));
                left.put(name, slice);
                slice.tell(feed);
            }
        }
        var again = new ClusterFeed(() -> Instant.EPOCH);
        left.values().forEach(slice -> slice.tell(again));
        again.synced();
        ClusterIndex anew = again.index();
        for (int service = 0; service < 5; service++) {
            var name = ServiceName.of("shop", "web-" + service);
            assertThat(feed.index().endpoints(name))
                    .as("seed %s", seed)
                    .containsExactlyInAnyOrderElementsOf(anew.endpoints(name));
        }
        for (int host = 0; host < 255; host++) {
            InetAddress address = InetAddress.ofLiteral("10.1.0." + host);
            assertThat(feed.index().endpointsAt(address))
                    .as("seed %s", seed)
                    .extracting(EndpointSlice::key)
                    .containsExactlyInAnyOrderElementsOf(
                            anew.endpointsAt(address).stream().map(EndpointSlice::key).toList());
        }
    }

    private static ClusterFixture service(String name, String address) {
        return new ClusterFixture()
                .object("Service", "shop/" + name, "{spec:{clusterIPs:['%s']}}".formatted(address));
    }

    private static ClusterFixture pod(String phase) {
        return new ClusterFixture()
                .object(
                        "Pod",
                        "shop/web-0",
                        "{status:{phase:'%s',podIP:'10.1.0.7'}}".formatted(phase));
    }

    private static ClusterFixture slice(String name, int service, int host) {
        return new ClusterFixture()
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
