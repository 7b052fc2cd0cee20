package dev.portolan.propagation.pause;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GateContainer;
import dev.portolan.model.volume.GooseKind;
import dev.portolan.model.workload.ResourceInterpreter;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.StorageClassMap;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Optional;

class CopyTemplateTest {
    @Test
    void keepsOnlyWhatPortolanAppliedForTheUser() {
        Document copy =
                Document.parse(
                        """
                        {"apiVersion": "v1", "kind": "Service",
                         "metadata": {"name": "web", "namespace": "shop", "uid": "u", "labels": {"app": "web", "local": "x", "portolan.dev/federation": "f"},
                           "managedFields": [{"manager": "portolan", "operation": "Apply", "fieldsV1": {
                             "f:metadata": {"f:labels": {"f:app": {}, "f:portolan.dev/federation": {}}},
                             "f:spec": {"f:selector": {}, "f:ports": {"k:{\\"port\\":80,\\"protocol\\":\\"TCP\\"}": {".": {}, "f:port": {}}}}}}]},
                         "spec": {"clusterIP": "10.0.0.1", "selector": {"app": "web"},
                           "ports": [{"port": 80, "protocol": "TCP", "nodePort": 30001}, {"port": 81, "protocol": "TCP"}]}}
                        """);
        MemberCluster member = MemberCluster.read(MemberClusterFixture.aCluster("fra").document());

        assertThat(CopyTemplate.of(copy, member, Optional.empty(), Optional.empty()).node())
                .isEqualTo(
                        Document.parse(
                                        """
                                        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web", "namespace": "shop", "labels": {"app": "web"}},
                                         "spec": {"selector": {"app": "web"}, "ports": [{"port": 80}]}}
                                        """)
                                .node());
    }

    @Test
    void dropsTheGateAndTheMembersStorageClassFromACustomWorkload() {
        var interpreter =
                Optional.of(
                        WorkloadInterpreter.of(
                                ResourceInterpreter.read(GooseKind.INTERPRETER),
                                MissingNode.getInstance()));
        Document copy =
                GateContainer.addTo(
                        new StorageClassMap(Map.of("fast", "ssd"))
                                .applyTo(GooseKind.GOOSE, interpreter),
                        interpreter,
                        "gate");
        MemberCluster member =
                MemberCluster.read(
                        MemberClusterFixture.aCluster("fra")
                                .document()
                                .edit(root ->
                                        root.withObject("/spec/storageClasses")
                                                .put("fast", "ssd")));

        Document template = CopyTemplate.of(copy, member, Optional.empty(), interpreter);

        assertThat(copy.text("spec", "storageClassName")).isEqualTo("ssd");
        assertThat(template.text("spec", "storageClassName")).isEqualTo("fast");
        assertThat(template.items("spec", "before")).isEmpty();
    }

    @Test
    void refusesWhatWouldGrantRightsOrRunAgain() {
        Namespace shop = Namespace.of("shop");

        assertThat(
                        List.of(
                                new ResourceKey(ResourceType.ROLE_BINDINGS, shop, "a"),
                                new ResourceKey(ResourceType.JOBS, shop, "a"),
                                new ResourceKey(new ResourceType("", "resourcequotas"), shop, "a"),
                                new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "a"),
                                ResourceKey.of(ResourceType.MUTATING_WEBHOOKS, "a")))
                .allMatch(key -> CopyTemplate.reasonToRefuse(key).isPresent());
    }

    @Test
    void refusesATemplateThatItsControllerWouldRestore() {
        Document template =
                Document.parse(
                        """
                        {"metadata": {"ownerReferences": [{"kind": "FederatedDeployment", "controller": true}]}}
                        """);

        assertThat(CopyTemplate.reasonToRefuse(template))
                .contains("is made from a FederatedDeployment; apply that again");
    }
}
