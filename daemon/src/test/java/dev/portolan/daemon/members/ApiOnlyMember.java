package dev.portolan.daemon.members;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import io.vertx.core.Vertx;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A test member cluster that consists of Portolan's API server on an in-memory store. It has no
 * controllers; tests simulate them by writing to the store.
 */
final class ApiOnlyMember implements AutoCloseable {
    private static final String TOKEN = "portolans-token";

    private final String name;
    private final Vertx vertx = Vertx.vertx();
    private final CertificateAuthority authority;
    private final InMemoryStore store = new InMemoryStore();
    private final ApiServer server;

    ApiOnlyMember(String name, NonResourceRoute... routes) {
        this.name = name;
        InstantSource clock = InstantSource.system();
        authority = CertificateAuthority.inMemory(name, clock);
        ApiServerOptions options =
                ApiServerOptions.of(name, "127.0.0.1", 0, authority)
                        .withTokens(
                                new BearerTokens(
                                        Map.of(TOKEN, UserIdentity.administrator("portolan"))));
        options =
                options.withAddedRoutes(List.of(routes))
                        .withRoute(
                                "/api/v1/namespaces/portolan-system/serviceaccounts/portolan/token",
                                _ ->
                                        ApiResponse.json(
                                                201,
                                                Json.tree(
                                                        Map.of("status", Map.of("token", TOKEN)))));
        RandomGenerator random = RandomGenerator.getDefault();
        new SystemObjectInitializer(store, clock, random).ensureNamespaces(List.of("default"));
        server =
                ApiServer.start(
                        vertx,
                        options,
                        store,
                        new KindCatalog(KindRegistry.member(), store),
                        clock,
                        random);
    }

    InMemoryStore store() {
        return store;
    }

    MemberCredentials credentials() {
        return new MemberCredentials(
                Optional.of(authority.certificatePem()), Optional.of(TOKEN), Optional.empty());
    }

    String url() {
        return server.url();
    }

    Optional<Document> find(ResourceType type, String namespace, String objectName) {
        return store.get(
                        new ResourceKey(type, Namespace.of(namespace), objectName),
                        ReadConsistency.LOCAL)
                .map(StoredObject::content);
    }

    /** Creates or updates an object directly in the store, as a controller of the member would. */
    void put(ResourceType type, Document object) {
        put(store, type, object);
    }

    static void put(InMemoryStore store, ResourceType type, Document object) {
        ResourceKey key = new ResourceKey(type, object.namespace(), object.name());
        Optional<StoredObject> existing = store.get(key, ReadConsistency.LOCAL);
        store.write(
                existing.isEmpty()
                        ? Write.create(key, object)
                        : new Write.Update(key, object, Optional.empty()));
    }

    /**
     * Registers this member by writing its MemberCluster and credentials Secret to the federation's
     * store.
     */
    void join(InMemoryStore federation) {
        put(federation, ResourceType.SECRETS, secret(TOKEN));
        put(
                federation,
                ResourceType.MEMBER_CLUSTERS,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster",
                         "metadata": {"name": "%s", "uid": "uid-%s"},
                         "spec": {"endpoint": "%s",
                                  "credentialsRef": {"namespace": "portolan-system", "name": "member-%s"},
                                  "storageClasses": {"fast": "gp3"},
                                  "gateway": {"address": "127.0.0.1", "port": 8080}}}
                        """
                                .formatted(name, name, url(), name)));
    }

    Document secret(String token) {
        var secret = Json.mapper().createObjectNode().put("apiVersion", "v1").put("kind", "Secret");
        secret.withObject("/metadata")
                .put("namespace", "portolan-system")
                .put("name", "member-" + name)
                .put("uid", "uid-secret-" + name);
        secret.withObject("/data")
                .put("token", base64(token))
                .put("ca.crt", base64(authority.certificatePem()));
        return Document.wrap(secret);
    }

    /**
     * Returns a credentials Secret that holds a kubeconfig instead of a token and a CA certificate.
     */
    Document kubeconfigSecret() {
        return kubeconfigSecret(
                new Kubeconfig(name, url(), authority.certificatePem(), new Kubeconfig.Token(TOKEN))
                        .toYaml());
    }

    Document kubeconfigSecret(String kubeconfig) {
        return secret("")
                .edit(root -> root.putObject("data").put("kubeconfig", base64(kubeconfig)));
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        server.close();
        store.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
