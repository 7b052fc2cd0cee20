package dev.portolan.model.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the selectors of the namespace shop, and of its Helm release web. */
class ReleaseSelectorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # policy's namespace | release | kind | namespace | marked as | selected
                    ''   | web | Secret                | shop        | shop/web  | true
                    ''   | web | ClusterRole           | ''          | shop/web  | true
                    ''   | web | Role                  | kube-system | shop/web  | true
                    ''   | web | Secret                | forger      | shop/web  | false
                    ''   | web | ClusterRole           | ''          | other/web | false
                    ''   | web | Secret                | shop        | shop/db   | false
                    ''   | web | Secret                | shop        | /         | false
                    ''   | web | PersistentVolumeClaim | shop        | shop/web  | false
                    ''   | web | ClusterRole           | ''          | hook/web  | true
                    ''   | web | ClusterRole           | ''          | hook/     | false
                    ''   | web | Pod                   | shop        | hook/     | true
                    ''   | web | Pod                   | shop        | hook/db   | false
                    ''   | web | Pod                   | forger      | hook/web  | false
                    ''   |     | ResourceQuota         | shop        | /         | true
                    ''   |     | RoleBinding           | shop        | /         | false
                    ''   |     | Secret                | other       | /         | false
                    shop |     | Secret                | shop        | /         | true
                    shop |     | ResourceQuota         | shop        | /         | false
                    shop | web | Secret                | shop        | shop/web  | true
                    shop | web | RoleBinding           | shop        | shop/web  | false
                    shop | web | Secret                | kube-system | shop/web  | false
                    """)
    void selectsOnlyWhatTheOwnerOfTheReleaseCanHaveWritten(
            String policyNamespace,
            String release,
            String kind,
            String namespace,
            String mark,
            boolean selected) {
        ObjectNode policy = Json.mapper().createObjectNode();
        policy.withObject("/metadata").put("namespace", policyNamespace);
        policy.withArray("/spec/resourceSelectors")
                .addObject()
                .put("namespace", "shop")
                .put("helmRelease", release);
        ObjectNode object =
                Json.object(kind.contains("Role") ? "rbac.authorization.k8s.io/v1" : "v1", kind);
        ObjectNode annotations =
                object.withObject("/metadata").put("namespace", namespace).putObject("annotations");
        String[] parts = mark.split("/", -1);
        if (parts[0].equals("hook")) {
            annotations.put("helm.sh/hook", "pre-install");
        } else {
            annotations
                    .put(HelmMetadata.RELEASE_NAMESPACE, parts[0])
                    .put(HelmMetadata.RELEASE_NAME, parts[1]);
        }
        if (!parts[1].isEmpty()) {
            object.withObject("/metadata/labels").put("app.kubernetes.io/instance", parts[1]);
        }

        assertThat(PlacementPolicy.read(Document.wrap(policy)).selects(Document.wrap(object)))
                .isEqualTo(selected);
    }
}
