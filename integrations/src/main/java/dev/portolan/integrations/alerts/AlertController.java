package dev.portolan.integrations.alerts;

import com.google.common.collect.ListMultimap;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.cluster.AlertPolicy;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberAlert;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Expires alerts, and writes the plan of the {@link AlertPlanner} to the members' status. It has
 * one key, because the limit spans all members.
 */
public final class AlertController implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(AlertController.class);
    private static final ResourceKey ALL = ResourceKey.of(ResourceType.ALERT_POLICIES, "");
    private static final Duration BATCH_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final ResourceStore store;
    private final EventSink events;
    private final InstantSource clock;
    private final int maxMembersPercent;
    private final Instant leaderSince;

    // The members by their state, so that a run reads only those that an alert concerns.
    private final Set<ResourceKey> readable = ConcurrentHashMap.newKeySet();
    private final Set<ResourceKey> usable = ConcurrentHashMap.newKeySet();
    private final Set<ResourceKey> withAlerts = ConcurrentHashMap.newKeySet();

    private AlertController(
            ResourceStore store, EventSink events, InstantSource clock, int maxMembersPercent) {
        this.store = store;
        this.events = events;
        this.clock = clock;
        this.maxMembersPercent = maxMembersPercent;
        leaderSince = clock.instant();
    }

    /**
     * @param maxMembersPercent the share of the usable members that alerts may take out
     */
    public static Controller<ResourceKey> of(
            ResourceStore store, EventSink events, InstantSource clock, int maxMembersPercent) {
        return Controller.of(
                        "alerts",
                        Controller.Concurrency.PER_NAMESPACE,
                        _ -> new AlertController(store, events, clock, maxMembersPercent))
                .withBatchDelay(BATCH_DELAY)
                .withMaxBackoff(MAX_BACKOFF);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.ALERT_POLICIES, ResourceType.MEMBER_CLUSTERS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            Optional<MemberCluster> member =
                    readMember(event.object()).filter(_ -> event.type() != WatchEvent.Type.DELETED);
            boolean hasJoinedOrLeft = include(readable, key, member.isPresent());
            boolean changesLimit =
                    include(usable, key, member.filter(AlertPlanner::isUsable).isPresent());
            var _ =
                    include(
                            withAlerts,
                            key,
                            member.filter(found -> !found.status().alerts().isEmpty()).isPresent());
            if (!hasJoinedOrLeft
                    && !changesLimit
                    && !event.changes(object -> object.at("status", "alerts"))) {
                return;
            }
        }
        enqueue.accept(ALL);
    }

    /** Returns true if the set has changed. */
    private static boolean include(Set<ResourceKey> set, ResourceKey key, boolean belongs) {
        return belongs ? set.add(key) : set.remove(key);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey all) {
        Instant now = clock.instant();
        List<AlertPolicy> policies = new ArrayList<>();
        for (StoredObject stored : store.listLocal(ResourceType.ALERT_POLICIES, Namespace.NONE)) {
            policies.add(expire(stored, now));
        }
        if (!updateMembers(policies)) {
            return ReconcileResult.RETRY;
        }
        return policies.stream()
                .flatMap(policy ->
                        policy.status().firing().stream().map(entry -> expiryOf(entry, policy)))
                .filter(now::isBefore)
                .min(Comparator.naturalOrder())
                .map(next -> ReconcileResult.after(Duration.between(now, next)))
                .orElse(ReconcileResult.DONE);
    }

    /**
     * Returns the policy as it is stored afterwards. A write that wins against this one may be a
     * refresh, and causes another run.
     */
    private AlertPolicy expire(StoredObject stored, Instant now) {
        AlertPolicy policy = AlertPolicy.read(stored.content());
        List<AlertPolicy.Firing> live =
                policy.status().firing().stream()
                        .filter(entry -> expiryOf(entry, policy).isAfter(now))
                        .toList();
        if (live.size() == policy.status().firing().size()
                || !(store.write(FiringAlerts.write(stored, live))
                        instanceof WriteOutcome.Written)) {
            return policy;
        }
        report(
                stored,
                EventSink.Severity.Warning,
                "AlertExpired",
                "an alert has ended, because Alertmanager did not repeat it for "
                        + policy.spec().expireAfter()
                        + "; unless it is silenced, check Alertmanager and its repeat_interval");
        return new AlertPolicy(policy.name(), policy.spec(), new AlertPolicy.Status(live));
    }

    /**
     * Returns false after a conflict. Members return before others go, so the limit holds at every
     * revision.
     */
    private boolean updateMembers(List<AlertPolicy> policies) {
        Map<ClusterName, StoredObject> objects = new HashMap<>();
        List<MemberCluster> members = new ArrayList<>();
        Stream<ResourceKey> named =
                policies.stream()
                        .flatMap(policy -> policy.status().firing().stream())
                        .map(alert -> MemberCluster.key(alert.member()));
        for (StoredObject stored :
                Stream.concat(named, withAlerts.stream())
                        .distinct()
                        .sorted()
                        .flatMap(key -> store.getLocal(key).stream())
                        .toList()) {
            readMember(stored)
                    .ifPresent(member -> {
                        members.add(member);
                        objects.put(member.name(), stored);
                    });
        }
        ListMultimap<ClusterName, MemberAlert> plan =
                AlertPlanner.plan(
                        policies,
                        members,
                        new AlertPlanner.Limit(
                                readable.size() * maxMembersPercent / 100,
                                usable.size() * maxMembersPercent / 100));
        members.sort(
                Comparator.comparing(member -> AlertPlanner.takesOut(plan.get(member.name()))));
        for (MemberCluster member : members) {
            List<MemberAlert> alerts = plan.get(member.name());
            if (!alerts.equals(member.status().alerts())
                    && !update(
                            Objects.requireNonNull(objects.get(member.name())),
                            member.status().alerts(),
                            alerts)) {
                return false;
            }
        }
        return true;
    }

    private boolean update(StoredObject member, List<MemberAlert> before, List<MemberAlert> after) {
        Document content =
                member.content()
                        .edit(root -> root.withObject("/status").set("alerts", Json.array(after)));
        if (!(store.write(Write.replace(member, content)) instanceof WriteOutcome.Written)) {
            return false;
        }
        if (!after.isEmpty()) {
            withAlerts.add(member.key()); // The next run may start before the watch reports this.
        }
        before.stream()
                .filter(old ->
                        after.stream().noneMatch(alert -> alert.policy().equals(old.policy())))
                .forEach(old ->
                        report(
                                member,
                                EventSink.Severity.Normal,
                                "AlertEnded",
                                old.display() + " no longer applies"));
        after.stream()
                .filter(alert -> !before.contains(alert))
                .forEach(alert ->
                        report(
                                member,
                                EventSink.Severity.Warning,
                                "Alert" + alert.state(),
                                describe(alert, member.key())));
        return true;
    }

    private String describe(MemberAlert alert, ResourceKey member) {
        String obstacle =
                usable.contains(member)
                        ? "alerts.maxMembersPercent lets alerts take out only "
                                + maxMembersPercent
                                + "% of the members"
                        : "the member is lost or drained already";
        return alert.display()
                + switch (alert.state()) {
                    case Enforced -> " fires; actions: " + alert.actions().display();
                    case Reported -> " fires; the mode Enforce would " + alert.actions().display();
                    case Limited ->
                            " fires, but "
                                    + obstacle
                                    + "; remaining actions: "
                                    + alert.effective().display();
                };
    }

    private void report(
            StoredObject object, EventSink.Severity severity, String reason, String message) {
        LOG.info(
                "event=alert object=\"{}\" reason={} message=\"{}\"",
                object.key(),
                reason,
                message);
        events.record(object, severity, reason, message);
    }

    private Instant expiryOf(AlertPolicy.Firing entry, AlertPolicy policy) {
        return FiringAlerts.expiryOf(entry, policy.spec().lifetime(), leaderSince);
    }

    private static Optional<MemberCluster> readMember(StoredObject stored) {
        return ObjectFields.tryRead(stored.content(), MemberCluster::read);
    }
}
