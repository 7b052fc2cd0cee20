package dev.portolan.members.report;

import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes the writes that update the stored MemberServices from the leader's observations. A
 * MemberService holds the addresses and endpoints of one service in one member, for DNS and
 * imports. Pure.
 *
 * <p>An unreachable member keeps its MemberServices. Its conditions show the outage, and a
 * reporting failure must never leave a DNS name without addresses.
 */
final class MemberServiceDiff {
    static final String API_VERSION = "portolan.dev/v1alpha1";

    private MemberServiceDiff() {}

    /**
     * @param members all current members; the MemberServices of other clusters are deleted
     * @param drained the MemberServices that a failed rollout drains
     */
    static List<Write> writes(
            List<StoredObject> stored,
            Map<ClusterName, MemberView> views,
            Set<ClusterName> members,
            Set<ResourceKey> drained,
            ServiceReportBudget budget,
            Instant now) {
        Map<ResourceKey, MemberService> reportedByKey = reported(views, members, drained);
        List<Write> writes = new ArrayList<>();
        Map<ResourceKey, StoredService> storedByKey = new HashMap<>();
        for (StoredObject object : stored) {
            MemberService service;
            try {
                service = MemberService.read(object.content());
            } catch (DocumentException | IllegalArgumentException e) {
                // FederationSnapshot has logged the parse error. Replace the object with the
                // member's report.
                MemberService reported = reportedByKey.remove(object.key());
                if (reported != null) {
                    writes.add(
                            Write.update(
                                    object.key(),
                                    toDocument(
                                            object.key(),
                                            withServingSince(Optional.empty(), reported, now),
                                            now),
                                    object.revision()));
                }
                continue;
            }
            storedByKey.put(object.key(), new StoredService(object, service));
            budget.addStored(service);
            ClusterName cluster = service.spec().cluster();
            boolean observed = views.containsKey(cluster) && views.get(cluster).observed();
            if (!members.contains(cluster)
                    || (observed && !reportedByKey.containsKey(object.key()))) {
                writes.add(Write.delete(object.key(), object.revision()));
            }
        }
        reportedByKey.forEach((key, reported) -> {
            Optional<StoredService> before = Optional.ofNullable(storedByKey.get(key));
            MemberService service =
                    withServingSince(before.map(StoredService::service), reported, now);
            Optional<MemberService> old = before.map(StoredService::service);
            if (old.equals(Optional.of(service)) || !budget.tryReplace(old, service)) {
                return;
            }
            if (before.isEmpty()) {
                writes.add(Write.create(key, toDocument(key, service, now)));
            } else {
                StoredObject object = before.get().object();
                writes.add(
                        Write.update(
                                key,
                                object.content()
                                        .edit(root -> root.set("spec", Json.tree(service.spec()))),
                                object.revision()));
            }
        });
        return writes;
    }

    private static Map<ResourceKey, MemberService> reported(
            Map<ClusterName, MemberView> views,
            Set<ClusterName> members,
            Set<ResourceKey> drained) {
        Map<ResourceKey, MemberService> reportedByKey = new TreeMap<>();
        views.values().stream()
                .filter(view -> view.observed() && members.contains(view.member()))
                .forEach(view ->
                        view.services()
                                .values()
                                .forEach(service ->
                                        reportedByKey.put(
                                                MemberService.key(
                                                        service.namespace(),
                                                        service.spec().service(),
                                                        service.spec().cluster()),
                                                service)));
        drained.forEach(key ->
                reportedByKey.computeIfPresent(
                        key,
                        (_, service) ->
                                new MemberService(
                                        service.namespace(), service.spec().asDrained())));
        return reportedByKey;
    }

    private record StoredService(StoredObject object, MemberService service) {}

    /**
     * Sets {@code servingSince} to the time when the service began to have ready endpoints, or
     * clears it if there are none.
     */
    private static MemberService withServingSince(
            Optional<MemberService> before, MemberService reported, Instant now) {
        boolean wasServing =
                before.filter(previous -> previous.spec().readyEndpoints() > 0).isPresent();
        Optional<Instant> since =
                reported.spec().readyEndpoints() == 0
                        ? Optional.empty()
                        : wasServing ? before.get().spec().servingSince() : Optional.of(now);
        return new MemberService(reported.namespace(), reported.spec().withServingSince(since));
    }

    private static Document toDocument(ResourceKey key, MemberService service, Instant now) {
        return SystemObjects.create(API_VERSION, MemberService.KIND, key, now)
                .edit(root -> root.set("spec", Json.tree(service.spec())));
    }
}
