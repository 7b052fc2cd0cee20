package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.primitive.service.ServiceConfig;
import io.atomix.utils.serializer.Namespace;
import io.atomix.utils.serializer.Namespaces;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/**
 * Tests the restricted Kryo class registry (an Atomix {@code Namespace}) for the service
 * configuration. The registry must write the same bytes as Atomix's own, and read no other class,
 * because the bytes may come from another node.
 */
class AtomixServiceTypeTest {
    private static final Namespace ATOMIX_NAMESPACE =
            Namespace.builder().register(Namespaces.BASIC).register(ServiceConfig.class).build();

    @Test
    void serializesConfigurationLikeAtomix() {
        assertThat(AtomixServiceType.configuration())
                .isEqualTo(ATOMIX_NAMESPACE.serialize(new ServiceConfig()));
    }

    @Test
    void deserializesOnlyServiceConfig() {
        Namespace restricted = type().namespace();
        ServiceConfig config = restricted.deserialize(AtomixServiceType.configuration());

        assertThat(config).isNotNull();
        byte[] list = ATOMIX_NAMESPACE.serialize(new ArrayList<>(List.of("a")));
        assertThatThrownBy(() -> restricted.deserialize(list)).isInstanceOf(RuntimeException.class);
    }

    private static AtomixServiceType type() {
        return new AtomixServiceType(() -> {
            throw new IllegalStateException("this test must not create a service");
        });
    }
}
