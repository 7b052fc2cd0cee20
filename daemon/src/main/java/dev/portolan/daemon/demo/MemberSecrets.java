package dev.portolan.daemon.demo;

import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.simulator.SimulatedCluster;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** A factory of the Secrets that give the control cluster access to simulated members. */
final class MemberSecrets {
    private MemberSecrets() {}

    /**
     * Returns the Secret {@code portolan-system/member-NAME} with the keys {@code token} and {@code
     * ca.crt}.
     */
    static Document of(SimulatedCluster member) {
        var root = ObjectSkeleton.of("v1", "Secret", Namespace.SYSTEM, "member-" + member.name());
        root.put("type", "Opaque");
        root.putObject("data")
                .put("token", base64(member.adminToken()))
                .put("ca.crt", base64(member.caCertificate()));
        return Document.wrap(root);
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
