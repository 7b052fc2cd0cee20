package dev.portolan.benchmarks.members;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Kubeconfig;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.benchmarks.DaemonLauncher;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.engines.LocalPorts;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberCredentials;
import dev.portolan.members.informer.ObjectCache;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.propagation.apply.TemplateSanitizer;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * The least that a daemon must do for a new Deployment: serve the request, store it in the log,
 * apply it to each member, and read the member's watch event. It makes no placement, writes no
 * status, and caches no copy. {@code bench growth-floor} runs it with the daemon's JVM options.
 */
final class BareRelay implements WatchListener {
    private final Map<MemberConnection, Executor> writers = new HashMap<>();

    /** Takes a {@link DaemonLauncher}'s directory and node, and each member's URL and CA in PEM. */
    public static void main(String[] arguments) throws IOException {
        var launcher = new DaemonLauncher(Path.of(arguments[0]), arguments[1]);
        var clients = new MemberClientFactory(MembersOptions.DEFAULTS.requestTimeout());
        var relay = new BareRelay();
        for (int i = 2; i < arguments.length; i += 2) {
            var credentials =
                    new MemberCredentials(
                            Optional.of(arguments[i + 1]),
                            Optional.of(launcher.adminToken()),
                            Optional.empty());
            relay.add(
                    new MemberConnection(
                            new ClusterName("member-" + i),
                            clients.open(arguments[i], credentials),
                            Duration.ofMinutes(1)));
        }
        relay.serve(launcher);
    }

    private void add(MemberConnection member) {
        var _ =
                new ObjectCache(
                        member, member.resource(ResourceType.DEPLOYMENTS), _ -> Optional.empty());
        writers.put(
                member,
                Executors.newFixedThreadPool(
                        MembersOptions.DEFAULTS.maxConcurrentWrites(),
                        Thread.ofVirtual().factory()));
    }

    private void serve(DaemonLauncher launcher) throws IOException {
        InstantSource clock = InstantSource.system();
        var self =
                new NodeAddress(
                        new NodeName(launcher.node()),
                        "127.0.0.1",
                        LocalPorts.findFree(1).getFirst());
        var control =
                ControlNode.start(
                        ControlOptions.of(
                                "relay",
                                self.node(),
                                List.of(self),
                                launcher.kubeconfig().resolveSibling("raft"),
                                clock));
        control.awaitReady(Duration.ofMinutes(1));
        ResourceStore store = control.store();
        var _ =
                store.watch(
                        List.of(ResourceType.DEPLOYMENTS), Namespace.NONE, store.revision(), this);
        var authority = CertificateAuthority.inMemory("relay", clock);
        String token = launcher.adminToken();
        var options =
                ApiServerOptions.of("relay", "127.0.0.1", 0, authority)
                        .withTokens(
                                new BearerTokens(
                                        Map.of(token, UserIdentity.administrator("admin"))));
        var server =
                ApiServer.start(
                        Vertx.vertx(),
                        options,
                        store,
                        new KindCatalog(KindRegistry.federation(), store),
                        clock,
                        new SecureRandom());
        new Kubeconfig(
                        "relay",
                        server.url(),
                        authority.certificatePem(),
                        new Kubeconfig.Token(token))
                .write(launcher.kubeconfig());
    }

    @Override
    public void onEvents(List<WatchEvent> events) {
        for (WatchEvent event : events) {
            Document copy = TemplateSanitizer.sanitize(event.object().content()).pack();
            writers.forEach((member, writer) ->
                    writer.execute(() ->
                            member.apply(
                                    copy,
                                    Optional.empty(),
                                    new Term(1),
                                    MemberConnection.WriteGuard.NONE)));
        }
    }

    @Override
    public void onClosed(StoreException reason) {
        throw reason;
    }
}
