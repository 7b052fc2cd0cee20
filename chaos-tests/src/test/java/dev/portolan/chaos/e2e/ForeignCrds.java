package dev.portolan.chaos.e2e;

import java.nio.file.Path;
import java.util.Optional;

/** The CRDs of other projects, which this repository does not contain. */
final class ForeignCrds {
    private ForeignCrds() {}

    /**
     * Returns {@code NAME.yaml} from the directory in the system property {@code portolan.crds}.
     * Without that property, it returns a CRD that validates nothing.
     */
    static String read(String name, String version, String kind, String scope) {
        String[] parts = name.split("\\.", 2);
        return Optional.ofNullable(System.getProperty("portolan.crds"))
                .map(directory -> LabFederation.read(Path.of(directory, name + ".yaml")))
                .orElse(
                        """
                        apiVersion: apiextensions.k8s.io/v1
                        kind: CustomResourceDefinition
                        metadata: {name: %s, annotations: {api-approved.kubernetes.io: unapproved}}
                        spec:
                          group: %s
                          scope: %s
                          names: {plural: %s, kind: %s}
                          versions:
                            - {name: %s, served: true, storage: true, subresources: {status: {}}, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
                        """
                                .formatted(name, parts[1], scope, parts[0], kind, version));
    }
}
