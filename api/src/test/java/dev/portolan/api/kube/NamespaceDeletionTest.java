package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.atomic.AtomicBoolean;

class NamespaceDeletionTest {
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String SHOP = NAMESPACES + "/shop";

    @ParameterizedTest
    @CsvSource({"labelled, 201", "terminating, 403", "deleted, 404", "replaced, 409"})
    void aCreateThatRacesWithAChangeOfItsNamespaceNeedsItToStayActive(String change, int code) {
        var api = new InProcessApiClient();
        String shop = "{'metadata': {'name': 'shop'}}";
        api.expect(201, "root", "POST", NAMESPACES, shop);
        if (change.equals("terminating")) {
            api.expect(200, "root", "PATCH", SHOP, "{'metadata': {'finalizers': ['a.b/c']}}");
        }
        api.store()
                .beforeWrite(_ -> {
                    api.store().beforeWrite(_ -> {});
                    api.expect(200, "root", "PATCH", SHOP, "{'metadata': {'labels': {'a': 'b'}}}");
                    if (!change.equals("labelled")) {
                        api.expect(200, "root", "DELETE", SHOP, "{}");
                    }
                    if (change.equals("replaced")) {
                        api.expect(201, "root", "POST", NAMESPACES, shop);
                    }
                });

        api.expect(code, "root", "POST", SHOP + "/secrets", "{'metadata': {'name': 'late'}}");

        assertThat(api.get(SHOP + "/secrets/late").code()).isEqualTo(code == 201 ? 200 : 404);
    }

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
