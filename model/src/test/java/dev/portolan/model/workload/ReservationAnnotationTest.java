package dev.portolan.model.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReservationAnnotationTest {
    @ParameterizedTest
    @CsvSource({
        "apps, deployments, shop, true",
        "apps, deployments, portolan-system, false",
        "portolan.dev, placementpolicies, shop, false",
        "scheduling.kubefed.io, replicaschedulingpreferences, shop, false"
    })
    void onlyAnObjectWithAPlainDeletionCanExpire(
            String group, String plural, String namespace, boolean expires) {
        var key = new ResourceKey(new ResourceType(group, plural), Namespace.of(namespace), "a");

        assertThat(ReservationAnnotation.appliesTo(key)).isEqualTo(expires);
    }
}
