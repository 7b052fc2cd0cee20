package dev.portolan.benchmarks.members;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.ApiServer;
import dev.portolan.api.ApiServerOptions;
import dev.portolan.api.SystemObjectInitializer;
import dev.portolan.api.grpc.GrpcPluginClient;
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
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.apply.TemplateSanitizer;
import dev.portolan.scheduler.Scheduler;
import dev.portolan.scheduler.loop.SchedulingLoopDriver;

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
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A daemon without controllers, which shows the least cost of a new Deployment. It serves the
 * request, stores it in the log, applies it to each member, and reads the member's watch event.
 *
 * <p>With samples, it also runs the scheduling loop, caches the copies, and writes a sample's
 * status to each Placement and Deployment, once and without computing it.
 */
final class BareRelay implements WatchListener {
    private final Map<MemberConnection, Executor> writers = new HashMap<>();
    private final InstantSource clock = InstantSource.system();
    private final ControlNode control;
    private final ResourceStore store;

    /** Lists of a real daemon's objects, by their type. */
    private final Document samples;

    private final boolean places;

    private BareRelay(DaemonLauncher launcher, Document samples) throws IOException {
        this.samples = samples;
        places = !samples.node().isEmpty();
        var self =
                new NodeAddress(
                        new NodeName(launcher.node()),
                        "127.0.0.1",
                        LocalPorts.findFree(1).getFirst());
        control =
                ControlNode.start(
                        ControlOptions.of(
                                "relay",
                                self.node(),
                                List.of(self),
                                launcher.kubeconfig().resolveSibling("raft"),
                                clock));
        control.awaitReady(Duration.ofMinutes(1));
        store = control.store();
        new SystemObjectInitializer(store, clock, new SecureRandom())
                .ensureNamespaces(List.of("default"));
    }

    /**
     * Takes a {@link DaemonLauncher}'s directory and node, the samples, and each member's URL and
     * CA.
     */
    public static void main(String[] arguments) throws IOException {
        var launcher = new DaemonLauncher(Path.of(arguments[0]), arguments[1]);
        var clients = new MemberClientFactory(MembersOptions.DEFAULTS.requestTimeout());
        var relay = new BareRelay(launcher, Document.parse(arguments[2]));
        for (int i = 3; i < arguments.length; i += 2) {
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
                        member,
                        member.resource(ResourceType.DEPLOYMENTS),
                        copy -> places ? Optional.of(copy.pack()) : Optional.empty());
        writers.put(
                member,
                Executors.newFixedThreadPool(
                        MembersOptions.DEFAULTS.maxConcurrentWrites(),
                        Thread.ofVirtual().factory()));
    }

    private void startScheduler() {
        for (ResourceType type :
                List.of(ResourceType.MEMBER_CLUSTERS, ResourceType.CLUSTER_PLACEMENT_POLICIES)) {
            for (JsonNode sample : samples.items(type.plural())) {
                Document object = Json.document(sample);
                store.write(Write.create(ResourceKey.of(type, object.name()), object));
            }
        }
        new SchedulingLoopDriver(
                        store,
                        control.committer(),
                        control.leadership(),
                        control.events(),
                        Scheduler.standard(),
                        new GrpcPluginClient(),
                        clock,
                        _ -> {})
                .start();
    }

    private void serve(DaemonLauncher launcher) throws IOException {
        if (places) {
            startScheduler();
        }
        var _ =
                store.watch(
                        List.of(places ? ResourceType.PLACEMENTS : ResourceType.DEPLOYMENTS),
                        Namespace.NONE,
                        store.revision(),
                        this);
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
        events.stream()
                .filter(event -> event.type() == WatchEvent.Type.ADDED)
                .forEach(event -> relay(event.object()));
    }

    private void relay(StoredObject added) {
        StoredObject deployment = places ? deploymentOf(added) : added;
        Document copy = TemplateSanitizer.sanitize(deployment.content()).pack();
        var remaining = new AtomicInteger(writers.size());
        writers.forEach((member, writer) ->
                writer.execute(() -> {
                    member.apply(
                            copy, Optional.empty(), new Term(1), MemberConnection.WriteGuard.NONE);
                    if (remaining.decrementAndGet() == 0 && places) {
                        store.write(List.of(withStatus(added), withStatus(deployment)));
                    }
                }));
    }

    private StoredObject deploymentOf(StoredObject placement) {
        String name = Placement.read(placement.content()).spec().workload().name();
        return store.getLocal(
                        new ResourceKey(
                                ResourceType.DEPLOYMENTS, placement.key().namespace(), name))
                .orElseThrow();
    }

    private Write withStatus(StoredObject object) {
        JsonNode status = samples.at(object.key().type().plural()).get(0).get("status");
        return Write.status(object, status);
    }

    @Override
    public void onClosed(StoreException reason) {
        throw reason;
    }
}
