package dev.portolan.members.connect;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.stream.Stream;

class StaleFieldsTest {
    private static final String CONTAINER =
            "/f:spec/f:template/f:spec/f:containers/k:{\"name\":\"main\"}";

    @Test
    void takesTheOtherBranchOfAUnionFromItsManager() {
        Document live =
                json(
                        """
                        {'spec': {'strategy': {'rollingUpdate': {'maxSurge': 1}}},
                         'metadata': {'managedFields': [{'manager': 'kubectl',
                           'fieldsV1': {'f:spec': {'f:strategy': {'f:rollingUpdate': {}}}}}]}}
                        """);

        Document patch =
                new StaleFields(deployment("{'strategy': {'type': 'Recreate'}}"), live).takeOver();

        assertThat(owners(patch, "/f:spec/f:strategy/f:rollingUpdate"))
                .containsExactly(ManagedMetadata.FIELD_MANAGER);
    }

    @ParameterizedTest
    @CsvSource({"nginx, true", "nginx:latest, true", "host:5000/nginx, true", "nginx:2, false"})
    void aPullPolicyIsStaleIfTheNewImageHasAnotherDefault(String image, boolean isStale) {
        var stale =
                new StaleFields(
                        withContainer("'image': '" + image + "'"),
                        withContainer("'image': 'nginx:1', 'imagePullPolicy': 'IfNotPresent'"));

        assertThat(stale.isEmpty()).isNotEqualTo(isStale);
        assertThat(owners(stale.takeOver(), CONTAINER + "/f:imagePullPolicy"))
                .hasSize(isStale ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    {}                              | true  | true
                    {'serviceAccount': 'new'}       | false | true
                    {'serviceAccount': 'old'}       | false | false
                    {'serviceAccountName': 'new'}   | false | false
                    """)
    void bothNamesOfAServiceAccountFollowTheManifest(
            String pod, boolean takesAlias, boolean takesName) {
        Document patch =
                new StaleFields(
                                deployment("{'template': {'spec': " + pod + "}}"),
                                deployment(
                                        "{'template': {'spec': {'serviceAccount': 'old',"
                                                + " 'serviceAccountName': 'old'}}}"))
                        .takeOver();

        assertThat(owners(patch, "/f:spec/f:template/f:spec/f:serviceAccount"))
                .hasSize(takesAlias ? 1 : 0);
        assertThat(owners(patch, "/f:spec/f:template/f:spec/f:serviceAccountName"))
                .hasSize(takesName ? 1 : 0);
    }

    @Test
    void aProbeThatOnlyTheMemberHasIsNotStale() {
        Document live = withContainer("'livenessProbe': {'exec': {}}");

        assertThat(new StaleFields(withContainer("'args': []"), live).isEmpty()).isTrue();
        assertThat(new StaleFields(withContainer("'livenessProbe': {'grpc': {}}"), live).isEmpty())
                .isFalse();
    }

    private static Stream<String> owners(Document patch, String path) {
        return patch.items("metadata", "managedFields").stream()
                .filter(manager -> manager.path("fieldsV1").at(path).isObject())
                .map(manager -> manager.path("manager").asText());
    }

    private static Document withContainer(String fields) {
        return deployment(
                "{'template': {'spec': {'containers': [{'name': 'main', " + fields + "}]}}}");
    }

    private static Document deployment(String spec) {
        return json("{'apiVersion': 'apps/v1', 'kind': 'Deployment', 'spec': " + spec + "}");
    }
}
