package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicBoolean;

class NamespaceDeletionTest {
    @Test
    void succeedsWhenAnotherWriterRemovesTheNamespaceFirst() {
        var api = new InProcessApiClient();
        var raced = new AtomicBoolean();
        api.post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
        api.store()
                .beforeWrite(transaction -> {
                    if (transaction.getFirst() instanceof Write.Delete delete
                            && delete.key().type().equals(ResourceType.NAMESPACES)
                            && !raced.getAndSet(true)) {
                        api.store().write(delete);
                    }
                });

        assertThat(api.delete("/api/v1/namespaces/shop", "{}").code()).isEqualTo(200);

        assertThat(raced).isTrue();
        assertThat(api.get("/api/v1/namespaces/shop").code()).isEqualTo(404);
    }
}
