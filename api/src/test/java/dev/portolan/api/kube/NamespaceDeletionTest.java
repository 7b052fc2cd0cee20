package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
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
    void aDeletionThatHasBegunSucceedsAlthoughItsSweepFails() {
        var api = shopWithTwoSecrets();
        loseQuorumAfterOneWrite(api);

        api.expect(200, "root", "DELETE", SHOP, "{}");
        api.expect(503, "root", "DELETE", SHOP, "{}");

        api.store().beforeWrite(_ -> {});
        api.expect(403, "root", "POST", SHOP + "/secrets", "{'metadata': {'name': 'late'}}");
        api.expect(200, "root", "DELETE", SHOP, "{}");
        assertThat(api.get(SHOP).code()).isEqualTo(404);
    }

    @Test
    void theRemovalOfTheLastFinalizerSucceedsAlthoughItsSweepFails() {
        var api = shopWithTwoSecrets();
        String held = SHOP + "/secrets/a";
        api.expect(200, "root", "PATCH", held, "{'metadata': {'finalizers': ['a.b/c']}}");
        api.expect(200, "root", "DELETE", SHOP, "{}");
        loseQuorumAfterOneWrite(api);

        api.expect(200, "root", "PATCH", held, "{'metadata': {'finalizers': null}}");

        assertThat(api.get(held).code()).isEqualTo(404);
    }

    @Test
    void aCollectionThatIsPartlyDeletedIsNotReportedAsUntouched() {
        var api = shopWithTwoSecrets();
        loseQuorumAfterOneWrite(api);

        api.expect(504, "root", "DELETE", SHOP + "/secrets", "{}");
        api.expect(503, "root", "DELETE", SHOP + "/secrets", "{}");
    }

    private static InProcessApiClient shopWithTwoSecrets() {
        var api = new InProcessApiClient();
        api.expect(201, "root", "POST", NAMESPACES, "{'metadata': {'name': 'shop'}}");
        api.expect(201, "root", "POST", SHOP + "/secrets", "{'metadata': {'name': 'a'}}");
        api.expect(201, "root", "POST", SHOP + "/secrets", "{'metadata': {'name': 'b'}}");
        return api;
    }

    private static void loseQuorumAfterOneWrite(InProcessApiClient api) {
        var written = new AtomicBoolean();
        api.store()
                .beforeWrite(_ -> {
                    if (written.getAndSet(true)) {
                        throw new StoreException(StoreException.Reason.UNAVAILABLE, "no quorum");
                    }
                });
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
