package dev.portolan.members.connect;

import dev.portolan.model.object.Base64Text;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.VertxInternal;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Creates fabric8 clients for member clusters. All clients share one Vert.x instance and one
 * virtual-thread executor, which close with this factory. Each client multiplexes its requests and
 * watches over one HTTP/2 connection, so a member costs one TLS handshake, and a read idle timeout
 * detects a dead connection.
 */
public final class MemberClientFactory implements MemberClients {
    /** A key in the logging context (MDC) of the threads that serve member connections. */
    public static final String LOG_CONTEXT = "member-clients";

    /**
     * The memory budget for one member's in-flight responses. Its informer caches have a separate
     * budget of the same size.
     */
    public static final long MEMORY_PER_MEMBER_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private static final Logger LOG = LoggerFactory.getLogger(MemberClientFactory.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private static final int EVENT_LOOPS = 2;

    /**
     * The threads that build TLS contexts, which never wait for a member. Vert.x starts one for
     * each task until it has this many, by default 20, and never ends them.
     */
    private static final int TLS_SETUP_THREADS = 2;

    private final KubernetesSerialization serialization = new DocumentSerialization();
    private final Vertx vertx;
    private final ExecutorService taskExecutor;

    private final Duration requestTimeout;

    public MemberClientFactory(Duration requestTimeout) {
        this.requestTimeout = requestTimeout;
        vertx =
                Vertx.vertx(
                        new VertxOptions()
                                .setEventLoopPoolSize(EVENT_LOOPS)
                                .setInternalBlockingPoolSize(TLS_SETUP_THREADS)
                                .setUseDaemonThread(true));
        ((VertxInternal) vertx)
                .nettyEventLoopGroup()
                .forEach(loop -> loop.execute(() -> MDC.put(LOG_CONTEXT, "true")));
        // Vert.x fails a request twice if it times out while its body is being sent.
        vertx.exceptionHandler(failure ->
                LOG.warn("event=member-client-failed reason=\"{}\"", failure.toString()));
        taskExecutor =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofVirtual().name("member-client-", 0).factory());
    }

    @Override
    public Vertx vertx() {
        return vertx;
    }

    @Override
    public KubernetesClient open(String endpoint, MemberCredentials credentials) {
        return open(config(endpoint, credentials).build(), credentials);
    }

    @Override
    public KubernetesClient open(
            String endpoint, MemberCredentials credentials, TunnelProxy proxy) {
        return open(
                config(endpoint, credentials)
                        .withHttpsProxy("http://127.0.0.1:" + proxy.port())
                        .withProxyUsername(proxy.user())
                        .withProxyPassword(proxy.password())
                        .build(),
                credentials);
    }

    private KubernetesClient open(Config config, MemberCredentials credentials) {
        var settings = new KubernetesClientSettings(config);
        credentials
                .clientCertificate()
                .map(MemberCredentials.ClientCertificate::identity)
                .ifPresent(settings::present);
        credentials.serverName().ifPresent(settings::expectServerName);
        return open(settings);
    }

    /**
     * Returns a client for a local configuration: a user's kubeconfig, or a pod's ServiceAccount.
     * It may read files and run credential plugins, so it must never come from a stored object.
     */
    public KubernetesClient open(KubernetesClientSettings localConfig) {
        return open(localConfig, MEMORY_PER_MEMBER_BYTES);
    }

    KubernetesClient open(KubernetesClientSettings settings, long budgetBytes) {
        int silenceSeconds = (int) RequestDeadline.longest(requestTimeout).toSeconds();
        settings.configureTransport(http ->
                http.setProtocolVersion(HttpVersion.HTTP_2)
                        .setUseAlpn(true)
                        .setReadIdleTimeout(silenceSeconds)
                        .setIdleTimeoutUnit(TimeUnit.SECONDS));
        settings.intercept("response-budget", new ResponseBudget(budgetBytes));
        settings.config().setWatchReconnectInterval(200);
        return settings.open(vertx, requestTimeout, "portolan", serialization, taskExecutor);
    }

    private static ConfigBuilder config(String endpoint, MemberCredentials credentials) {
        var config = new ConfigBuilder().withAutoConfigure(false).withMasterUrl(endpoint);
        credentials.caCertificate().ifPresent(pem -> config.withCaCertData(Base64Text.encode(pem)));
        credentials.token().ifPresent(config::withOauthToken);
        credentials
                .basicAuth()
                .ifPresent(basicAuth ->
                        config.withUsername(basicAuth.user()).withPassword(basicAuth.password()));
        return config;
    }

    @Override
    public void close() {
        taskExecutor.shutdownNow();
        try {
            vertx.close().await(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.warn("event=member-clients-close-slow waitedSeconds={}", CLOSE_TIMEOUT.toSeconds());
        }
    }
}
