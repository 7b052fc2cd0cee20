package dev.portolan.demo;

import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import java.util.Map;

/** A factory of the Secrets that give the control cluster access to simulated members. */
final class MemberSecrets {
    private MemberSecrets() {}

    /**
     * Returns the Secret {@code portolan-system/member-NAME} with the keys {@code token} and {@code
     * ca.crt}.
     */
    static Document of(SimulatedCluster member) {
        var key =
                new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "member-" + member.name());
        var values = Map.of("token", member.adminToken(), "ca.crt", member.caCertificate());
        return SecretData.create(key, values).edit(root -> root.put("type", "Opaque"));
    }
}
