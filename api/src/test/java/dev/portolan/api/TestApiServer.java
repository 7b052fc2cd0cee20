package dev.portolan.api;

import dev.portolan.api.admission.BuiltInAdmissionChecks;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.history.RolloutHistoryStore;
import dev.portolan.api.listener.EndpointSecurity;
import dev.portolan.api.listener.ServingEndpoint;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.ServiceAccountTokens;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.ResourceType;

import io.vertx.core.Vertx;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A test API server with an in-memory store on a free loopback port. It has tokens for one
 * administrator and three tenants.
 */
public final class TestApiServer implements AutoCloseable {
    public static final String ADMIN_TOKEN = "the-operators-token";

    /** Users without roles. Each user's token equals the user name. */
    static final List<String> TENANTS = List.of("alice", "mallory", "trudy");

    private final Vertx vertx = Vertx.vertx();
    private final CertificateAuthority authority;
    private final InstrumentedStore store;
    private final ApiServer server;

    private TestApiServer(KindRegistry kinds, InstrumentedStore store) {
        this.store = store;
        KindCatalog catalog = new KindCatalog(kinds, store);
        InstantSource clock = InstantSource.system();
        authority = CertificateAuthority.inMemory("test", clock);
        Map<String, UserIdentity> tokens = new HashMap<>();
        tokens.put(ADMIN_TOKEN, UserIdentity.administrator("operator"));
        TENANTS.forEach(user -> tokens.put(user, new UserIdentity(user, List.of("tenants"))));
        // Streams are charged by elapsed time, so a busy machine could use up the default burst.
        var flow =
                new FlowControl(
                        UserLimits.of(5, Duration.ofMinutes(10), UserLimits.DEFAULT.maxWatches()));
        ApiServerOptions options =
                ApiServerOptions.of(
                                "test",
                                ServingEndpoint.of("127.0.0.1", 0, authority)
                                        .withFlowControl(flow)
                                        .withSecurity(
                                                EndpointSecurity.of(BearerTokens.NONE)
                                                        .withServiceAccounts(
                                                                new ServiceAccountTokens(
                                                                        authority,
                                                                        store,
                                                                        clock,
                                                                        Duration.ofDays(365)))))
                        .withTokens(new BearerTokens(tokens))
                        .withAdmissions(BuiltInAdmissionChecks.inOrder(catalog));
        RandomGenerator random = RandomGenerator.getDefault();
        SystemObjectInitializer initializer = new SystemObjectInitializer(store, clock, random);
        initializer.ensureNamespaces(List.of("default", "portolan-system"));
        initializer.ensureRoles(kinds);
        boolean isControlCluster = kinds.byType(ResourceType.PLACEMENTS).isPresent();
        server =
                ApiServer.start(
                        vertx,
                        options,
                        isControlCluster ? new RolloutHistoryStore(store) : store,
                        catalog,
                        clock,
                        random);
    }

    public static TestApiServer ofFederation() {
        return of(new InstrumentedStore());
    }

    public static TestApiServer of(InstrumentedStore store) {
        return new TestApiServer(KindRegistry.federation(), store);
    }

    public static TestApiServer ofMember() {
        return new TestApiServer(KindRegistry.member(), new InstrumentedStore());
    }

    public InstrumentedStore store() {
        return store;
    }

    public CertificateAuthority authority() {
        return authority;
    }

    public String url() {
        return server.url();
    }

    void drain(Duration grace) {
        server.drain(grace);
    }

    public Vertx vertx() {
        return vertx;
    }

    /** Returns a kubeconfig with the administrator's token. */
    public Kubeconfig kubeconfig() {
        return kubeconfig(new Kubeconfig.Token(ADMIN_TOKEN));
    }

    public Kubeconfig kubeconfig(Kubeconfig.Credentials credentials) {
        return new Kubeconfig("test", server.url(), authority.certificatePem(), credentials);
    }

    @Override
    public void close() {
        server.close();
        store.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
