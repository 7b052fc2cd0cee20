package dev.portolan.chaos.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;

import dev.portolan.api.admission.dynamic.DynamicAdmission;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.TokenRenewal;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.SimulatedMetricsServer;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;
import dev.portolan.simulator.cluster.VirtualTimeMember;
import dev.portolan.simulator.network.CloudRegion;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The API server and the faults of a {@link VirtualTimeMember} in the federation. */
final class VirtualMember {
    enum Fault {
        /** Nothing runs, and the pods restart afterwards. */
        POWER_OFF,
        /** The member runs, but reaches neither the control cluster nor its peers. */
        ISOLATED,
        /** Only the control cluster cannot reach the member. */
        CUT_FROM_CONTROL,
        /** Writes take effect, but their responses are lost. */
        LOST_RESPONSES,
        /** For about half of the types, lists stop halfway and watches deliver nothing. */
        SLOW_LISTS
    }

    /** The types that change all the time, and that need no pass of the controllers. */
    private static final Set<ResourceType> AGENT_TYPES =
            Set.of(ResourceType.LEASES, ResourceType.VOLUME_GROUPS);

    private static final String TOKEN_PATH =
            "/api/v1/namespaces/portolan-system/serviceaccounts/portolan/token";

    final ClusterName name;
    final InMemoryStore store;
    final VirtualApi api;
    final KindCatalog kinds;

    /** This member's part of the round-trip time to each peer. */
    int latencyMillis = 5;

    /** The paths at which the API server answers 500. */
    final Set<String> brokenPaths = new HashSet<>();

    /** The time that a list of all pods takes. */
    Duration podListTime = Duration.ZERO;

    /** Whether its agent counts the pods. The leader does that for the third member. */
    boolean publishesSummary;

    /**
     * Whether it is hostile. It claims to reach every peer, and no invariant protects its objects.
     */
    boolean lies;

    final FederationClock clock;
    private final VirtualTimeMember cluster;
    private final ChangeCursor changes;
    private final Multiset<Fault> faults = HashMultiset.create();
    private Instant wakeAt = Instant.MIN;
    private Instant bootTime = Instant.EPOCH;
    private Instant lastContact = Instant.MIN;

    VirtualMember(ClusterName name, int number, FederationClock clock, Path directory) {
        this.name = name;
        this.clock = clock;
        publishesSummary = number != 3;
        var spec =
                new SimulatedMemberSpec(
                        name,
                        number,
                        CloudRegion.parse("aws/eu-central-1"),
                        List.of("eu-central-1a"),
                        List.of(NodeGroup.of("m6i.4xlarge", 1, 16, 64)),
                        List.of(
                                new StorageClassSpec(
                                        "gp3", "ebs.csi.aws.com", true, false, Bytes.ofGibi(100))));
        // UIDs derive from the time of creation, and that of kube-system identifies the cluster.
        cluster =
                new VirtualTimeMember(
                        spec,
                        directory.resolve(name.value()),
                        clock.instant().minusSeconds(number));
        store = cluster.store;
        changes = new ChangeCursor(store::state);
        kinds = new KindCatalog(KindRegistry.member(), store);
        var verbs =
                new VerbDispatcher(
                        store,
                        List.of(),
                        new DynamicAdmission(store, kinds),
                        TranslationAdmission.NONE,
                        true,
                        clock,
                        new Random(number));
        api =
                new VirtualApi(
                        store,
                        kinds,
                        verbs,
                        Stream.concat(
                                        new SimulatedMetricsServer(store, clock).routes().stream(),
                                        Stream.of(
                                                NonResourceRoute.of(
                                                        "POST",
                                                        TOKEN_PATH,
                                                        _ ->
                                                                ApiResponse.json(
                                                                        201,
                                                                        Json.tree(
                                                                                Map.of(
                                                                                        "status",
                                                                                        Map.of(
                                                                                                "token",
                                                                                                newToken())))))))
                                .toList(),
                        clock);
    }

