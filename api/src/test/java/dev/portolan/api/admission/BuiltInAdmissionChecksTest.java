package dev.portolan.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests that admission denies objects that do not decode or that exceed a limit, but only warns
 * about a policy whose targets do not exist yet. The checks see one Deployment, {@code shop/web},
 * and one member cluster, {@code fra}.
 */
class BuiltInAdmissionChecksTest {
    private static final KindRegistry KINDS = KindRegistry.federation();
    private static final String POLICY =
            """
            {"apiVersion":"portolan.dev/v1alpha1","kind":"PlacementPolicy",
             "metadata":{"name":"web","namespace":"shop"},
             "spec":{"resourceSelectors":[{"apiVersion":"apps/v1","kind":"Deployment","name":"web"}]%s}}
            """;

    private final Document deployment =
            Document.parse(
                    "{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"web\",\"namespace\":\"shop\"}}");
    private final Document member =
            Document.parse(
                    "{\"apiVersion\":\"portolan.dev/v1alpha1\",\"kind\":\"MemberCluster\",\"metadata\":{\"name\":\"fra\"}}");

    static List<Arguments> oversizedPolicies() {
        String cel = ",\"clusterAffinity\":{\"celExpressions\":[%s]}";
        return List.of(
                Arguments.of(
                        cel.formatted(
                                repeatJson(
                                        4,
                                        "\"cluster.zones.all(a, cluster.zones.all(b, a == b))\"")),
                        "estimated cost"),
                Arguments.of(cel.formatted(repeatJson(1001, "\"true\"")), "4004 characters"),
                Arguments.of(
                        ",\"spread\":[" + repeatJson(6, "{\"by\":\"zone\"}") + "]",
                        "6 entries; at most 5"),
                Arguments.of(
                        ",\"clusterAffinity\":{\"exclude\":[" + repeatJson(5000, "\"a\"") + "]}",
                        "at most 32768"));
    }

    private static String repeatJson(int count, String json) {
        return String.join(",", Collections.nCopies(count, json));
    }

    @ParameterizedTest(name = "{1}")
    @MethodSource("oversizedPolicies")
    void deniesPolicyThatExceedsCostOrSizeLimits(String fields, String message) {
        assertThat(review(ResourceType.PLACEMENT_POLICIES, POLICY.formatted(fields)).causes())
                .singleElement()
                .asString()
                .contains(message);
    }

    @Test
    void limitsProtectedApplicationCountAndGroups() {
        String json = "{\"spec\":{\"groups\":[" + repeatJson(17, "{\"name\":\"g\"}") + "]}}";
        Document application = Document.parse(json);
        ServedKind kind = KINDS.byType(ResourceType.PROTECTED_APPLICATIONS).orElseThrow();
        AdmissionCheck.ObjectLister fullNamespace = (_, _) -> Collections.nCopies(100, application);
        var create = new AdmissionCheck.Input(kind, application, Optional.empty(), fullNamespace);
        var update =
                new AdmissionCheck.Input(
                        kind, application, Optional.of(application), fullNamespace);

        assertThat(new ModelDecodingCheck().review(create).causes())
                .extracting(StatusCause::field)
                .containsExactly("spec.groups");
        assertThat(new ObjectCountLimit().review(create).causes())
                .singleElement()
                .asString()
                .contains("at most 100");
        assertThat(new ObjectCountLimit().review(update).causes()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"apps/v1, StatefulSet, 0", "apps.kruise.io/v1beta1, StatefulSet, 1", "v1, Pod, 1"})
    void protectsNeitherUninterpretedKindsNorBarePods(String apiVersion, String kind, int errors) {
        String json =
                """
                {"metadata": {"namespace": "shop", "name": "db"},
                 "spec": {"policy": "gold", "workload": {"apiVersion": "%s", "kind": "%s", "name": "db"}}}
                """
                        .formatted(apiVersion, kind);

        assertThat(review(ResourceType.PROTECTED_APPLICATIONS, json).causes())
                .extracting(StatusCause::field)
                .isEqualTo(Collections.nCopies(errors, "spec.workload"));
    }

    @Test
    void allowsPolicyWhoseTargetsExist() {
        AdmissionCheck.Review review =
                review(
                        ResourceType.PLACEMENT_POLICIES,
                        POLICY.formatted(",\"clusterAffinity\":{\"clusterNames\":[\"fra\"]}"));
        assertThat(review.causes()).isEmpty();
        assertThat(review.warnings()).isEmpty();
    }

