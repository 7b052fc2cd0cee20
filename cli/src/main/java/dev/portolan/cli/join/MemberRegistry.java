package dev.portolan.cli.join;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.RecoveryClient;
import dev.portolan.members.connect.ExternalCredentials;
import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.pull.JoinToken;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.SecretData;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The command line's access to the MemberClusters and their Secrets in the control cluster. A
 * failed request throws {@link ClientException}.
 */
public final class MemberRegistry {
    private final ControlClient control;

    public MemberRegistry(ControlClient control) {
        this.control = control;
    }

    public List<MemberCluster> members() {
        return control.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream()
                .map(MemberCluster::read)
                .toList();
    }

    RecoveryClient recovery() {
        return new RecoveryClient(control);
    }

    public Optional<MemberCluster> find(ClusterName name) {
        return find(MemberCluster.key(name)).map(MemberCluster::read);
    }

    Optional<Document> find(ResourceKey key) {
        return control.find(path(key));
    }

    /** Returns a member, or fails with a message for the user. */
    public MemberCluster require(ClusterName name) {
        return find(name)
                .orElseThrow(() ->
                        new ClientException(
                                "there is no member "
                                        + name
                                        + "; `portolan status` lists the members"));
    }

    /** Returns the name of the member with this cluster ID, if any. */
    Optional<ClusterName> findByClusterId(String clusterId) {
        return members().stream()
                .filter(member -> member.status().clusterId().equals(clusterId))
                .map(MemberCluster::name)
                .findFirst();
    }

    /** Returns the value of the label {@code portolan.dev/federation}. */
    String federationUid() {
        return find(MemberManifests.NAMESPACE)
                .orElseThrow(() ->
                        new ClientException(
                                "the server of --kubeconfig is not a Portolan control cluster"))
                .uid();
    }

    /**
     * Opens a member with the credentials that the control cluster holds for it. Returns empty in
     * pull mode, where only the leader reaches the API server, and without a Secret that holds
     * them.
     */
    public Optional<ClusterClient> open(MemberCluster member) {
        try {
            return member.spec()
                    .credentialsRef()
                    .filter(_ -> member.spec().mode() == ConnectionMode.Push)
                    .flatMap(reference -> find(reference.key()))
                    .filter(secret -> !ExternalCredentials.isReference(secret))
                    .map(secret ->
                            ClusterClient.fromSecret(
                                    member.name(), MemberAccess.of(member.spec(), secret)));
        } catch (IllegalArgumentException e) {
            throw new ClientException(String.valueOf(e.getMessage()));
        }
    }

    /** Stores the digest of a new join token, which invalidates the previous token. */
    public JoinToken issueJoinToken(ResourceKey secret, Duration validity) {
        JoinToken token = JoinToken.generate(new SecureRandom());
        merge(SecretData.create(secret, token.controlSecretValues(now().plus(validity))));
        return token;
    }

    /** Reads the control node's clock, to the second. */
    Instant now() {
        String path = "/" + ClockProbe.PATH;
        ControlClient.Answer answer = control.send("POST", path, ClockProbe.REQUEST);
        return ClockProbe.read(ControlClient.require(answer, "POST " + path).body());
    }

    /** Creates an object, or sets its fields in the existing one. */
    void merge(Document object) {
        write("PATCH", object, "");
    }

    /** Creates an object, or replaces the existing one. */
    void replace(Document object) {
        write("PUT", object, "");
    }

    void delete(ResourceKey key) {
        ControlClient.Answer response = control.send("DELETE", path(key), "", "");
        if (response.status() != 404) {
            ControlClient.require(response, "delete " + key);
        }
    }

    /** Returns the key of the credentials Secret that {@code join} creates for a member. */
    static ResourceKey secretOf(ClusterName member) {
        return new ResourceKey(ResourceType.SECRETS, Namespace.SYSTEM, "member-" + member);
    }

    /** Lets the control cluster validate an object without storing it. */
    void validate(Document object) {
        write("PATCH", object, "?dryRun=All");
    }

    private void write(String method, Document object, String query) {
        ResourceKey key = ClusterClient.keyOf(object);
        ControlClient.require(
                control.upsert(method, collectionPath(key), object, query), "write " + key);
    }

    private static String path(ResourceKey key) {
        return ControlClient.path(key.type(), key.namespace(), key.name());
    }

    private static String collectionPath(ResourceKey key) {
        return ControlClient.path(key.type(), key.namespace(), "");
    }
}
