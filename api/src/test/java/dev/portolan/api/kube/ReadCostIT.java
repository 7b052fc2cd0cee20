package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests that repeated reads do not repeat their work in the store. */
final class ReadCostIT {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

    private final InProcessApiClient api = new InProcessApiClient();

    @Test
    void laterPagesShareOneScan() {
        List<String> names = List.of("a", "b", "c", "d", "e", "f", "g");
        names.forEach(name ->
                api.expect(
                        201, "root", "POST", CONFIG_MAPS, "{'metadata':{'name':'" + name + "'}}"));
        int before = api.store().pastLists();

        List<String> listed = new ArrayList<>();
        String token = "";
        do {
            Document page = api.get(CONFIG_MAPS + "?limit=2&continue=" + token).json();
            page.items("items").forEach(item -> listed.add(item.at("/metadata/name").asText()));
            token = page.text("metadata", "continue");
            api.delete(CONFIG_MAPS + "/g", "");
        } while (!token.isEmpty());

        assertThat(listed).isEqualTo(names);
        assertThat(api.store().pastLists()).isEqualTo(before + 1);
    }

    @Test
    void anonymousProbesShareAQuorumRead() {
        var reads = new AtomicInteger();
        api.store().failLinearizableReads(reads::incrementAndGet);
        for (int i = 0; i < 100; i++) {
            assertThat(probe()).isEqualTo(500);
        }
        assertThat(reads).hasValueLessThan(50);

        api.store().recover();
        await().until(() -> probe() == 200);
    }

    private int probe() {
        return api.call(UserIdentity.ANONYMOUS, "GET", "/readyz", "", "").code();
    }
}
