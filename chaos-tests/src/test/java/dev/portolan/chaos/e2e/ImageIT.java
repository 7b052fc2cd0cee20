package dev.portolan.chaos.e2e;

import static dev.portolan.chaos.e2e.LabFederation.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the agent's image also runs the daemon and the resolver, under the restricted Pod
 * Security Standard.
 */
@EndToEnd
@Tag("long")
class ImageIT {

    private static final String MANIFESTS =
            """
            apiVersion: v1
            kind: Namespace
            metadata: {name: image, labels: {pod-security.kubernetes.io/enforce: restricted}}
            ---
            apiVersion: v1
            kind: ServiceAccount
            metadata: {name: portolan}
            ---
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: resolver}
            data: {Corefile: ".:5353 {\\n forward . 127.0.0.1:1053\\n}\\n"}
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: portolan}
            spec:
              serviceAccountName: portolan
              restartPolicy: Never
              securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
              volumes: [{name: resolver, configMap: {name: resolver}}]
              containers:
              - name: daemon
                image: $IMAGE
                args: [daemon]
                readinessProbe: {httpGet: {scheme: HTTPS, port: 8443, path: /readyz}, periodSeconds: 1, timeoutSeconds: 5}
                securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              - name: resolver
                image: $IMAGE
                args: [dns, --corefile, /etc/portolan/Corefile]
                volumeMounts: [{name: resolver, mountPath: /etc/portolan}]
                securityContext: *restricted
            """;

    @Test
    void theResolverForwardsToTheDaemon(LabFederation federation) {
        LabKubectl alpha = federation.member("alpha").in("image");
        try {
            alpha.apply(MANIFESTS.replace("$IMAGE", LabFederation.IMAGE));
            CommandResult ready =
                    alpha.attempt("wait", "--for=condition=Ready", "pod/portolan", "--timeout=90s");
            String log = alpha.run("logs", "portolan", "--all-containers");
            assertThat(log).contains("event=api-started").doesNotContain("Exception", "Error");
            assertThat(ready.exitCode()).as(alpha.run("describe", "pod/portolan") + log).isZero();
            String address = alpha.field("pod/portolan", "{.status.podIP}");
            eventually(() ->
                    assertThat(
                                    federation.lab(
                                            "shell",
                                            "dig",
                                            "+short",
                                            "-p5353",
                                            "@" + address,
                                            "dns-version.clusterset.local",
                                            "TXT"))
                            .matches("\"1\\.\\d\\.0\""));
        } finally {
            alpha.run("delete", "namespace", "image", "--wait=false");
        }
    }
}
