package dev.portolan.replication.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.Map;

class IsolatedPodSpecTest {
    @Test
    void keepsThePodsIdentityAndWritesNothingThatARealPodUses() {
        Document workload =
                Document.parse(
                        """
                        {"kind": "StatefulSet", "metadata": {"name": "db"}, "spec": {
                          "volumeClaimTemplates": [{"metadata": {"name": "data"}}],
                          "template": {"metadata": {"labels": {"app": "db"}}, "spec": {
                            "subdomain": "db", "priorityClassName": "high", "serviceAccountName": "db",
                            "affinity": {"nodeAffinity": {}, "podAffinity": {}},
                            "volumes": [{"name": "cache", "persistentVolumeClaim": {"claimName": "unprotected"}},
                                        {"name": "backups", "nfs": {"server": "nas"}}],
                            "containers": [{
                              "ports": [{"containerPort": 5432, "hostPort": 5432}],
                              "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}},
                                      {"name": "APP", "valueFrom": {"fieldRef": {"fieldPath": "metadata.labels['app']"}}}],
                              "volumeMounts": [{"name": "data"}, {"name": "backups"}]}]}}}}
                        """);

        assertThat(Document.wrap(IsolatedPodSpec.of(workload, 2, Map.of("data-db-2", "new"))))
                .isEqualTo(
                        Document.parse(
                                """
                                {"hostname": "db-2", "serviceAccountName": "db", "affinity": {"nodeAffinity": {}},
                                 "volumes": [{"name": "cache", "emptyDir": {}},
                                             {"name": "backups", "nfs": {"server": "nas"}},
                                             {"name": "data", "persistentVolumeClaim": {"claimName": "new"}}],
                                 "containers": [{
                                   "ports": [{"containerPort": 5432}],
                                   "env": [{"name": "POD", "value": "db-2"}, {"name": "APP", "value": "db"}],
                                   "volumeMounts": [{"name": "data"}, {"name": "backups", "readOnly": true}]}]}
                                """));
    }
}
