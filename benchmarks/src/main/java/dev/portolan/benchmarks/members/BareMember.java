package dev.portolan.benchmarks.members;

import com.google.common.io.Closer;

import dev.portolan.benchmarks.BenchmarkDaemon;
import dev.portolan.benchmarks.BenchmarkPoller;
import dev.portolan.benchmarks.BenchmarkTool;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.benchmarks.KubeApiserverProcess;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.control.engines.LocalEtcdCluster;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.net.Pem;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A member that is only a kube-apiserver with one large Node. No controller runs in it, so it
 * changes only when it is told to.
 */
record BareMember(String name, KubeApiserverProcess server) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern WRITE_COUNTER =
            Pattern.compile(
                    "^apiserver_request_total\\{.*,resource=\"deployments\".*,verb=\"(?!GET|LIST|WATCH)");

    /** Starts three members on one etcd, with a daemon's keys and token. */
    static List<BareMember> startThree(DaemonLauncher launcher, Closer closer) throws IOException {
        return startThree(startEtcd(launcher, closer), launcher, closer);
    }

    static LocalEtcdCluster startEtcd(DaemonLauncher launcher, Closer closer) {
        var etcd =
                LocalEtcdCluster.start(
                        Path.of(BenchmarkTool.ETCD.executable()), 1, launcher.directory());
        closer.register(etcd::close);
        return etcd;
    }

    static List<BareMember> startThree(
            LocalEtcdCluster etcd, DaemonLauncher launcher, Closer closer) throws IOException {
        List<BareMember> members = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            var member = new BareMember(name, KubeApiserverProcess.start(etcd, launcher));
            closer.register(member::close);
            members.add(member);
        }
        return members;
    }

    /** Returns once the daemon has the member's inventory. */
    void join(BenchmarkDaemon daemon) {
        send(
                "POST",
                "/api/v1/nodes",
                "application/json",
                """
                {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "large"},
                 "status": {"allocatable": {"cpu": "100000", "memory": "100Ti", "pods": "100000"},
                            "conditions": [{"type": "Ready", "status": "True"}]}}
                """);
        // Admission taints a new Node as not ready, and no controller would remove that.
        send(
                "PATCH",
                "/api/v1/nodes/large",
                "application/merge-patch+json",
                "{\"spec\": {\"taints\": null}}");
        register(daemon);
    }

    /** Joins with the nodes that the member has. */
    void register(BenchmarkDaemon daemon) {
        SimulatedMembers.storeCredentials(daemon, name, server.kubeconfig());
        daemon.create(
                SimulatedMembers.MEMBER_CLUSTERS,
                """
                {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster", "metadata": {"name": "%1$s"},
                 "spec": {"credentialsRef": {"namespace": "portolan-system", "name": "%1$s"}}}
                """
                        .formatted(name));
        BenchmarkPoller.until(
                TIMEOUT,
                name + " to become Ready",
                () ->
                        daemon.api()
                                .find(SimulatedMembers.MEMBER_CLUSTERS + "/" + name)
                                .map(MemberCluster::read)
                                .filter(MemberCluster::isReady));
    }

    /** Sets the status of a Deployment of one replica, as its controller would. */
    void setReady(String deployment, boolean ready) {
        send(
                "PATCH",
                deployment + "/status",
                "application/merge-patch+json",
                """
                {"status": {"replicas": 1, "updatedReplicas": 1, "readyReplicas": %d}}
                """
                        .formatted(ready ? 1 : 0));
    }

    /**
     * Sends each version of one Deployment to a listener, as a line of JSON, until the client is
     * shut down.
     */
    HttpClient watch(String collection, String deployment, String token, Consumer<String> listener)
            throws IOException, InterruptedException {
        HttpClient client = newClient();
        String path =
                collection
                        + "?watch=true&resourceVersion=0&fieldSelector=metadata.name%3D"
                        + deployment;
        Stream<String> lines = lines(client, path, token);
        Thread.startVirtualThread(() -> {
            try {
                lines.forEach(listener);
            } catch (UncheckedIOException e) {
                listener.accept("the watch has ended: " + e.getMessage());
            }
        });
        return client;
    }

    /**
     * Returns the number of requests to write a Deployment, including those that changed nothing.
     */
    long deploymentWrites(String token) throws IOException, InterruptedException {
        try (HttpClient client = newClient()) {
            return lines(client, "/metrics", token)
                    .filter(WRITE_COUNTER.asPredicate())
                    .mapToLong(line ->
                            Math.round(Double.parseDouble(line.substring(line.lastIndexOf(' ')))))
                    .sum();
        }
    }

    private HttpClient newClient() {
        return HttpClient.newBuilder()
                .sslContext(Pem.sslContextTrusting(name, server.kubeconfig().caCertificatePem()))
                .build();
    }

    private Stream<String> lines(HttpClient client, String path, String token)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create(server.url() + path))
                        .header("Authorization", "Bearer " + token)
                        .build();
        return client.send(request, HttpResponse.BodyHandlers.ofLines()).body();
    }

    void send(String method, String path, String contentType, String body) {
        ControlClient.require(
                server.api().send(method, path, contentType, body), method + " " + path);
    }

    @Override
    public void close() {
        server.close();
    }
}
