package dev.portolan.api.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Follows a custom kind through kubectl, from its definition to its deletion. */
@ExtendWith(KubectlExtension.class)
@Tag("slow")
class KubectlCustomResourcesIT {
    private static final String DEFINITION =
            """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: caches.kubectl.example.com}
            spec:
              group: kubectl.example.com
              scope: Namespaced
              names: {plural: caches, kind: Cache, shortNames: [cch], categories: [stores]}
              versions:
                - name: v1
                  served: true
                  storage: true
                  subresources:
                    status: {}
                    scale: {specReplicasPath: .spec.size, statusReplicasPath: .status.size}
                  selectableFields: [{jsonPath: .spec.engine}]
                  additionalPrinterColumns:
                    - {name: Engine, type: string, jsonPath: .spec.engine}
                    - {name: Size, type: integer, jsonPath: .spec.size}
                  schema:
                    openAPIV3Schema:
                      type: object
                      properties:
                        spec:
                          type: object
                          properties:
                            engine: {type: string, default: valkey, description: The server to run.}
                            size:
                              type: integer
                              x-kubernetes-validations: [{rule: self % 2 == 1, message: must be odd}]
            """;

    private static final String CACHE =
            """
            apiVersion: kubectl.example.com/v1
            kind: Cache
            metadata: {name: sessions}
            spec: {size: 1}
            """;

    @Test
    void appliesShowsScalesExplainsAndDeletesACustomKind(KubectlRunner kubectl) {
        String definition = kubectl.writeFile("cache-crd.yaml", DEFINITION);
        kubectl.run("apply", "-f", definition).assertSuccess();
        kubectl.run("wait", "--for=condition=Established", "-f", definition).assertSuccess();
        kubectl.run("apply", "-f", kubectl.writeFile("cache.yaml", CACHE)).assertSuccess();

        kubectl.run("scale", "cch", "sessions", "--replicas=3").assertSuccess();
        assertThat(kubectl.run("scale", "cache", "sessions", "--replicas=4").assertFailure())
                .contains("spec.size", "must be odd");
        assertThat(
                        kubectl.run("get", "stores", "--field-selector=spec.engine=valkey")
                                .assertSuccess())
                .containsPattern("NAME +ENGINE +SIZE\nsessions +valkey +3");
        assertThat(kubectl.run("explain", "cache.spec.engine").assertSuccess())
                .contains("The server to run.");
        String misspelled = kubectl.writeFile("misspelled.yaml", CACHE.replace("size", "sise"));
        assertThat(kubectl.run("apply", "-f", misspelled).assertFailure()).contains("spec.sise");

        kubectl.run("delete", "-f", definition).assertSuccess();
        kubectl.run("apply", "--server-side", "-f", definition).assertSuccess();
        assertThat(kubectl.run("get", "caches", "-A", "-o", "name").assertSuccess()).isEmpty();
        kubectl.run("delete", "-f", definition).assertSuccess();
    }
}
