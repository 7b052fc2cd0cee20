package dev.portolan.daemon.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.encryption.SecretCipher;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

class LaterRevocationsTest {
    @AutoClose private final InMemoryStore store = new InMemoryStore();

    @Test
    void aRestoreRevivesNoGatewayKeyThatWasRevoked() {
        create("gateway-certificate-kept");
        List<StoredObject> ended =
                List.of(
                        create("gateway-certificate-stolen"),
                        create("gateway-certificate-left"),
                        create("gateway-authority"),
                        create("other"));
        Backup older = backUp();
        ended.forEach(secret -> store.write(Write.delete(secret.key(), secret.revision())));
        create("gateway-certificate-stolen", "new");

        Backup restored =
                new LaterRevocations(backUp(), new SecretCipher(Optional.empty())).addTo(older);

        assertThat(restored.state().list(ResourceType.SECRETS, Namespace.SYSTEM))
                .map(secret -> secret.key().name() + " " + secret.content().text("data", "key"))
                .containsExactly(
                        "gateway-certificate-kept old",
                        "gateway-certificate-stolen new",
                        "other old");
    }

    private StoredObject create(String name) {
        return create(name, "old");
    }

    private StoredObject create(String name, String key) {
        return ((WriteOutcome.Written)
                        store.write(
                                Write.create(
                                        new ResourceKey(
                                                ResourceType.SECRETS, Namespace.SYSTEM, name),
                                        Document.empty()
                                                .edit(root ->
                                                        root.withObject("/data").put("key", key)))))
                .singleObject();
    }

    private Backup backUp() {
        return Backup.complete("test", Instant.EPOCH, new LogIndex(1), store.state());
    }
}
