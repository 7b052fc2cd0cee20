package dev.portolan.scheduler.loop.workload;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.ObjectReferences;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Tests the discovery of the objects that a manifest references. They must be propagated to the
 * same member clusters as the manifest.
 */
class ObjectReferencesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'volumes': [{'csi': {'nodePublishSecretRef': {'name': 'a'}}}]             | secrets a
                    'volumes': [{'azureFile': {'secretName': 'a'}}]                           | secrets a
                    'volumes': [{'iscsi': {'secretRef': {'name': 'a'}}}]                      | secrets a
                    'volumes': [{'projected': {'sources': [{'configMap': {'name': 'a'}}]}}]   | configmaps a
                    'volumes': [{'persistentVolumeClaim': {'claimName': 'a'}}]                | persistentvolumeclaims a
                    'initContainers': [{'envFrom': [{'secretRef': {'name': 'a'}}]}]           | secrets a
                    'containers': [{'env': [{'valueFrom': {'secretKeyRef': {'name': 'a'}}}]}] | secrets a
                    'resourceClaims': [{'resourceClaimName': 'a'}]                            | resourceclaims.resource.k8s.io a
                    'serviceAccount': 'a'                                                     | serviceaccounts a
                    'serviceAccountName': 'default', 'imagePullSecrets': [{'name': 'a'}]      | secrets a
                    """)
    void findsObjectsReferencedByPodSpec(String podSpec, String expected) {
        assertThat(references(job(podSpec), _ -> Optional.empty()))
                .map(Object::toString)
                .containsExactly(expected);
    }

    @Test
    void followsTheDefaultServiceAccountToItsSecrets() {
        Document account = json("{'kind': 'ServiceAccount', 'imagePullSecrets': [{'name': 'a'}]}");
        assertThat(references(job(""), _ -> Optional.of(account)))
                .map(Object::toString)
                .containsExactly("secrets a", "serviceaccounts default");
    }

    @Test
    void followsATokenToItsServiceAccount() {
        Document token =
                json(
                        "{'kind': 'Secret', 'type': 'kubernetes.io/service-account-token',"
                            + " 'metadata': {'annotations': {'kubernetes.io/service-account.name':"
                            + " 'robot'}}}");
        Document job = job("'volumes': [{'secret': {'secretName': 'a'}}]");

        assertThat(references(job, key -> Optional.of(token).filter(_ -> key.name().equals("a"))))
                .map(Object::toString)
                .containsExactly("secrets a", "serviceaccounts robot");
        assertThat(references(token, _ -> Optional.empty()))
                .map(Object::toString)
                .containsExactly("serviceaccounts robot");
    }

    @Test
    void findsTheCertificateOfAnIngress() {
        Document ingress = json("{'kind': 'Ingress', 'spec': {'tls': [{'secretName': 'a'}]}}");
        assertThat(references(ingress, _ -> Optional.empty()))
                .map(Object::toString)
                .containsExactly("secrets a");
    }

    private static Document job(String podSpec) {
        return json(
                "{'apiVersion': 'batch/v1', 'kind': 'Job', 'spec': {'template': {'spec': {%s}}}}"
                        .formatted(podSpec));
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }

    private static Set<ResourceKey> references(
            Document object, Function<ResourceKey, Optional<Document>> objects) {
        return ObjectReferences.of(
                object,
                Optional.of(object)
                        .filter(PodTemplate::existsIn)
                        .map(PodTemplate::of)
                        .map(PodTemplate::spec),
                List.of(),
                objects);
    }
}
