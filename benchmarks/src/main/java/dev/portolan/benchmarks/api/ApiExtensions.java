package dev.portolan.benchmarks.api;

import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The extensions that both servers have during {@link ApiSuite}: the three example admission
 * policies, which check every Deployment, and a CRD with a webhook. The measured writes do not
 * match the webhook, because its server would be measured instead.
 */
final class ApiExtensions {
    private static final List<String> EXAMPLES =
            List.of(
                    "admission/allowed-registries.yaml",
                    "admission/no-latest-tag.yaml",
                    "admission/no-privileged-pods.yaml",
                    "custom-workload.yaml");

    private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";

    /** The kinds that are taken from the examples. */
    private static final Map<String, String> COLLECTIONS =
            Map.of(
                    "ConfigMap",
                    "/api/v1/namespaces/portolan-system/configmaps",
                    "CustomResourceDefinition",
                    "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
                    "ValidatingAdmissionPolicy",
                    ADMISSION + "validatingadmissionpolicies",
                    "ValidatingAdmissionPolicyBinding",
                    ADMISSION + "validatingadmissionpolicybindings");

    private static final String WEBHOOK =
            """
            {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration",
             "metadata": {"name": "proxies"},
             "webhooks": [{"name": "proxies.example.com", "clientConfig": {"url": "https://127.0.0.1:1"},
               "admissionReviewVersions": ["v1"], "sideEffects": "None",
               "rules": [{"apiGroups": ["example.com"], "apiVersions": ["*"], "resources": ["*"], "operations": ["*"]}]}]}
            """;

    private ApiExtensions() {}

    /** Returns once the server enforces the policies. The working directory must be a checkout. */
    static void install(MeasuredServer server) throws IOException {
        if (server.api().find("/api/v1/namespaces/portolan-system").isEmpty()) {
            server.createNamespace("portolan-system");
        }
        for (String example : EXAMPLES) {
            for (Document object :
                    KubectlApply.read(
                            example, Files.readString(Path.of("deploy/examples", example)))) {
                if (COLLECTIONS.containsKey(object.kind())) {
                    server.create(COLLECTIONS.get(object.kind()), object.toJson());
                }
            }
        }
        server.create(ADMISSION + "validatingwebhookconfigurations", WEBHOOK);
        String allowed = SampleKind.DEPLOYMENT.manifest("probe");
        String refused = allowed.replace("registry.k8s.io", "registry.example.com");
        BenchmarkPoller.untilTrue(
                Duration.ofMinutes(1),
                Duration.ofMillis(50),
                "the admission policies",
                () -> dryRun(server, refused) == 403 && dryRun(server, allowed) == 201);
    }

    private static int dryRun(MeasuredServer server, String deployment) {
        String path = SampleKind.DEPLOYMENT.collection("default") + "?dryRun=All";
        return server.api().send("POST", path, "application/json", deployment).status();
    }
}