    void step() {
        if (has(Fault.POWER_OFF)) {
            return;
        }
        boolean changed =
                changes.next().stream()
                        .map(event -> event.object().key())
                        .anyMatch(key ->
                                !AGENT_TYPES.contains(key.type())
                                        && !key.name().startsWith("portolan-summary"));
        if (changed || !clock.instant().isBefore(wakeAt)) {
            wakeAt = cluster.step(clock.instant()).orElse(Instant.MAX);
        }
    }

    /** Returns a token with the dates of a JSON Web Token. */
    String newToken() {
        Instant now = clock.instant();
        String claims =
                Json.tree(
                                Map.of(
                                        "iat",
                                        now.getEpochSecond(),
                                        "exp",
                                        now.plus(TokenRenewal.LIFETIME).getEpochSecond()))
                        .toString();
        return "header."
                + Base64.getUrlEncoder().encodeToString(claims.getBytes(StandardCharsets.UTF_8))
                + ".signature";
    }

    /** Returns false for an expired token from {@link #newToken}. */
    boolean accepts(String token) {
        return !token.startsWith("header.")
                || clock.instant().getEpochSecond()
                        < Document.parse(Base64.getUrlDecoder().decode(token.split("\\.", 3)[1]))
                                .at("exp")
                                .asLong();
    }

    void suffer(Fault fault, Duration duration) {
        faults.add(fault);
        clock.after(
                duration,
                () -> {
                    faults.remove(fault);
                    if (fault == Fault.POWER_OFF) {
                        bootTime = clock.instant();
                        cluster.afterPowerLoss(bootTime);
                    }
                });
    }

    /** Stops the agent's summaries, and slows the lists of pods that the leader needs instead. */
    void hidePodsFor(Duration listTime) {
        publishesSummary = false;
        podListTime = listTime;
    }

    boolean has(Fault fault) {
        return faults.contains(fault);
    }

    boolean hasJustBooted() {
        return bootTime.plusSeconds(1).isAfter(clock.instant());
    }

    void recordContact() {
        lastContact = clock.instant();
    }

    /** Returns false if no control node probes the member, as without its credentials. */
    boolean isProbed() {
        return lastContact
                .plus(MembersOptions.DEFAULTS.probeInterval().multipliedBy(2))
                .isAfter(clock.instant());
    }

    boolean isHealthy() {
        return faults.isEmpty();
    }

    boolean reachesPeers() {
        return !has(Fault.POWER_OFF) && !has(Fault.ISOLATED);
    }

    boolean reachesControl() {
        return reachesPeers() && !has(Fault.CUT_FROM_CONTROL);
    }

    Optional<StoredObject> get(ResourceKey key) {
        return store.state().get(key);
    }

    List<StoredObject> list(ResourceType type) {
        return store.state().list(type, Namespace.NONE);
    }

    /** Changes an object in the store, which costs far less than a request. */
    void update(StoredObject object, Consumer<ObjectNode> edit) {
        cluster.update(object, edit);
    }

    /** Like {@link #update}, but creates the object if it is missing. */
    void put(ResourceKey key, Consumer<ObjectNode> edit) {
        get(key).ifPresentOrElse(
                        object -> update(object, edit),
                        () -> {
                            ServedKind kind =
                                    KindRegistry.member().byType(key.type()).orElseThrow();
                            ObjectNode object =
                                    ObjectSkeleton.of(kind.apiVersion(), kind.kind(), key);
                            object.withObject("/metadata")
                                    .put("uid", name + "-" + store.revision())
                                    .put("creationTimestamp", clock.instant().toString());
                            edit.accept(object);
                            store.write(Write.create(key, Document.wrap(object)));
                        });
    }

    /** Deletes an object through the API, so that its finalizers apply. */
    void delete(ResourceKey key) {
        api.send(
                "DELETE",
                URI.create(KindRegistry.member().byType(key.type()).orElseThrow().pathOf(key)),
                "",
                "",
                "");
    }

    boolean reaches(VirtualMember peer) {
        return reachesPeers() && peer.reachesPeers();
    }
}
