package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.ScratchDirectory;
import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.runtime.MembersRuntime;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleet;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.network.CloudRegion;
import dev.portolan.simulator.network.SimulatedNetwork;

import io.vertx.core.Vertx;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A federation of one simulated member cluster, reached over HTTPS with a round trip of {@link
 * #ROUND_TRIP_MILLIS}. The member controllers run with production timeouts over an in-memory store.
 */
final class SingleMemberFixture implements AutoCloseable {
    static final double ROUND_TRIP_MILLIS = 1;

    private static final int NETWORK = 40;
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(30);
    private static final ClusterName NAME = new ClusterName("bench");

    private final ScratchDirectory directory;
    private final Vertx vertx = Vertx.vertx();
    private final InMemoryStore controlStore = new InMemoryStore();
    private final SimulatedFleet fleet;
    private final MembersRuntime runtime;

    private SingleMemberFixture(ScratchDirectory directory, int nodes) throws InterruptedException {
        this.directory = directory;
        CloudRegion location = CloudRegion.parse("aws/eu-central-1");
        var member =
                new SimulatedMemberSpec(
                        NAME,
                        1,
                        location,
                        List.of("eu-central-1a", "eu-central-1b", "eu-central-1c"),
                        List.of(NodeGroup.of("m6i.4xlarge", nodes, 16, 64)),
                        List.of());
        fleet =
                SimulatedFleet.start(
                        new SimulatedFleetSpec(NETWORK, false, location, List.of(member)),
                        directory.path(),
                        vertx,
                        InstantSource.system(),
                        new SecureRandom());
        fleet.network().setRoundTrip(SimulatedNetwork.CONTROL, NAME, ROUND_TRIP_MILLIS);
        runtime =
                MembersRuntime.start(
                        new ControllerRuntime.Ports(
                                controlStore,
                                Leadership.always(new Term(1)),
                                discardingEventSink()),
                        controlStore,
                        MemberWriteObserver.NONE,
                        MembersRuntime.Extensions.NONE,
                        MembersOptions.DEFAULTS,
                        new FederationUid("bench"),
                        InstantSource.system());
    }

    private static EventSink discardingEventSink() {
        return (subject, severity, reason, message) -> {};
    }

    /** Starts the simulated cluster and the controllers. The member has not joined yet. */
    static SingleMemberFixture start(int nodes) throws IOException, InterruptedException {
        return new SingleMemberFixture(ScratchDirectory.create("portolan-bench-members"), nodes);
    }

    ResourceStore controlStore() {
        return controlStore;
    }

    /** Returns the store behind the member's API server. */
    ResourceStore memberStore() {
        return fleet.members().getFirst().store();
    }

    /** Writes the Secret with the member's kubeconfig and the MemberCluster that names it. */
    void join() {
        SimulatedCluster member = fleet.members().getFirst();
        var secret = ObjectSkeleton.of("v1", "Secret", Namespace.of("portolan-system"), "bench");
        secret.putObject("stringData").put("kubeconfig", member.kubeconfig().toYaml());
        upsert(controlStore, ResourceType.SECRETS, Document.wrap(secret));
        upsert(
                controlStore,
                ResourceType.MEMBER_CLUSTERS,
                Document.parse(
                        """
                        {"apiVersion": "portolan.dev/v1alpha1", "kind": "MemberCluster",
                         "metadata": {"name": "bench", "uid": "uid-bench"},
                         "spec": {"credentialsRef": {"namespace": "portolan-system", "name": "bench"}}}
                        """));
    }

    /** Deletes the MemberCluster, and waits until the controllers have disconnected from it. */
    void leave() throws InterruptedException, TimeoutException {
        StoredObject object = controlStore.getLocal(MemberCluster.key(NAME)).orElseThrow();
        controlStore.write(new Write.Delete(object.key(), Optional.empty()));
        if (!new ConditionPoller(Duration.ofMillis(20))
                .until(LEAVE_TIMEOUT, () -> !isConnected())) {
            throw new TimeoutException(
                    "the member was still connected %d s after its removal"
                            .formatted(LEAVE_TIMEOUT.toSeconds()));
        }
    }

    private boolean isConnected() {
        try {
            runtime.port().get(NAME, ResourceKey.of(ResourceType.NAMESPACES, "default"));
            return true;
        } catch (MemberException e) {
            return e.reason() != MemberException.Reason.UNREACHABLE;
        }
    }

    static void upsert(ResourceStore store, ResourceType type, Document object) {
        var key = new ResourceKey(type, object.namespace(), object.name());
        Optional<StoredObject> existing = store.getLocal(key);
        store.write(
                existing.isEmpty()
                        ? Write.create(key, object)
                        : new Write.Update(key, object, Optional.empty()));
    }

    @Override
    public void close() throws Exception {
        runtime.close();
        fleet.close();
        controlStore.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
        directory.close();
    }
}
