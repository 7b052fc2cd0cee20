package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the CRD and the permissions of a join suffice for the inventory APIs. */
@EndToEnd
@Tag("long")
class InventoryIT {
    private final LabFederation federation;

    InventoryIT(LabFederation federation) {
        this.federation = federation;
    }

    @Test
    void everyMemberKnowsItsName() {
        for (String name : LabFederation.MEMBERS) {
            eventually(() ->
                    assertThat(
                                    federation
                                            .member(name)
                                            .field("clusterproperties", "{.items[*].spec.value}"))
                            .isEqualTo(name + " portolan"));
        }
    }

    @Test
    void aMemberGetsTheProfilesWithTheirStatusOnRequest() {
        LabKubectl alpha = federation.member("alpha").in("default");
        alpha.apply(
                """
                ---
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: clusterprofiles.multicluster.x-k8s.io}
                spec:
                  group: multicluster.x-k8s.io
                  scope: Namespaced
                  names: {kind: ClusterProfile, plural: clusterprofiles}
                  versions:
                    - name: v1alpha1
                      served: true
                      storage: true
                      subresources: {status: {}}
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                """);
        try {
            federation
                    .control()
                    .run(
                            "annotate",
                            "membercluster/alpha",
                            "portolan.dev/cluster-profiles=default");
            eventually(() ->
                    assertThat(alpha.field("clusterprofile/beta", "{.status.version.kubernetes}"))
                            .startsWith("v1.")
                            .isEqualTo(
                                    federation
                                            .control()
                                            .field(
                                                    "membercluster/beta",
                                                    "{.status.kubernetesVersion}")));
            federation
                    .control()
                    .run("annotate", "membercluster/alpha", "portolan.dev/cluster-profiles-");
            eventually(() -> assertThat(alpha.get("clusterprofiles").items("items")).isEmpty());
        } finally {
            federation
                    .control()
                    .attempt("annotate", "membercluster/alpha", "portolan.dev/cluster-profiles-");
            alpha.run("delete", "crd/clusterprofiles.multicluster.x-k8s.io");
        }
    }
}
