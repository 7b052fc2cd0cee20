package dev.portolan.daemon.cluster;

import dev.portolan.daemon.client.ClientException;
import dev.portolan.daemon.client.Kubeconfig;
import dev.portolan.dns.kubernetes.ClusterAccess;
import dev.portolan.members.connect.KubernetesClientSettings;
import dev.portolan.model.net.TlsIdentity;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Vertx;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;

/** Makes clients of the ways into a cluster that a Corefile knows. */
final class ClusterClients {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private final Supplier<Vertx> vertx;
    private final Map<String, String> environment;
    private final Path account;
    private final MeterRegistry registry;

    /**
     * @param vertx shared; stays the caller's
     * @param environment variables of the process: inside of a cluster they name its API
     * @param account the folder that a pod's service account is mounted at
     * @param registry gets the metrics of requests
     */
    ClusterClients(
            Supplier<Vertx> vertx,
            Map<String, String> environment,
            Path account,
            MeterRegistry registry) {
        this.vertx = vertx;
        this.environment = Map.copyOf(environment);
        this.account = account;
        this.registry = registry;
    }

    /**
     * Opens nothing yet; the caller closes it.
     *
     * @throws IllegalArgumentException saying what is missing for this access
     */
    KubernetesClient open(ClusterAccess access) {
        KubernetesClientSettings settings =
                switch (access) {
                    case ClusterAccess.InCluster _ -> new KubernetesClientSettings(inCluster());
                    case ClusterAccess.Endpoint endpoint -> endpoint(endpoint);
                    case ClusterAccess.KubeconfigFile file -> kubeconfig(file);
                };
        settings.intercept(RequestMetrics.NAME, new RequestMetrics(registry));
        return settings.clientBuilder(vertx.get(), REQUEST_TIMEOUT, "portolan-dns").build();
    }

    private Config inCluster() {
        String host = environment.getOrDefault("KUBERNETES_SERVICE_HOST", "");
        String port = environment.getOrDefault("KUBERNETES_SERVICE_PORT", "");
        Path token = account.resolve("token");
        if (host.isEmpty() || port.isEmpty() || !Files.isReadable(token)) {
            throw new IllegalArgumentException(
                    "this is no pod with a service account: name the cluster by endpoint or"
                            + " kubeconfig");
        }
        String literal = host.contains(":") ? "[" + host + "]" : host;
        return new ConfigBuilder()
                .withAutoConfigure(false)
                .withMasterUrl("https://" + literal + ":" + port)
                .withCaCertFile(account.resolve("ca.crt").toString())
                .withOauthTokenProvider(
                        () -> read(token)) // the kubelet writes a new one every hour
                .build();
    }

    private static KubernetesClientSettings endpoint(ClusterAccess.Endpoint endpoint) {
        var config = new ConfigBuilder().withAutoConfigure(false).withMasterUrl(endpoint.url());
        endpoint.files().ifPresent(files -> config.withCaCertFile(files.authority().toString()));
        var settings = new KubernetesClientSettings(config.build());
        endpoint.files()
                .map(files ->
                        TlsIdentity.parse(
                                files.certificate() + " with " + files.key(),
                                read(files.certificate()),
                                read(files.key())))
                .ifPresent(settings::present);
        return settings;
    }

    private KubernetesClientSettings kubeconfig(ClusterAccess.KubeconfigFile file) {
        try {
            return Kubeconfig.find(file.path().toString(), file.context(), environment)
                    .clientSettings();
        } catch (ClientException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }
}
