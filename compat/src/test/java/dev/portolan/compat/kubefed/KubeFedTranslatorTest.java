package dev.portolan.compat.kubefed;

import static dev.portolan.compat.kubefed.KubeFedManifests.EVERYWHERE;
import static dev.portolan.compat.kubefed.KubeFedManifests.federated;
import static dev.portolan.compat.kubefed.KubeFedManifests.object;
import static dev.portolan.compat.kubefed.KubeFedManifests.overridden;
import static dev.portolan.compat.kubefed.KubeFedManifests.preference;
import static dev.portolan.compat.kubefed.KubeFedManifests.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class KubeFedTranslatorTest {
    private static final String WEB =
            "template: {spec: {replicas: 3, template: {spec: {containers: [{name: c, image:"
                    + " a}]}}}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {clusters: [{name: a}], clusterSelector: {}}       | {clusterSelector: {}}                      | a
                    {clusters: [], clusterSelector: {}}                | {clusterSelector: {}}                      | nowhere
                    {}                                                 | {clusterSelector: {}}                      | nowhere
                    {clusterSelector: {}}                              | {clusterSelector: {}}                      | a b c
                    {clusterSelector: {matchLabels: {name: b}}}        | {clusterSelector: {}}                      | b
                    {clusters: [{name: a}, {name: b}]}                 | {clusters: [{name: b}, {name: c}]}         | b
                    {clusters: [{name: a}]}                            | {clusters: [{name: b}]}                    | nowhere
                    {clusters: [{name: a}, {name: b}]}                 | {clusterSelector: {matchLabels: {name: a}}} | a
                    {clusterSelector: {matchLabels: {name: b}}}        | {clusterSelector: {matchLabels: {name: a}}} | ''
                    {clusterSelector: {}}                              | {}                                         | nowhere
                    {clusters: [{name: a.b}]}                          | {clusterSelector: {}}                      | nowhere
                    """)
    void placesAnObjectWhereItsNamespaceIsPlacedToo(String own, String namespace, String expected) {
        Translation translation =
                translate(
                        federated("Deployment", WEB + ", placement: " + own),
                        object("types", "FederatedNamespace", "shop", "placement: " + namespace));

        assertThat(allowedMembers(translation)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {path: /spec/replicas, value: 5}                                 | /spec/replicas              | 5
                    {path: /spec/paused, value: true}                                | /spec/paused                | true
                    {path: /spec/template/spec/containers/0/image, value: b}         | /spec/template/spec/containers/0/image | b
                    {op: add, path: /spec/template/spec/containers/-, value: {name: d}} | /spec/template/spec/containers/1/name | d
                    {path: /spec/template/spec/containers/0, value: {name: d}}       | /spec/template/spec/containers | [{name: d}]
                    {op: remove, path: /spec/replicas}                               | /spec                       | {template: {spec: {containers: [{name: c, image: a}]}}}
                    {path: /metadata/labels, value: {a/b: c}}                        | /metadata/labels            | {a/b: c}
                    {op: add, path: /metadata/annotations, value: {a: b, c: d}}, {op: remove, path: /metadata/annotations/a} | /metadata/annotations | {portolan.dev/dependencies: "false", c: d}
                    """)
    void givesAMemberWhatKubeFedsPatchWouldGiveIt(String operations, String path, String expected) {
        Translation translation = translate(overridden("Deployment", WEB, operations));

        assertThat(copyIn("b", translation).node().at(path)).isEqualTo(yaml(expected));
        assertThat(copyIn("a", translation)).isEqualTo(translation.objects().getFirst());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {path: /metadata/name, value: x}                  | [0].path
                    {path: /metadata/namespace, value: x}             | [0].path
                    {path: /kind, value: Pod}                         | [0].path
                    {path: /apiVersion, value: v1}                    | ''
                    {path: /metadata, value: {name: x}}               | ''
                    {path: spec.replicas, value: 1}                   | [0].path
                    {op: copy, path: /spec/x}                         | [0].op
                    {path: /spec/x, value: 1}, {path: /no/x, value: 1} | [1].path
                    {op: remove, path: /spec/paused}                  | [0].path
                    """)
    void refusesAnOverrideWithItsFieldPath(String operations, String field) {
        Translation translation = translate(overridden("Deployment", WEB, operations));

        assertThat(translation.objects()).isEmpty();
        assertThat(translation.failure().orElseThrow().field())
                .isEqualTo("spec.overrides[0].clusterOverrides" + field);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    FederatedDeployment | template: {kind: Pod}                              | spec.template.kind                 | true
                    FederatedDeployment | template: {metadata: {name: x}}                    | spec.template.metadata.name        | true
                    FederatedDeployment | template: {metadata: {namespace: x}}               | spec.template.metadata.namespace   | true
                    FederatedDeployment | template: {apiVersion: example.com/v1}             | spec.template.apiVersion           | true
                    FederatedDeployment | template: 7                                        | spec.template                      | true
                    FederatedDeployment | template: {metadata: {annotations: {a: b}}}        | spec.template.metadata.annotations | false
                    FederatedDeployment | overrides: [{clusterName: a}, {clusterName: a}]    | spec.overrides[1].clusterName      | true
                    FederatedDeployment | placement: {clusters: [{name: A}]}                 | spec.placement.clusters[0].name    | false
                    FederatedDeployment | placement: {clusters: a}                           | spec.placement.clusters            | true
                    FederatedNamespace  | placement: {}                                      | metadata.name                      | true
                    FederatedWidget     | placement: {}                                      | kind                               | true
                    """)
    void listsWhatItCannotTranslate(String kind, String spec, String field, boolean fatal) {
        assertThat(translate(object("types", kind, "web", spec)).problems())
                .extracting(Translation.Problem::field, Translation.Problem::fatal)
                .containsExactly(tuple(field, fatal));
    }

    @Test
    void boundsTheWorkOfOverrides() {
        String large = "template: {data: {a: " + "x".repeat(500_000) + "}}";
        String entries =
                IntStream.range(0, 40)
                        .mapToObj(i -> "{clusterName: c" + i + "}")
                        .collect(Collectors.joining(", "));

        assertThat(
                        translate(federated("ConfigMap", large + ", overrides: [" + entries + "]"))
                                .failure()
                                .orElseThrow()
                                .toString())
                .startsWith("spec.overrides: has 2")
                .contains("bytes in all copies");
    }

    @Test
    void keepsTheValuesOfASecretsOverridesOutOfThePolicy() {
        Translation translation =
                translate(
                        overridden(
                                "Secret",
                                "template: {stringData: {a: one, b: two}}",
                                "{path: /stringData/a, value: hunter2}, {path: /data, value: {c:"
                                        + " null}}"));

        assertThat(translation.policy().orElseThrow().toJson())
                .doesNotContain("hunter2", "aHVudGVyMg");
        assertThat(copyIn("b", translation).at("data"))
                .isEqualTo(yaml("{a: aHVudGVyMg==, b: dHdv, c: ''}"));
        assertThat(copyIn("a", translation).at("data")).isEqualTo(yaml("{a: b25l, b: dHdv}"));
    }

    @Test
    void upgradesAnIngressAndTheOverridesOfItsOldFields() {
        Translation translation =
                translate(
                        overridden(
                                "Ingress",
                                "template: {apiVersion: extensions/v1beta1, spec: {backend:"
                                    + " {serviceName: d, servicePort: http}, rules: [{http: {paths:"
                                    + " [{backend: {serviceName: s, servicePort: 80}}]}}]}}",
                                "{path: /spec/rules/0/http/paths/0/backend/servicePort, value:"
                                        + " 81}"));

        assertThat(copyIn("b", translation).apiVersion()).isEqualTo("networking.k8s.io/v1");
        assertThat(copyIn("b", translation).at("spec"))
                .isEqualTo(
                        yaml(
                                """
                                {defaultBackend: {service: {name: d, port: {name: http}}},
                                 rules: [{http: {paths: [{pathType: ImplementationSpecific, backend: {service: {name: s, port: {number: 81}}}}]}}]}
                                """));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    rebalance: true                                              | a b c
                    clusters: {b: {weight: 1}, c: {minReplicas: 1}}              | b c
                    clusters: {'*': {weight: 1}, b: {maxReplicas: 0}}            | a c
                    clusters: {'*': {maxReplicas: 0}, b: {weight: 1}}            | b
                    clusters: {'*': {weight: 1}}, intersectWithClusterSelector: true | c
                    """)
    void letsAPreferenceTakeOverThePlacement(String preference, String expected) {
        Translation translation =
                translate(
                        federated(
                                "Deployment",
                                WEB
                                        + ", placement: {clusters: [{name: a}], clusterSelector:"
                                        + " {matchLabels: {name: c}}}"),
                        preference(preference));

        assertThat(allowedMembers(translation)).isEqualTo(expected);
    }

    @Test
    void letsAPreferenceTakeOverTheReplicas() {
        Translation translation =
                translate(
                        overridden("Deployment", WEB, "{path: /spec/replicas, value: 5}"),
                        preference(
                                "clusters: {'*': {weight: 1, maxReplicas: 40}, a: {weight: 2}, b:"
                                        + " {minReplicas: 9, maxReplicas: 4}}"));

        assertThat(copyIn("b", translation).at("spec", "replicas").asInt()).isEqualTo(50);
        assertThat(translation.policy().orElseThrow().at("spec", "replicas"))
                .isEqualTo(
                        yaml(
                                """
                                {mode: Divide, division: KubeFed, rescheduling: IfRequired,
                                 perCluster: [{clusters: {clusterNames: [a]}, weight: 2, min: 0}, {clusters: {clusterNames: [b]}, weight: 0, min: 4, max: 4},
                                              {clusters: {}, weight: 1, min: 0, max: 40}]}
                                """));
    }

    @Test
    void translatesOrphaningAndRetainedReplicas() {
        Document source =
                federated("Deployment", WEB + ", retainReplicas: true, " + EVERYWHERE)
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put("kubefed.io/orphan", "true"));

        assertThat(translate(source).policy().orElseThrow().at("spec", "propagation"))
                .isEqualTo(yaml("{onDelete: Keep, drift: {ignore: [/spec/replicas]}}"));
    }

    @Test
    void placesANamespaceWithoutReplacingIt() {
        Translation translation =
                translate(
                        object(
                                "types",
                                "FederatedNamespace",
                                "shop",
                                "template: {metadata: {labels: {a: b}}}, " + EVERYWHERE));

        assertThat(translation.objects())
                .extracting(Document::kind)
                .containsExactly("ClusterOverridePolicy", "ClusterPlacementPolicy");
        assertThat(translation.objects().getFirst().node().at("/spec/overrides/0/labels"))
                .isEqualTo(yaml("{set: {a: b}}"));
    }

    @Test
    void translatesAClusterWithItsToken() {
        Translation translation =
                translate(
                        object(
                                "core",
                                "KubeFedCluster",
                                "a",
                                "apiEndpoint: 'host:6443', caBundle: Y2E=, secretRef: {name: t},"
                                        + " disabledTLSValidations: ['*']"),
                        Document.wrap(
                                (ObjectNode)
                                        yaml(
                                                "{apiVersion: v1, kind: Secret, metadata: {name: t,"
                                                        + " namespace: shop}, stringData: {token:"
                                                        + " t}}")));

        assertThat(translation.objects().getFirst().at("data"))
                .isEqualTo(yaml("{token: dA==, ca.crt: Y2E=}"));
        assertThat(translation.objects().getLast().at("spec"))
                .isEqualTo(
                        yaml(
                                "{endpoint: 'https://host:6443', credentialsRef: {namespace: shop,"
                                        + " name: portolan-member-a}}"));
        assertThat(translation.problems())
                .extracting(Translation.Problem::field)
                .containsExactly("spec.disabledTLSValidations");
    }

    @Test
    void federatesAConfiguredTypeInTheSuccessorOfItsVersion() {
        Translation translation =
                translate(
                        federated("CronJob", EVERYWHERE),
                        object(
                                "core",
                                "FederatedTypeConfig",
                                "cronjobs.batch",
                                """
                                targetType: {group: batch, version: v1beta1, kind: CronJob, scope: Namespaced},
                                federatedType: {group: types.kubefed.io, kind: FederatedCronJob, scope: Namespaced}
                                """));

        assertThat(translation.objects())
                .extracting(Document::apiVersion)
                .containsExactly("batch/v1", "portolan.dev/v1alpha1");
    }

    @Test
    void leavesAFederatedAutoscalerToTheMembers() {
        Translation translation =
                translate(
                        federated(
                                "HorizontalPodAutoscaler",
                                "template: {spec: {maxReplicas: 9}}, " + EVERYWHERE),
                        object(
                                "core",
                                "FederatedTypeConfig",
                                "horizontalpodautoscalers.autoscaling",
                                """
                                targetType: {group: autoscaling, version: v2, kind: HorizontalPodAutoscaler, scope: Namespaced},
                                federatedType: {group: types.kubefed.io, kind: FederatedHorizontalPodAutoscaler, scope: Namespaced}
                                """));

        assertThat(Autoscaler.isPerMember(translation.objects().getFirst())).isTrue();
    }

    private static Translation translate(Document... manifests) {
        return KubeFedTranslator.translate(List.of(manifests)).getFirst();
    }

    private static String allowedMembers(Translation translation) {
        assertThat(translation.failure()).isEmpty();
        return translation
                .policy()
                .map(policy -> PlacementPolicy.read(policy).spec().clusterAffinity())
                .map(affinity ->
                        Stream.of("a", "b", "c")
                                .filter(name -> affinity.allows(member(name)))
                                .collect(Collectors.joining(" ")))
                .orElse("nowhere");
    }

    private static Document copyIn(String member, Translation translation) {
        Document template = translation.objects().getFirst();
        OverrideResult result =
                new OverridePolicies(
                                translation.overrides().map(OverridePolicy::read).stream().toList())
                        .rulesFor(template)
                        .apply(template, member(member));
        if (result instanceof OverrideResult.Applied(Document copy)) {
            return copy;
        }
        throw new AssertionError(result.toString());
    }

    private static MemberCluster member(String name) {
        return MemberCluster.read(
                Document.wrap(
                        (ObjectNode)
                                yaml(
                                        "{metadata: {name: "
                                                + name
                                                + ", labels: {name: "
                                                + name
                                                + "}}, spec: {endpoint: x}}")));
    }
}
