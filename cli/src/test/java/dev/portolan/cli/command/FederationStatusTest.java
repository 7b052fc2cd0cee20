package dev.portolan.cli.command;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.model.placement.Placement;

import org.junit.jupiter.api.Test;

import java.util.List;

class FederationStatusTest {
    @Test
    void namesAClusterScopedPlacementWithoutANamespace() {
        FederationStatus status =
                statusWith(
                        """
                        metadata: {name: reader-clusterrole}
                        spec: {workload: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, name: reader}}
                        status: {conditions: [{type: Applied, status: "False", message: refused}]}
                        """);

        assertThat(status.problems()).contains("reader-clusterrole: Applied=False: refused");
    }

    @Test
    void aDaemonSetCountsOnceInAMemberWithSeveralNodes() {
        FederationStatus status =
                statusWith(
                        """
                        metadata: {name: node-daemonset, namespace: shop}
                        spec:
                          workload: {apiVersion: apps/v1, kind: DaemonSet, name: node}
                          request: {pods: 1}
                          clusters: [{cluster: alpha, replicas: 1}]
                        status: {clusters: [{cluster: alpha, ready: 2}]}
                        """);

        assertThat(status.members().getFirst().cells()).contains("1/1");
    }

    private static FederationStatus statusWith(String placement) {
        return FederationStatus.of(
                "",
                List.of(aCluster("alpha").build()),
                ManifestFiles.parse("test", placement).stream().map(Placement::read).toList(),
                0);
    }
}
