package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.RevocationList;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;

import java.util.Base64;
import java.util.function.Consumer;

/**
 * The command line's access to the {@link RevocationList}. A failure throws {@link
 * ClientException}.
 */
public record CertificateRevoker(MemberRegistry registry) {
    public RevocationList list() {
        return RevocationList.of(registry.find(RevocationList.KEY));
    }

    /** Returns the key of the agent that is registered for a member. */
    public RevocationList.Subject agentOf(ClusterName member) {
        return registry.require(member)
                .spec()
                .credentialsRef()
                .flatMap(reference -> registry.find(reference.key()))
                .flatMap(secret -> new SecretData(secret).value(JoinToken.AGENT_KEY))
                .map(key ->
                        RevocationList.Subject.key(
                                Base64.getDecoder().decode(key), "the agent of " + member))
                .orElseThrow(() ->
                        new ClientException(
                                "no agent of "
                                        + member
                                        + " has registered a key. For the volume agents, run"
                                        + " `portolan join "
                                        + member
                                        + " --rotate-volume-key`"));
    }

    /** Returns true if an agent's key, given in Base64, is revoked. */
    boolean isRevoked(String key) {
        return list().find(RevocationList.Subject.key(Base64.getDecoder().decode(key), ""))
                .isPresent();
    }

    /** Revokes a subject as of now, by the control node's clock. */
    public void revoke(RevocationList.Subject subject) {
        String value =
                new RevocationList.Revocation(registry.now(), subject.description()).format();
        patch(data -> data.put(subject.id(), value));
    }

    public void undo(RevocationList.Subject subject) {
        if (list().find(subject).isEmpty()) {
            throw new ClientException(
                    subject.description() + " is not revoked; see `portolan revoke list`");
        }
        patch(data -> data.putNull(subject.id()));
    }

    private void patch(Consumer<ObjectNode> change) {
        ObjectNode list = ObjectSkeleton.of("v1", "ConfigMap", RevocationList.KEY);
        change.accept(list.putObject("data"));
        registry.merge(Document.wrap(list));
    }
}
