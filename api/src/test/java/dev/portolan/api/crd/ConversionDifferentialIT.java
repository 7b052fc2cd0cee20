package dev.portolan.api.crd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.admission.dynamic.TestWebhookServer;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.Map;

/** Gives Portolan and kube-apiserver the same conversion webhook, and compares their answers. */
@Tag("slow")
class ConversionDifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final String CRD = ComparedServers.CRDS + "/" + GadgetConversion.TYPE;
    private static final String V1 = "/apis/convert.example.com/v1/namespaces/default/gadgets";
    private static final String V2 = V1.replace("v1", "v2");

    @AutoClose private final TestApiServer portolan = TestApiServer.ofFederation();
    private final ComparedServers servers =
            new ComparedServers(ApiTarget.of(portolan), REFERENCE.target());

    @Test
    void everyVerbConvertsAsInKubernetes() throws Exception {
        try (var webhook = new TestWebhookServer()) {
            servers.send(
                    "POST",
                    ComparedServers.CRDS,
                    GadgetConversion.definition("v2", webhook.clientConfig("convert").toString()));
            servers.awaitCondition(GadgetConversion.TYPE.toString(), "Established");
            try {
                writeInBothVersions();
                for (String fault :
                        List.of(
                                "fail",
                                "drop",
                                "uid",
                                "rename",
                                "version",
                                "label",
                                "number",
                                "unknown",
                                "finalizer")) {
                    servers.send("POST", V1, gadget("v1", fault, "'note': '" + fault + "'"));
                }
                servers.get(V1);
                servers.get(V2);
                servers.get(V1 + "?fieldSelector=spec.size%3D7");
                watchAndAdmitInTheOtherVersion(webhook);
                distrustTheWebhook();
            } finally {
                REFERENCE.target().send("DELETE", CRD, "");
            }
        }
        assertThat(servers.differences()).isEmpty();
    }

    private void writeInBothVersions() {
        apply(V1 + "/a?fieldManager=old", gadget("v1", "a", "'size': 1"));
        servers.get(V2 + "/a");
        apply(V2 + "/a?fieldManager=new", gadget("v2", "a", "'count': 2"));
        apply(V2 + "/a?fieldManager=new", gadget("v2", "a", "'note': 'x'"));
        apply(V2 + "/a?fieldManager=old", gadget("v2", "a", ""));
        servers.send("PATCH", V1 + "/a", "{\"spec\": {\"size\": 3}}");
        apply(V2 + "/a?fieldManager=new", gadget("v2", "a", "'count': 4"));
        servers.send("PATCH", V1 + "/a/scale", "{\"spec\": {\"replicas\": 7}}");
        servers.get(V2 + "/a/scale");
    }

    private void watchAndAdmitInTheOtherVersion(TestWebhookServer webhook) {
        ApiTarget api = ApiTarget.of(portolan);
        String watch =
                V1
                        + "?watch=true&timeoutSeconds=1&resourceVersion="
                        + api.get(V2).json().text("metadata", "resourceVersion");
        api.send("POST", V2, gadget("v2", "seen", "'count': 9"));
        api.send("POST", V2, gadget("v2", "broken", "'note': 'fail'"));
        assertThat(api.get(watch + "&fieldSelector=spec.size%3D9").text())
                .containsSubsequence("ADDED", "\"size\":9", "ERROR", "conversion webhook");

        api.send(
                "POST",
                "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
                """
                {"metadata": {"name": "v1-only"}, "webhooks": [{"name": "a.example.com", "clientConfig": %s,
                  "sideEffects": "None", "admissionReviewVersions": ["v1"],
                  "matchConditions": [{"name": "large", "expression": "object.spec.size > 9"}],
                  "rules": [{"apiGroups": ["*"], "apiVersions": ["v1"], "resources": ["gadgets"], "operations": ["CREATE"]}]}]}
                """
                        .formatted(webhook.clientConfig("deny")));
        assertThat(api.send("POST", V2, gadget("v2", "large", "'count': 10")).text())
                .contains("not today");
    }

    private void distrustTheWebhook() {
        servers.send(
                "PATCH",
                CRD,
                "{\"spec\": {\"conversion\": {\"webhook\": {\"clientConfig\": {\"caBundle\":"
                        + " null}}}}}");
        servers.awaitBoth(server -> server.get(V1 + "/a").code() == 500);
        servers.get(V2 + "/a");
        ApiTarget.Response patched =
                ApiTarget.of(portolan)
                        .send(
                                "PATCH",
                                V2 + "/a",
                                Map.of("Content-Type", "application/merge-patch+json"),
                                "{\"spec\": {\"count\": 8}}");
        assertThat(patched.code()).isEqualTo(200);
    }

    private void apply(String path, String body) {
        servers.send("PATCH", path, Map.of("Content-Type", "application/apply-patch+yaml"), body);
    }

    private static String gadget(String version, String name, String spec) {
        return "{'apiVersion': 'convert.example.com/%s', 'kind': 'Gadget', 'metadata': {'name': '%s'}, 'spec': {%s}}"
                .formatted(version, name, spec)
                .replace('\'', '"');
    }
}
