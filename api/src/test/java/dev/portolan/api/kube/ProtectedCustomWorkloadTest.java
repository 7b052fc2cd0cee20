package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Document;
import dev.portolan.model.volume.GooseKind;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the admission of protected custom workloads. */
final class ProtectedCustomWorkloadTest {
    private static final String INTERPRETERS = "/apis/portolan.dev/v1alpha1/resourceinterpreters";
    private static final String APPLICATIONS =
            "/apis/portolan.dev/v1alpha1/namespaces/shop/protectedapplications";
    private static final String GEESE = "/apis/example.com/v1/namespaces/shop/geese";

    private final InProcessApiClient api = new InProcessApiClient();

    @BeforeEach
    void install() {
        api.expect(201, "root", "POST", "/api/v1/namespaces", "{'metadata':{'name':'shop'}}");
        create(
                201,
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                GooseKind.DEFINITION);
        create(201, INTERPRETERS, GooseKind.INTERPRETER);
        create(201, GEESE, GooseKind.GOOSE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'initContainersPath': null          | cannot be fenced without a ResourceInterpreter geese.example.com
                    'initContainersPath': '.spec.other' | its schema lacks the initContainersPath
                    'replicasPath': null                | must give a replica count
                    'finished': 'true'                  | not set finished
                    'unprotectable': 'object.spec.disk' | goose/db cannot be protected: data
                    'statefulSet': '{}'                 | it needs spec.volumeClaimTemplates
                    """)
    void aWorkloadThatCannotBeFencedIsRefusedWithTheReason(String field, String reason) {
        patch(200, INTERPRETERS + "/geese.example.com", field);

        assertThat(create(422, APPLICATIONS, GooseKind.APPLICATION)).contains(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    'paused': true  | it is paused
                    'disk': 'other' | would start without the claim data-goose-db-0
                    'disk': '../x'  | a valid metadata.name
                    'size': 33      | at most 32 pods
                    """)
    void noEditTakesAWorkloadOutOfItsProtection(String field, String reason) {
        create(201, APPLICATIONS, GooseKind.APPLICATION);
        api.expect(
                200, "root", "PATCH", APPLICATIONS + "/db/status", "{'status':{'primary':'fra'}}");

        assertThat(patch(422, GEESE + "/db", field)).contains(reason);
        patch(200, GEESE + "/db", "'size': 32");
    }

    @Test
    void aGateNeedsClaimsAndAPathInTheSpec() {
        patch(422, INTERPRETERS + "/geese.example.com", "'statefulSet': null");
        patch(422, INTERPRETERS + "/geese.example.com", "'initContainersPath': '.status.x'");
    }

    private String create(int code, String path, Document object) {
        InProcessApiClient.Response response = api.callAs("root", "POST", path, object.toJson());
        assertThat(response.code()).as(response.text("message")).isEqualTo(code);
        return response.text("message");
    }

    private String patch(int code, String path, String field) {
        return api.expect(code, "root", "PATCH", path, "{'spec':{" + field + "}}").text("message");
    }
}
