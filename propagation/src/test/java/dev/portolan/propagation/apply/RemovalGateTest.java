package dev.portolan.propagation.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RemovalGateTest {
    @ParameterizedTest
    @CsvSource({"web, own, true", "web, template, true", "web, earlier, false", "user, any, true"})
    void aCauseSparesANamesake(String source, String uid, boolean deletes) {
        Document live =
                Document.empty()
                        .edit(root ->
                                root.putObject("metadata")
                                        .put("uid", "own")
                                        .putObject("annotations")
                                        .put(ManagedMetadata.TEMPLATE_UID, "template"));
        ResourceKey key = ApplyPlannerFixture.key(ResourceType.DEPLOYMENTS, "web");
        RemovalCause cause =
                RemovalCause.Reason.Deleted.of(
                        TemplateRef.of(ApplyPlannerFixture.key(key.type(), source), uid));

        var guard = RemovalGate.matching(key, cause, MemberConnection.WriteGuard.NONE);

        assertThat(guard.reasonToRefuse(live).isEmpty()).isEqualTo(deletes);
    }
}
