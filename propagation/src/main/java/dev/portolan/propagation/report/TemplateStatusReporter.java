package dev.portolan.propagation.report;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.placement.UnhealthyMember;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.OrphanFinalizer;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Writes the status of one template and of its Placement. Every write has a revision precondition.
 */
public final class TemplateStatusReporter implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(TemplateStatusReporter.class);

    /** The first observation of a member without a copy wakes no template. */
    private static final Duration ORPHAN_CHECK_INTERVAL = Duration.ofSeconds(2);

    /** A refusal depends on the member's nodes, whose changes wake no template. */
    private static final Duration REFUSAL_CHECK_INTERVAL = Duration.ofSeconds(10);

    /** No storage quota refuses a status, so this bounds what the members add to a template. */
    private static final int MAX_STATUS_BYTES = 128 << 10;

    private final LeaderContext leader;
    private final StatusCheck check;
    private final SkippedObjectReporter setAside;

    public TemplateStatusReporter(LeaderContext leader, StatusCheck check) {
        this.leader = leader;
        this.check = check;
        setAside = leader.newSkippedObjectReporter(LOG);
    }

    @Override
    public List<Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        return List.of(
                leader.feed()
                        .subscribe(change ->
                                AffectedTemplates.by(change, leader.reportedViews().all())
                                        .forEach(enqueue)),
                leader.reportedViews()
                        .subscribe(change ->
                                leader.feed()
                                        .current()
                                        .ifPresent(snapshot ->
                                                AffectedTemplates.by(change, snapshot)
                                                        .forEach(enqueue))));
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        return leader.withSnapshot(snapshot -> reconcile(key, snapshot));
    }

    @Override
    public Iterator<ResourceKey> auditedKeys(List<ResourceKey> reconciled) {
        FederationSnapshot snapshot = leader.feed().current().orElse(FederationSnapshot.EMPTY);
        return List.copyOf(snapshot.intents().byKey().keySet()).iterator();
    }

    private ReconcileResult reconcile(ResourceKey key, FederationSnapshot snapshot) {
        Instant now = leader.clock().instant();
        if (snapshot.intents().orphansPods(key)) {
            return mayHaveCopies(key, snapshot, leader.reportedViews().all())
                    ? ReconcileResult.after(ORPHAN_CHECK_INTERVAL)
                    : ReconcileResult.write(
                            List.of(
                                    OrphanFinalizer.remove(
                                            snapshot.objects().find(key).orElseThrow())));
        }
        Set<ClusterName> members = new HashSet<>(snapshot.intents().membersOf(key));
        snapshot.placementOf(key).stream()
                .flatMap(ControlConditions::membersOf)
                .forEach(members::add);
        Map<ClusterName, MemberView> views = leader.reportedViews().viewsOf(key, members);
        Optional<Duration> delay = FirstStatusRule.delay(key, snapshot, views, now);
        if (delay.isPresent()) {
            return ReconcileResult.after(delay.get());
        }
        var planner = new TemplateStatusPlanner(snapshot, views, leader.federation(), now);
        List<Write> writes = planner.plan(key, this::isStorable);
        if (writes.stream().anyMatch(write -> leader.isOutdated(snapshot, write.key()))) {
            return ReconcileResult.DONE;
        }
        ApplicationFailover.Result failover = planner.failover(key);
        failover.newlyFailed().forEach(member -> report(key, member));
        ReconcileResult result = ReconcileResult.write(writes);

        Stream<Instant> retries =
                snapshot.placementOf(key).stream()
                        .flatMap(placement -> placement.status().clusters().stream())
                        .flatMap(status -> status.refusal().stream())
                        .map(_ -> now.plus(REFUSAL_CHECK_INTERVAL));
        return Stream.concat(retries, failover.recheckAt().stream())
                .filter(now::isBefore)
                .min(Comparator.naturalOrder())
                .map(time -> result.againAfter(Duration.between(now, time)))
                .orElse(result);
    }

    private boolean isStorable(StoredObject template, Document next) {
        var status =
                Document.wrap(Json.mapper().createObjectNode().set("status", next.at("status")));
        Optional<String> problem =
                status.toBytes().length > MAX_STATUS_BYTES
                        ? Optional.of("it exceeds " + (MAX_STATUS_BYTES >> 10) + " KiB")
                        : check.problem(template.key().type(), status);
        problem.ifPresent(why ->
                setAside.report(
                        template,
                        new DocumentException(
                                "status", "the members' report is not stored: " + why)));
        return problem.isEmpty();
    }

    private void report(ResourceKey key, UnhealthyMember member) {
        String why =
                "no replica has stayed ready in %s since %s, so its replicas move if another member can take them"
                        .formatted(
                                member.cluster(), member.since().truncatedTo(ChronoUnit.SECONDS));
        LOG.info(
                "event=application-unhealthy member={} object=\"{}\" why=\"{}\"",
                member.cluster(),
                key,
                why);
        leader.warn(new CopyKey(member.cluster(), key), "UnhealthyInMember", why);
    }

    private static boolean mayHaveCopies(
            ResourceKey key, FederationSnapshot snapshot, Map<ClusterName, MemberView> views) {
        TemplateRef template = TemplateRef.of(snapshot.objects().find(key).orElseThrow());
        Predicate<@Nullable Document> isCopy =
                copy -> copy != null && ManagedMetadata.templateOf(key, copy).equals(template);
        return snapshot.desired(key).isPresent()
                || snapshot.members().keySet().stream()
                        .map(views::get)
                        .anyMatch(view ->
                                view == null
                                        || !view.observed()
                                        || isCopy.test(view.managedObjects().get(key)));
    }
}
