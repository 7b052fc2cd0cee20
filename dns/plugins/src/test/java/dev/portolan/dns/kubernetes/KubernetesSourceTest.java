package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;

class KubernetesSourceTest {
    /** The option {@code labels} can repeat the selector of imported EndpointSlices. */
    @Test
    void aKindThatIsRequestedTwiceIsWatchedOnce() {
        var slices = new KubernetesSource.WatchedKind(ResourceType.ENDPOINT_SLICES, "label", true);

        var request =
                new KubernetesSource.WatchRequest(
                        new ApiServerAccess.InCluster(),
                        new KubernetesSource.RateLimits(0, 0, 0),
                        List.of(slices, slices));

        assertThat(request.kinds()).containsExactly(slices);
    }
}
