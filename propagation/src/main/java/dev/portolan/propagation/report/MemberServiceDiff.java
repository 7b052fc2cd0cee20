package dev.portolan.propagation.report;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.SystemObjects;
import dev.portolan.model.resource.Write;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.observe.MemberView;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Computes the write that updates one stored MemberService from the leader's observations. A
 * MemberService holds the addresses and endpoints of one service in one member, for DNS and
 * imports. Pure.
 *
 * <p>An unreachable member keeps its MemberServices. Its conditions show the outage, and a
 * reporting failure must never leave a DNS name without addresses.
 */
final class MemberServiceDiff {

    private MemberServiceDiff() {}

    /**
     * @param content the report to store; empty for a delete
     */
    record Change(Write write, Optional<MemberService> content) {}

    /**
     * @param members all current members; the MemberServices of other clusters are deleted
     * @param admit returns the part of a member's report that counts
     * @param isDrained whether a failed rollout drains the service in its member
     */
    static Optional<Change> next(
            ResourceKey key,
            Optional<StoredObject> stored,
            Map<ClusterName, MemberView> views,
            Set<ClusterName> members,
            Function<MemberService, Optional<MemberService>> admit,
            boolean isDrained,
            Instant now) {
        Optional<MemberService> before = stored.flatMap(MemberServiceDiff::read);
        Optional<MemberService> reported =
                reported(key, views, members)
                        .flatMap(admit)
                        .map(service ->
                                isDrained
                                        ? new MemberService(
                                                service.namespace(),
                                                service.spec().withDrained(true))
                                        : service)
                        .map(service -> withResolvedAddresses(before, service))
                        .map(service -> withServingSince(before, service, now));
        if (reported.isEmpty()) {
            return before.map(service -> service.spec().cluster())
                    .filter(cluster ->
                            !members.contains(cluster)
                                    || (views.containsKey(cluster)
                                            && views.get(cluster).observed()))
                    .map(_ ->
                            new Change(
                                    Write.delete(key, stored.orElseThrow().revision()),
                                    Optional.empty()));
        }
        MemberService service = reported.get();
        if (reported.equals(before)) {
            return Optional.empty();
        }
        Document base =
                before.isEmpty()
                        ? SystemObjects.create(
                                ResourceType.INTERNAL_API_VERSION, MemberService.KIND, key, now)
                        : stored.orElseThrow().content();
        Document content = base.edit(root -> root.set("spec", Json.tree(service.spec())));
        return Optional.of(new Change(Write.createOrUpdate(key, content, stored), reported));
    }

    /**
     * Returns the stored report; empty if it is unreadable, so that the member's report replaces
     * it.
     */
    static Optional<MemberService> read(StoredObject object) {
        return ObjectFields.tryRead(object.content(), MemberService::read);
    }

    /** Finds the service and the member that {@link MemberService#key} has joined. */
    private static Optional<MemberService> reported(
            ResourceKey key, Map<ClusterName, MemberView> views, Set<ClusterName> members) {
        int dot = key.name().lastIndexOf('.');
        var service = new ServiceRef(key.namespace(), key.name().substring(0, Math.max(0, dot)));
        return ClusterName.tryParse(key.name().substring(dot + 1))
                .filter(members::contains)
                .map(views::get)
                .map(view -> view.services().get(service));
    }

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

    /** Keeps the addresses that the {@link LoadBalancerResolver} has written. */
    private static MemberService withResolvedAddresses(
            Optional<MemberService> before, MemberService reported) {
        return before.filter(previous ->
                        !Collections.disjoint(
                                previous.spec().loadBalancerHosts(),
                                reported.spec().loadBalancerHosts()))
                .map(previous ->
                        new MemberService(
                                reported.namespace(),
                                reported.spec()
                                        .withGatewayAddresses(previous.spec().gatewayAddresses())))
                .orElse(reported);
    }
}
