package dev.portolan.cli.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.members.connect.MemberAccess;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberClients;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.ResourceTypeResolver;

import io.fabric8.kubernetes.client.KubernetesClient;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The command line's client for one member cluster. Blocking and thread-safe. A request that is
 * rejected or times out throws {@link MemberException} with the API server's message, if there is
 * one.
 */
public final class ClusterClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String FIELD_MANAGER = "?fieldManager=portolan-join";

    private final MemberClients clients;
    private final MemberConnection connection;
    private final Optional<String> serverName;

    /** Takes ownership of a client and of its source. */
    public ClusterClient(
            ClusterName name,
            Optional<String> serverName,
            MemberClients clients,
            KubernetesClient client) {
        this.serverName = serverName;
        this.clients = clients;
        connection = new MemberConnection(name, client, TIMEOUT);
    }

    /**
     * Opens a kubeconfig of the user. Its exec plugin runs here, as it would for kubectl.
     *
     * @param context empty for the current one
     * @throws ClientException if the file is unusable
     */
    public static ClusterClient fromKubeconfig(
            ClusterName name, Path file, Optional<String> context) {
        if (!Files.isReadable(file)) {
            throw new ClientException("--member-kubeconfig: cannot read " + file);
        }
        UserKubeconfig config =
                UserKubeconfig.find(file.toString(), context.orElse(""), System.getenv());
        KubernetesClientSettings settings = config.clientSettings();
        var clients = new MemberClientFactory(TIMEOUT);
        return new ClusterClient(name, config.serverName(), clients, clients.open(settings));
    }

    static ClusterClient fromSecret(ClusterName name, MemberAccess access) {
        var clients = new MemberClientFactory(TIMEOUT);
        return new ClusterClient(
                name,
                access.credentials().serverName(),
                clients,
                clients.open(access.endpoint(), access.credentials()));
    }

    public MemberConnection connection() {
        return connection;
    }

    /** Returns the API server's URL, without a trailing slash. */
    String server() {
        return connection.client().getMasterUrl().toString().replaceAll("/+$", "");
    }

    /** Returns the kubeconfig's CA certificate as PEM; empty if it uses the system trust store. */
    Optional<String> authority() {
        return Optional.ofNullable(connection.client().getConfiguration().getCaCertData())
                .map(data -> new String(Base64.getMimeDecoder().decode(data), UTF_8));
    }

    /** Returns the kubeconfig's {@code tls-server-name}. */
    Optional<String> serverName() {
        return serverName;
    }

    Optional<Document> get(ResourceKey key) {
        return connection.get(key);
    }

    List<Document> list(ResourceType type) {
        return connection.list(type, Namespace.NONE, Map.of());
    }

    /** Applies an object server-side, so that repeating it changes nothing. */
    void apply(Document object) {
        ResourceKey key = keyOf(object);
        send(
                "apply " + key,
                "PATCH",
                path(key) + FIELD_MANAGER + "&force=true",
                "application/apply-patch+yaml",
                object);
    }

    /** Sends a JSON merge patch (RFC 7386). */
    public void patch(ResourceKey key, Consumer<ObjectNode> patch) {
        send(
                "patch " + key,
                "PATCH",
                path(key) + FIELD_MANAGER,
                "application/merge-patch+json",
                Document.empty().edit(patch));
    }

    /** Sets an annotation of the pod template, which restarts the pods. Null removes it. */
    void annotatePods(ResourceKey workload, String name, @Nullable String value) {
        patch(
                workload,
                patch -> patch.withObject("/spec/template/metadata/annotations").put(name, value));
    }

    /** Returns true if this client may use a verb on all objects of a type in a namespace. */
    public boolean isAllowed(String verb, ResourceType type, Namespace namespace) {
        return PermissionCheck.isAllowed(
                this,
                new PermissionCheck.Permission(
                        verb, type.group(), type.plural(), "", namespace.name(), ""),
                /* self= */ true);
    }

    Document post(String path, Document body) {
        return send("POST " + path, "POST", path, "application/json", body);
    }

    /** Deletes an object and its dependents. Does nothing if the object does not exist. */
    void delete(ResourceKey key) {
        delete(key, "?propagationPolicy=Background");
    }

    private void delete(ResourceKey key, String query) {
        MemberApi.Response response =
                connection.api().send("DELETE", path(key) + query, null, null);
        if (response.code() != 404) {
            connection.api().requireSuccess("delete " + key, response);
        }
    }

    /** Deletes a pod with the shortest grace period that still waits for its kubelet. */
    void deletePodNow(ResourceKey pod) {
        delete(pod, "?gracePeriodSeconds=1");
    }

    /** Returns the key of an object of a built-in kind. */
    static ResourceKey keyOf(Document object) {
        return new ResourceKey(
                ResourceTypeResolver.resolve(object.apiVersion(), object.kind(), List.of()),
                object.namespace(),
                object.name());
    }

    private Document send(String action, String method, String path, String type, Document body) {
        return connection
                .api()
                .requireSuccess(action, connection.api().send(method, path, type, body));
    }

    private String path(ResourceKey key) {
        return connection.resource(key.type()).path(key.namespace().name(), key.name());
    }

    @Override
    public void close() {
        connection.close();
        clients.close();
    }
}
