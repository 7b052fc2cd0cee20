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
import dev.portolan.model.resource.ReadConsistency;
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
import java.util.function.Consumer;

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

    /** The fields of each member that the plan reads. Used only by {@link #observe}. */
    private final Map<ResourceKey, List<Object>> memberFields = new HashMap<>();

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
        if (event.type() == WatchEvent.Type.DELETED) {
            memberFields.remove(key);
        } else if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            List<Object> fields =
                    readMember(event.object())
                            .map(member ->
                                    List.<Object>of(
                                            AlertPlanner.isUsable(member),
                                            member.status().alerts()))
                            .orElse(List.of());
            if (fields.equals(memberFields.put(key, fields))) {
                return;
            }
        }
        enqueue.accept(ALL);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey all) {
        Instant now = clock.instant();
        List<AlertPolicy> policies = new ArrayList<>();
        for (StoredObject stored : list(ResourceType.ALERT_POLICIES)) {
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
        for (StoredObject stored : list(ResourceType.MEMBER_CLUSTERS)) {
            readMember(stored)
                    .ifPresent(member -> {
                        members.add(member);
                        objects.put(member.name(), stored);
                    });
        }
        ListMultimap<ClusterName, MemberAlert> plan =
                AlertPlanner.plan(policies, members, maxMembersPercent);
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
        if (!(store.write(Write.update(member.key(), content, member.revision()))
                instanceof WriteOutcome.Written)) {
            return false;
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
                                describe(alert)));
        return true;
    }

    private String describe(MemberAlert alert) {
        return alert.display()
                + switch (alert.state()) {
                    case Enforced -> " fires; actions: " + alert.actions().display();
                    case Reported -> " fires; the mode Enforce would " + alert.actions().display();
                    case Limited ->
                            " fires, but alerts.maxMembersPercent lets alerts take out only %d%% of the members; remaining actions: %s"
                                    .formatted(maxMembersPercent, alert.effective().display());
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

    private List<StoredObject> list(ResourceType type) {
        return store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items();
    }

    private static Optional<MemberCluster> readMember(StoredObject stored) {
        return ObjectFields.tryRead(stored.content(), MemberCluster::read);
    }
}
