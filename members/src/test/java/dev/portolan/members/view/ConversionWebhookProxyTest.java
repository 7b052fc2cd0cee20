package dev.portolan.members.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

class ConversionWebhookProxyTest {
    @Test
    void reachesOnlyTheServiceThatTheMembersOwnDefinitionNames() {
        assertThat(path("hook", "hook"))
                .isEqualTo("api/v1/namespaces/ops/services/https:hook:443/proxy/convert");
        assertThatThrownBy(() -> path("hook", "vault")).isInstanceOf(MemberException.class);
        assertThatThrownBy(() -> path("a/../../pods?", "a/../../pods?"))
                .isInstanceOf(MemberException.class);
    }

    @Test
    void aMembersPathCannotLeaveTheProxy() {
        assertThatThrownBy(() -> path("hook", "hook", "/../../../secrets"))
                .hasMessageContaining("invalid path");
    }

    private static String path(String inMember, String asked) {
        return path(inMember, asked, "/convert");
    }

    private static String path(String inMember, String asked, String path) {
        Document definition =
                Document.empty()
                        .edit(root ->
                                root.withObject("/spec/conversion/webhook/clientConfig/service")
                                        .put("namespace", "ops")
                                        .put("name", inMember)
                                        .put("path", path));
        return ConversionWebhookProxy.proxyPath(
                new ClusterName("fra"),
                definition,
                new ResourceKey(ResourceType.SERVICES, Namespace.of("ops"), asked));
    }
}
