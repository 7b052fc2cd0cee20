package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import com.google.common.collect.Sets;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.chaos.e2e.CommandResult;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.fixture.LabLayout;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Plays one {@link PacedHistory} on the running lab, and fails at the first difference from the
 * simulation.
 */
final class LabReplay implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /**
     * The time that the lab may take to agree. It exceeds the default toleration of an unreachable
     * member.
     */
    private static final Duration TIMEOUT =
            Duration.ofSeconds(Long.getLong("portolan.e2e.patience", 420));

    /**
     * The time for which the last agreement must hold. A late effect of an earlier act shows at the
     * next rest.
     */
    private static final Duration FINAL_REST = Duration.ofSeconds(35);

    /** The time in which the leader's lease tells the members of its latest writes. */
    private static final Duration LEASE_RENEWAL = Duration.ofSeconds(12);

    /**
     * The age of all pods before an outage that moves replicas. When these return, a ReplicaSet
     * stops the newer pods only if the ages differ by a power of two (KEP-2185).
     */
    private static final Duration POD_AGE = Duration.ofSeconds(150);

    private final LabControlApi control;
    private final Map<String, LabApi> members = new TreeMap<>();
    private final LabVolumes volumes = new LabVolumes(members);
    private final List<RecordingEndpoint.Request> requests = new ArrayList<>();
    private final Operator operator;
    private final Observer observer;
    private final Path directory;
    private final List<String> backups = new ArrayList<>();

    LabReplay(Path directory) throws IOException {
        this.directory = directory;
        control = new LabControlApi(directory.resolve("control.sock"));
        for (String member : Manifests.MEMBERS) {
            members.put(
                    member,
                    new LabApi(
                            LabLayout.clusterDirectory(member).resolve("admin.kubeconfig"),
                            KindRegistry.member(),
                            directory.resolve(member + ".sock")));
        }
        var endpoint = new RecordingEndpoint(control, requests);
        operator = new Operator(() -> endpoint, new UserIntent(), new Trace(new FederationClock()));
        observer = new Observer(control::list, member -> members.get(member)::list);
    }

    /** Runs {@code scripts/lab}. */
    static void lab(String... arguments) {
        CommandResult.run(Lists.asList("../scripts/lab", arguments), "").success();
    }

    /** Removes what an earlier history has left, whether or not it passed. */
    void reset() {
        Manifests.MEMBERS.forEach(member -> Manifests.of(member).forEach(operator::apply));
        List<ResourceKey> namespaces =
                Observer.NAMESPACES.stream()
                        .map(namespace -> ResourceKey.of(ResourceType.NAMESPACES, namespace.name()))
                        .toList();
        await().untilAsserted(() -> {
            if (isPaused()) {
                operator.request("overrule", Manifests.MEMBERS);
                operator.request("paused", false);
            }
            assertThat(isPaused()).as("paused").isFalse();
        });
        for (ServedKind kind : KindRegistry.federation().kinds()) {
            if (!kind.namespaced() && !kind.isReview()) {
                control.list(kind.type()).stream()
                        .map(StoredObject::key)
                        .filter(key -> RandomActs.GENERATED_NAMES.contains(key.name()))
                        .forEach(control::deleteIfPresent);
            }
        }
        deleteAll(List.of(control), namespaces);
        deleteAll(members.values(), namespaces);
        control.deleteIfPresent(
                ResourceKey.of(ResourceType.REPLICATION_POLICIES, Manifests.PROTECTED.name()));
    }

    private static void deleteAll(Collection<LabApi> clusters, List<ResourceKey> keys) {
        clusters.forEach(cluster -> keys.forEach(cluster::deleteIfPresent));
        await().untilAsserted(() ->
                clusters.forEach(
                        cluster -> keys.forEach(key -> assertThat(cluster.get(key)).isEmpty())));
    }

    void play(List<PacedHistory.Step> steps) throws InterruptedException {
        for (int index = 0; index < steps.size(); index++) {
            PacedHistory.Step step = steps.get(index);
            String title = "act " + index + ", " + step.act();
            System.out.println(title);
            requests.clear();
            perform(step);
            assertThat(requests)
                    .map(RecordingEndpoint.Request::outcome)
                    .as(title)
                    .isEqualTo(
                            Lists.transform(step.requests(), RecordingEndpoint.Request::outcome));
            Thread.sleep(step.pause());
            if (step.facts().isPresent()) {
                awaitAgreement(
                        title,
                        index,
                        step.facts().get(),
                        index == steps.size() - 1 ? FINAL_REST : POLL_INTERVAL);
            }
        }
    }

    private void awaitAgreement(String title, int index, Set<String> expected, Duration rest) {
        await().atMost(TIMEOUT.plus(rest))
                .during(rest)
                .untilAsserted(() -> {
                    operator.get(Manifests.PROTECTED).ifPresent(volumes::recordStatus);
                    Set<String> facts = observer.facts(index, volumes.scan());
                    String difference =
                            "%s%nonly simulated: %s%nonly on the lab: %s%n"
                                    .formatted(
                                            title,
                                            Sets.difference(expected, facts),
                                            Sets.difference(facts, expected));
                    Files.writeString(LabLayout.HOME.resolve("difference"), difference);
                    assertThat(facts).withFailMessage(() -> difference).isEqualTo(expected);
                    volumes.checkWrites();
                });
    }

    private static ConditionFactory await() {
        // A volume can vanish during a scan.
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .ignoreException(NoSuchFileException.class);
    }

    private void perform(PacedHistory.Step step) throws InterruptedException {
        switch (step.act()) {
            case Act.Apply(String name) -> Manifests.of(name).forEach(operator::apply);
            case Act.Create(Document object) -> operator.create(object);
            case Act.Edit edit -> operator.edit(edit);
            case Act.Delete(ResourceKey key) -> operator.delete(key);
            case Act.UnlabelMembers() -> Manifests.MEMBERS.forEach(operator::unlabel);

            case Act.Approve() -> operator.approveRemovals();
            // These requests name no UID or revision, so they fit both sides.
            case Act.Recover _,
                    Act.Pause _,
                    Act.TakeOver _,
                    Act.Resume _,
                    Act.Overrule _,
                    Act.AdoptStrays _ ->
                    step.requests()
                            .forEach(request ->
                                    operator.send(
                                            request.method(), request.path(), request.body()));
            case Act.DeleteStrays(String member, boolean byName) ->
                    operator.deleteStrays(new ClusterName(member), byName);
            case Act.BackUp() -> {
                Thread.sleep(
                        control.list(ResourceType.REMOVALS).isEmpty()
                                ? LEASE_RENEWAL
                                : PacedHistory.REMOVAL_WAIT);
                backups.addFirst(directory.resolve("backup-" + backups.size()).toString());
                lab("backup", backups.getFirst());
            }
            case Act.Restore(int age) -> replaceLeader("restore", backup(age));
            case Act.RollBackDisks(int age) -> replaceLeader("roll-back", backup(age));
            case Act.Rehearse(int age, int seconds) ->
                    lab("rehearse", backup(age), Integer.toString(seconds));
            case Act.ChangeLeader(int secondsWithout) -> {
                replaceLeader("stop", "control-1");
                Thread.sleep(Duration.ofSeconds(secondsWithout));
                lab("start", "control-1");
            }
            case Act.Outage outage -> {
                if (outage.seconds() >= PacedHistory.LONG_OUTAGE_SECONDS) {
                    awaitOldPods();
                }
                setFault(outage, true);
                try {
                    Thread.sleep(Duration.ofSeconds(outage.seconds()));
                } finally {
                    setFault(outage, false);
                }
            }
            default -> throw new IllegalArgumentException("the lab cannot play " + step.act());
        }
    }

    private void awaitOldPods() throws InterruptedException {
        Instant newest =
                members.values().stream()
                        .flatMap(member -> member.list(ResourceType.PODS).stream())
                        .filter(pod ->
                                Observer.NAMESPACES.contains(pod.key().namespace())
                                        && pod.content().labels().containsKey("pod-template-hash"))
                        .flatMap(pod -> pod.content().createdAt().stream())
                        .max(Comparator.naturalOrder())
                        .orElse(Instant.EPOCH);
        Thread.sleep(Duration.between(Instant.now(), newest.plus(POD_AGE)));
    }

    private static void replaceLeader(String... command) throws InterruptedException {
        Thread.sleep(LEASE_RENEWAL);
        lab(command);
    }

    private static void setFault(Act.Outage outage, boolean isOn) {
        switch (outage.fault()) {
            case POWER_OFF -> lab(isOn ? "stop" : "start", outage.member());
            case ISOLATED -> lab(isOn ? "cut" : "heal", outage.member());
            case CUT_FROM_CONTROL ->
                    lab(
                            "shell",
                            "iptables",
                            isOn ? "-A" : "-D",
                            "OUTPUT",
                            "-d",
                            LabControlApi.addressOf(outage.member()),
                            "-j",
                            "DROP");
            default -> throw new IllegalArgumentException("the lab cannot play " + outage);
        }
    }

    private String backup(int age) {
        return backups.get(Math.min(age, backups.size() - 1));
    }

    private boolean isPaused() {
        return ControlState.of(control.get(ControlState.KEY)).isPaused();
    }

    @Override
    public void close() {
        control.close();
        members.values().forEach(LabApi::close);
    }
}
