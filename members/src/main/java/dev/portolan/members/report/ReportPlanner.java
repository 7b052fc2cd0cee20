package dev.portolan.members.report;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.apply.BodyCache;
import dev.portolan.members.apply.Intent;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.WorkloadReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans the store writes that bring the control cluster's status objects in line with the observed state of the member clusters. No I/O; not thread-safe.
 */
final class ReportPlanner {
    private static final long SERVICE_BYTES_PER_NAMESPACE = Runtime.getRuntime().maxMemory() / 32;

    private final BodyCache bodies;
    private final MembersOptions options;
    private final SetAsideEvents setAside;

    ReportPlanner(FederationUid federation, MembersOptions options, SetAsideEvents setAside) {
        this.setAside = setAside;
        this.bodies = new BodyCache(federation);
        this.options = options;
    }

    /**
 * Returns atomic transactions in the order in which they must be written.
 */
    List<List<Write>> plan(
            FederationPicture picture, Map<ClusterName, MemberView> views, Instant now) {
        bodies.startPass();
        List<List<Write>> transactions = new ArrayList<>();
        services(picture, views, now).forEach(write -> transactions.add(List.of(write)));
        var serving =
                new ServingRule(
                        picture.members().values().stream()
                                .map(FederationPicture.Member::cluster)
                                .toList(),
                        views,
                        options,
                        now);
        var placedTypes = AppliedTypes.placed(picture.intents());
        // Write MemberClusters before Placements: a pod's requests must leave its node's free
        // capacity before its reservation is released, or the scheduler could assign that capacity
        // twice.
        picture.members()
                .forEach((name, member) -> {
                    MemberView view = views.get(name);
                    if (view != null) {
                        Document stored = member.object().content();
                        ClusterStatus.next(
                                        stored,
                                        view,
                                        serving,
                                        placedTypes.getOrDefault(name, Set.of()),
                                        now)
                                .ifPresent(changed ->
                                        transactions.add(
                                                List.of(update(member.object(), changed))));
                    }
                });
        picture.placements()
                .values()
                .forEach(placed ->
                        setAside.isolate(
                                placed.object(),
                                () -> placement(picture, placed, views, now, transactions)));
        picture.statusTemplates()
                .forEach(template ->
                        setAside.isolate(
                                template,
                                () ->
                                        templateStatus(picture, template, views, now)
                                                .ifPresent(write ->
                                                        transactions.add(List.of(write)))));
        imports(picture, now).forEach(write -> transactions.add(List.of(write)));
        return transactions;
    }

    List<Write> services(
            FederationPicture picture, Map<ClusterName, MemberView> views, Instant now) {
        var budget = new ServiceReportBudget(SERVICE_BYTES_PER_NAMESPACE);
        List<Write> writes =
                ServiceDiff.writes(
                        picture.serviceObjects(), views, picture.members().keySet(), budget, now);
        for (Namespace namespace : budget.exceeded()) {
            Stream.concat(picture.serviceObjects().stream(), picture.exportObjects().stream())
                    .filter(object -> object.key().namespace().equals(namespace))
                    .findFirst()
                    .ifPresent(object ->
                            setAside.report(
                                    object,
                                    new DocumentException(
                                            "metadata.namespace",
                                            "its MemberServices exceed their share of the control"
                                                + " node's memory and cannot grow; delete Services,"
                                                + " or raise the Java heap size")));
        }
        return writes;
    }

    /**
 * Plans ServiceImports from stored objects only, so that an unreachable or not yet observed member does not remove any.
 */
    private List<Write> imports(FederationPicture picture, Instant now) {
        return ImportObjects.writes(
                picture.exportObjects(),
                picture.importObjects(),
                picture.exported(),
                picture.externalNames(),
                setAside,
                now);
    }

    private void placement(
            FederationPicture picture,
            FederationPicture.Placed placed,
            Map<ClusterName, MemberView> views,
            Instant now,
            List<List<Write>> transactions) {
        Intent intent = picture.intents().byKey().get(placed.workload());
        if (intent == null) {
            return;
        }
        Map<ClusterName, Boolean> upToDate = upToDate(picture, intent, views);
        PlacementStatus.next(
                        placed.object().content(),
                        placed.placement(),
                        placed.workload(),
                        views,
                        upToDate,
                        now)
                .ifPresent(changed -> transactions.add(List.of(update(placed.object(), changed))));
    }

    private Optional<Write> templateStatus(
            FederationPicture picture,
            StoredObject template,
            Map<ClusterName, MemberView> views,
            Instant now) {
        Intent placed = picture.intents().byKey().get(template.key());
        if (placed == null && !TemplateStatus.isAggregated(template.content())) {
            return Optional.empty();
        }
        Intent intent = placed == null ? new Intent(template, 0, Map.of()) : placed;
        Map<ClusterName, Boolean> upToDate = upToDate(picture, intent, views);
        boolean everywhere = !upToDate.isEmpty() && !upToDate.containsValue(false);
        return TemplateStatus.next(new StatusInput(intent, views, everywhere, now))
                .map(changed -> update(intent.template(), changed));
    }

    private Map<ClusterName, Boolean> upToDate(
            FederationPicture picture, Intent intent, Map<ClusterName, MemberView> views) {
        Map<ClusterName, Boolean> upToDate = new HashMap<>();
        intent.shares()
                .forEach((member, replicas) -> {
                    MemberView view = views.get(member);
                    FederationPicture.Member known = picture.members().get(member);
                    WorkloadReport report =
                            view == null ? null : view.workloads().get(intent.key());
                    upToDate.put(
                            member,
                            report != null
                                    && known != null
                                    && !picture.intents()
                                            .holds()
                                            .oversized()
                                            .contains(intent.key().namespace())
                                    && report.content().equals(digest(intent, known, replicas)));
                });
        return upToDate;
    }

    private String digest(Intent intent, FederationPicture.Member member, int replicas) {
        return Marks.content(
                bodies.body(intent, member.cluster().spec().storageClasses(), replicas));
    }

    private static Write update(StoredObject before, Document after) {
        ResourceKey key = before.key();
        return Write.update(key, after, before.revision());
    }
}
