package dev.portolan.members.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class ExternalCredentialsTest {
    private final Map<String, String> tokens = new HashMap<>(Map.of("alpha", "first"));
    private final List<String> reasons = new ArrayList<>();
    private final ExternalCredentials credentials =
            new ExternalCredentials(
                    path ->
                            Map.of(
                                    "token",
                                    Optional.ofNullable(tokens.get(path))
                                            .orElseThrow(() -> new IOException("sealed"))),
                    (_, _, reason, _) -> reasons.add(reason));

    @Test
    void theLastValuesOfTheSamePathOutlastAnOutage() throws IOException {
        assertThat(token(Namespace.SYSTEM, "alpha")).contains("first");
        tokens.put("alpha", "second");
        assertThat(token(Namespace.SYSTEM, "alpha")).contains("second");
        tokens.clear();
        assertThat(token(Namespace.SYSTEM, "alpha")).contains("second");
        assertThat(token(Namespace.SYSTEM, "alpha")).contains("second");
        assertThat(reasons).containsExactly("CredentialsNotRefreshed");
        assertThatThrownBy(() -> token(Namespace.SYSTEM, "beta")).hasMessage("sealed");
        tokens.put("alpha", "");
        assertThat(token(Namespace.SYSTEM, "alpha")).contains("second");
    }

    @Test
    void aTenantsSecretCannotNameAPath() {
        assertThatThrownBy(() -> token(Namespace.of("shop"), "alpha"))
                .hasMessageContaining("a Secret in portolan-system");
    }

    private Optional<String> token(Namespace namespace, String path) throws IOException {
        var member =
                StoredObject.derived(
                        MemberCluster.key(new ClusterName("alpha")),
                        Revision.ZERO,
                        MemberClusterFixture.aCluster("alpha").document());
        Document reference =
                SecretData.create(
                        new ResourceKey(ResourceType.SECRETS, namespace, "alpha"),
                        Map.of("vault-path", path, "token", "stale"));
        return new SecretData(credentials.resolve(member, reference)).value("token");
    }
}