    @Test
    void reportsFieldThatFailsToDecode() {
        AdmissionCheck.Review review =
                review(
                        ResourceType.PLACEMENT_POLICIES,
                        POLICY.formatted(
                                ",\"latency\":{\"clients\":[{\"region\":\"eu\",\"share\":0}]}"));
        assertThat(review.causes())
                .singleElement()
                .satisfies(cause -> {
                    assertThat(cause.field()).isEqualTo("spec.latency.clients[0]");
                    assertThat(cause.message()).contains("share must be more than 0");
                });
    }

    @Test
    void deniesMemberClusterWhoseNameIsNotDnsLabel() {
        AdmissionCheck.Review review =
                review(
                        ResourceType.MEMBER_CLUSTERS,
                        "{\"metadata\":{\"name\":\"Not.A.Label\"},\"spec\":{\"endpoint\":\"https://127.0.0.1:6443\"}}");
        assertThat(review.causes()).extracting(StatusCause::field).containsExactly("metadata.name");
    }

    @Test
    void warnsAboutUnknownClustersInEveryPolicyField() {
        AdmissionCheck.Review review =
                review(
                        ResourceType.PLACEMENT_POLICIES,
                        POLICY.formatted(
                                """
                                ,"clusterAffinity":{"exclude":["ice"]},
                                 "replicas":{"mode":"Divide","division":"Weighted",
                                             "perCluster":[{"clusters":{"clusterNames":["sea"]},"weight":1}]},
                                 "latency":{"clients":[{"cluster":"sun","share":1}]}
                                """));
        assertThat(review.warnings())
                .hasSize(3)
                .anyMatch(warning -> warning.contains("\"ice\""))
                .anyMatch(warning -> warning.contains("\"sea\""))
                .anyMatch(warning -> warning.contains("\"sun\""));
    }

    @Test
    void warnsAboutPolicyThatSelectsNothing() {
        AdmissionCheck.Review review =
                review(
                        ResourceType.PLACEMENT_POLICIES,
                        POLICY.formatted("").replace("\"name\":\"web\"}]", "\"name\":\"db\"}]"));
        assertThat(review.warnings())
                .singleElement()
                .asString()
                .contains("PlacementPolicy shop/web selects nothing yet", "apps/v1 Deployment db");
    }

    @ParameterizedTest
    @CsvSource({
        "Divide, Even, 4, weight has no effect with division: Even",
        "Divide, Even, 1, ",
        "Divide, Weighted, 4, ",
        "Duplicate, Weighted, 4, have no effect without mode: Divide"
    })
    void warnsAboutAFieldThatTheModeIgnores(
            String mode, String division, int weight, String warning) {
        String replicas =
                """
                , "replicas": {"mode": "%s", "division": "%s", "perCluster": [{"weight": %d}]}
                """
                        .formatted(mode, division, weight);

        assertThat(review(ResourceType.PLACEMENT_POLICIES, POLICY.formatted(replicas)).warnings())
                .hasSize(warning == null ? 0 : 1)
                .allSatisfy(text -> assertThat(text).contains(warning));
    }

    @Test
    void warnsAboutAnInterpreterWithoutADefinition() {
        String mistyped =
                """
                {"metadata": {"name": "jobset.jobset.x-k8s.io"}, "spec": {"healthy": "true"}}
                """;
        assertThat(review(ResourceType.RESOURCE_INTERPRETERS, mistyped).warnings())
                .singleElement()
                .asString()
                .contains("jobset.jobset.x-k8s.io has no effect yet");
    }

    private AdmissionCheck.Review review(ResourceType type, String json) {
        ServedKind kind = KINDS.byType(type).orElseThrow();
        Map<ResourceType, List<Document>> objects =
                Map.of(
                        ResourceType.DEPLOYMENTS,
                        List.of(deployment),
                        ResourceType.MEMBER_CLUSTERS,
                        List.of(member));
        AdmissionCheck.Input input =
                new AdmissionCheck.Input(
                        kind,
                        Document.parse(json),
                        Optional.empty(),
                        (listedType, namespace) -> objects.getOrDefault(listedType, List.of()));
        List<AdmissionCheck.Review> reviews =
                BuiltInAdmissionChecks.inOrder(KINDS).stream()
                        .map(admission -> admission.review(input))
                        .toList();
        return new AdmissionCheck.Review(
                reviews.stream().flatMap(review -> review.causes().stream()).toList(),
                reviews.stream().flatMap(review -> review.warnings().stream()).toList());
    }
}
