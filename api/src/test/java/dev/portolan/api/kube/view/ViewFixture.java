package dev.portolan.api.kube.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.audit.AuditLog;
import dev.portolan.api.audit.AuditPolicy;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.RequestUrl;
import dev.portolan.api.protocol.WatchEventSource;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ViewKinds;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Write;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;

/**
 * An API server with a federated view of the fake members alpha and beta. The user ann has the role
 * edit everywhere.
 */
final class ViewFixture implements AutoCloseable {
    static final UserIdentity ADMIN = UserIdentity.administrator("root");
    static final UserIdentity ANN = new UserIdentity("ann", List.of());
    static final String PODS = "/api/v1/namespaces/default/pods";

    final FakeMembers members = new FakeMembers();
    final InstrumentedStore store = new InstrumentedStore();
    final List<String> auditLines = new CopyOnWriteArrayList<>();
    volatile Duration clockOffset = Duration.ZERO;

    private final Vertx vertx = Vertx.vertx();
    private final FederatedView view;
    private final ApiServer server;
    private final HttpClient http;

    ViewFixture() {
        InstantSource clock = () -> Instant.now().plus(clockOffset);
        var random = new Random(1);
        var initializer = new SystemObjectInitializer(store, clock, random);
        initializer.ensureNamespaces(List.of("default"));
        initializer.ensureRoles(KindRegistry.federation());
        setMember("alpha", true);
        setMember("beta", true);
        view =
                new FederatedView(
                        store,
                        members.ports(),
                        _ -> true,
                        new DynamicAdmission(store, KindRegistry.federation()),
                        _ -> new PlacementPreview.NotSelected("no policy"),
                        clock,
                        random);
        CertificateAuthority authority = CertificateAuthority.inMemory("test", clock);
        var security =
                new EndpointSecurity(
                        new BearerTokens(Map.of("ann", ANN)),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        AuditLog.of(AuditPolicy.builtIn(), auditLines::add, clock));
        ServingEndpoint endpoint =
                ServingEndpoint.of("127.0.0.1", 0, authority)
                        .withSecurity(security)
                        .withFlowControl(
                                new FlowControl(UserLimits.of(100, Duration.ofHours(1), 1000)));
        server =
                ApiServer.start(
                        vertx,
                        ApiServerOptions.of("test", endpoint).withInterceptor(view),
                        store,
                        new KindCatalog(
                                KindRegistry.federation().withKinds(ViewKinds.served()), store),
                        clock,
                        random);
        http =
                vertx.createHttpClient(
                        new HttpClientOptions()
                                .setSsl(true)
                                .setTrustOptions(
                                        new PemTrustOptions()
                                                .addCertValue(
                                                        Buffer.buffer(authority.certificatePem()))),
                        new PoolOptions().setHttp1MaxSize(100));
        bind("edit");
    }

    void setMember(String name, boolean isReady) {
        ResourceKey key = MemberCluster.key(new ClusterName(name));
        Document member =
                Document.parse(
                        """
                        {"metadata": {"name": "%s"}, "status": {"conditions": [{"type": "Ready", "status": "%s"}]}}
                        """
                                .formatted(name, isReady ? "True" : "Unknown"));
        store.write(
                store.get(key, ReadConsistency.LOCAL).isPresent()
                        ? new Write.Update(key, member, Optional.empty())
                        : Write.create(key, member));
    }

    /** Gives ann the verb place on a resource of one member. */
    void allowPlace(String resource, String member) {
        String role = resource.replace('/', '-') + "-" + member;
        create(
                "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                """
                {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole", "metadata": {"name": "%s"},
                 "rules": [{"apiGroups": ["portolan.dev"], "resources": ["%s"], "resourceNames": ["%s"], "verbs": ["place"]}]}
                """
                        .formatted(role, resource, member));
        bind(role);
    }

    void bind(String role) {
        create(
                "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                """
                {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding", "metadata": {"name": "ann-%s"},
                 "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "%s"},
                 "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "ann"}]}
                """
                        .formatted(role, role));
    }

    Document create(String path, String json) {
        var response = (ApiResponse.Buffered) call(ADMIN, "POST", path, json);
        assertThat(response.code())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(201);
        return Document.parse(response.body());
    }

    ApiResponse call(UserIdentity caller, String method, String url, String body) {
        String[] parts = (url + "?").split("\\?", -1);
        RequestUrl parsed = RequestUrl.parse(parts[0], parts[1]);
        return server.router()
                .handle(
                        new ApiRequest(
                                method,
                                parsed.path(),
                                parsed.query(),
                                "",
                                method.equals("PATCH")
                                        ? "application/merge-patch+json"
                                        : "application/json",
                                "test",
                                body.getBytes(StandardCharsets.UTF_8),
                                caller),
                        Optional.empty());
    }

    Document get(UserIdentity caller, String url) {
        return Document.parse(((ApiResponse.Buffered) call(caller, "GET", url, "")).body());
    }

    List<String> names(UserIdentity caller, String url) {
        return get(caller, url).items("items").stream()
                .map(item -> item.at("/metadata/name").asText())
                .toList();
    }

    List<String> warnings(String url) {
        return ((ApiResponse.Buffered) call(ADMIN, "GET", url, ""))
                .headers().stream()
                        .filter(header -> header.name().equals("Warning"))
                        .map(ApiResponse.Header::value)
                        .toList();
    }

    /**
     * Starts a watch, and returns a live list of its events as {@code TYPE NAME} or {@code ERROR
     * CODE}.
     */
    List<String> watch(UserIdentity caller, String url) {
        var stream = (ApiResponse.Stream) call(caller, "GET", url + "&watch=true", "");
        List<String> events = new CopyOnWriteArrayList<>();
        Thread.startVirtualThread(
                new FutureTask<>(() -> {
                    stream.source()
                            .run(
                                    new WatchEventSource.Sink() {
                                        @Override
                                        public boolean send(Supplier<Optional<byte[]>> encoder) {
                                            encoder.get()
                                                    .map(Document::parse)
                                                    .ifPresent(event ->
                                                            events.add(
                                                                    event.text("type")
                                                                            + " "
                                                                            + event.text(
                                                                                    "object",
                                                                                    "metadata",
                                                                                    "name")
                                                                            + event.text(
                                                                                    "object",
                                                                                    "code")));
                                            return true;
                                        }

                                        @Override
                                        public void onClose(Runnable action) {}
                                    });
                    return true;
                }));
        return events;
    }

    /**
     * Sends a request as ann on a connection of its own, and returns the response without reading
     * its body.
     */
    HttpClientResponse openAsAnn(String url) {
        var options =
                new RequestOptions()
                        .setAbsoluteURI(server.url() + url)
                        .putHeader("Authorization", "Bearer ann");
        return http.request(options)
                .compose(request ->
                        request.send().map(response -> response.exceptionHandler(_ -> {}).pause()))
                .await();
    }

    @Override
    public void close() {
        view.close();
        server.close();
        store.close();
        vertx.close().await();
    }
}
