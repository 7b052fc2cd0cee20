package dev.portolan.propagation.observe;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodIdentity;
import dev.portolan.members.summary.InventoryCollector;
import dev.portolan.members.summary.NodeSummary;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.RouteReference;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;
import dev.portolan.propagation.apply.ClaimRetention;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredState;
import dev.portolan.propagation.apply.MemberFacts;
import dev.portolan.propagation.apply.PodEvidence;
import dev.portolan.propagation.apply.RollingUpdate;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Derives the observed part of a {@link MemberView} from successive versions of a member cluster's
 * objects. It derives again only what the changed objects affect. No I/O; not thread-safe.
 */
final class MemberViewUpdater {
    /**
     * @param exports the federation-wide service exports
     * @param routes the Ingresses and routes to report
     * @param version the Kubernetes version from {@code /version}
     */
    record Input(
            MemberSnapshot snapshot,
            NodeSummary nodes,
            DesiredState desiredState,
            Map<ServiceRef, ExportSettings> exports,
            Set<ResourceKey> routes,
            Optional<Gateway> gateway,
            String version,
            Set<String> apis) {}

    private final ClusterName member;
    private final FederationUid federation;
    private final WorkloadRules rules;
    private final ToIntFunction<List<PodGroup>> readyLimit;
    private final AdoptableIndex adoptable;
    private final RouteReports routes;
    private final OrphanIndex orphans = new OrphanIndex();
    private final PodIndex pods = new PodIndex();
    private final UsedObjectIndex usedObjects = new UsedObjectIndex();
    private final InventoryCollector inventory = new InventoryCollector();

    /**
     * The top-level owners whose pods a Placement covers or could adopt. All others are foreign.
     */
    private final Set<ResourceKey> coveredOwners = new HashSet<>();

    private final SetMultimap<String, ResourceKey> eventsByUid = HashMultimap.create();
    private final Map<String, ResourceKey> managedByUid = new HashMap<>();
    private final SetMultimap<ServiceRef, ResourceKey> objectsByService = HashMultimap.create();

    private Input input =
            new Input(
                    MemberSnapshot.EMPTY,
                    NodeSummary.EMPTY,
                    DesiredState.EMPTY,
                    Map.of(),
                    Set.of(),
                    Optional.empty(),
                    "",
                    Set.of());
    private PersistentSet<Namespace> namespaces = PersistentSet.empty();
    private PersistentMap<ResourceKey, WorkloadReport> workloads = PersistentMap.empty();
    private PersistentMap<ResourceKey, Document> managedObjects = PersistentMap.empty();
    private PersistentMap<ResourceKey, Document> localObjects = PersistentMap.empty();
    private PersistentMap<ServiceRef, MemberService> services = PersistentMap.empty();
    private PersistentMap<ResourceKey, List<PodIdentity>> identities = PersistentMap.empty();
    private PersistentSet<ResourceKey> onCordonedNodes = PersistentSet.empty();
    private MemberFacts facts = MemberFacts.NONE;

    /**
     * @param readyLimit gives the maximum number of a workload's pods that a move may count as
     *     ready. If its answers change, a new updater is needed.
     */
    MemberViewUpdater(
            ClusterName member,
            FederationUid federation,
            WorkloadRules rules,
            ToIntFunction<List<PodGroup>> readyLimit) {
        this.member = member;
        this.federation = federation;
        this.readyLimit = readyLimit;
        this.rules = rules;
        adoptable = new AdoptableIndex(federation, rules);
        routes = new RouteReports(member);
    }

    WorkloadRules rules() {
        return rules;
    }

    /**
     * Returns the observation of a later version. After an exception, the updater must not be used
     * again.
     */
    MemberView.Observation next(Input next) {
        Input before = input;
        input = next;
        Set<ResourceKey> changed = next.snapshot().changedSince(before.snapshot());
        Set<ResourceKey> outdated = new HashSet<>(changed);
        Set<ServiceRef> outdatedServices =
                new HashSet<>(PersistentMap.changedKeys(before.exports(), next.exports()));
        changed.forEach(key -> index(key, before.snapshot().find(key), outdated, outdatedServices));

        PodIndex.Affected affected = pods.update(next.snapshot(), changed);

        outdated.addAll(affected.rootOwners());
        // The first observation covers all that the member has, so it skips the rest of the
        // federation.
        if (!before.snapshot().equals(MemberSnapshot.EMPTY)) {
            outdated.addAll(
                    PersistentMap.changedKeys(
                            before.desiredState().byKey(), next.desiredState().byKey()));
        }
        if (next.desiredState().control().isStale() != before.desiredState().control().isStale()) {
            outdated.addAll(managedObjects.keySet());
        }
        outdated.forEach(this::updateWorkload);
        for (ResourceKey pod : affected.pods()) {
            usedObjects.onPodChanged(
                    before.snapshot().findPods(pod), next.snapshot().findPods(pod));
            recount(pod);
        }

        if (!before.gateway().equals(next.gateway())) {
            outdatedServices.addAll(objectsByService.keySet());
        }
        outdatedServices.forEach(this::updateService);
        updateRoutes(before.routes(), changed, outdatedServices);
        facts =
                MemberFactsReader.next(
                        rules,
                        facts,
                        before.snapshot(),
                        next.snapshot(),
                        changed,
                        usedObjects.used(),
                        adoptable.replicas(),
                        orphans.workloads());
        return new MemberView.Observation(
                inventory.collect(
                        next.snapshot(),
                        next.nodes(),
                        pods::rootOwnerOf,
                        next.version(),
                        next.apis()),
                namespaces,
                workloads,
                managedObjects,
                localObjects,
                services,
                facts,
                onCordonedNodes,
                identities);
    }

    /**
     * Returns the pods of the last observation, by their top-level owner. The result is immutable.
     */
    Map<ResourceKey, List<PodGroup>> podsByWorkload() {
        return pods.byWorkload();
    }

    private void index(
            ResourceKey key,
            Optional<Document> before,
            Set<ResourceKey> outdated,
            Set<ServiceRef> outdatedServices) {
        Optional<Document> after = input.snapshot().find(key);
        inventory.onChanged(key);
        usedObjects.onChanged(key, before, after);
        adoptable.onStrayChanged(key, Optional.empty());
        adoptable.onChanged(key.type(), before, after);
        orphans.onChanged(key, after).ifPresent(outdated::add);
        managedObjects
                .find(key)
                .ifPresent(copy ->
                        PodRefusals.subjectsOf(key.type(), copy).forEach(managedByUid::remove));
        managedObjects = managedObjects.updated(key, input.snapshot().findManaged(key, federation));
        managedObjects
                .find(key)
                .ifPresent(copy ->
                        PodRefusals.subjectsOf(key.type(), copy)
                                .forEach(uid -> managedByUid.put(uid, key)));
        Function<Document, Stream<ServiceRef>> readers =
                object -> ServiceReports.readersOf(key, object);
        outdatedServices.addAll(reindex(objectsByService, key, before, after, readers));
        ResourceType type = key.type();
        if (type.equals(ResourceType.EVENTS)) {
            Function<Document, Stream<String>> subject =
                    event -> Stream.of(event.text("involvedObject", "uid"));
            reindex(eventsByUid, key, before, after, subject).stream()
                    .flatMap(uid -> Stream.ofNullable(managedByUid.get(uid)))
                    .forEach(outdated::add);
        } else if (type.equals(ResourceType.JOBS)) {
            after.or(() -> before).map(job -> managedByUid.get(job.uid())).ifPresent(outdated::add);
        } else if (type.equals(ResourceType.NAMESPACES)) {
            localObjects =
                    localObjects.updated(
                            key,
                            after.filter(namespace ->
                                    ManagedMetadata.isCreatedBy(namespace, federation)));
            namespaces =
                    namespaces.updated(
                            Namespace.of(key.name()),
                            after.filter(namespace -> !ObjectFields.isTerminating(namespace))
                                    .isPresent());
        } else if (MemberView.LOCAL_TYPES.contains(type)) {
            localObjects = localObjects.updated(key, after);
        }
    }

    /** Moves a key to the entries of its new version, and returns the old and the new entries. */
    private static <E> List<E> reindex(
            SetMultimap<E, ResourceKey> index,
            ResourceKey key,
            Optional<Document> before,
            Optional<Document> after,
            Function<Document, Stream<E>> entries) {
        List<E> oldEntries = before.stream().flatMap(entries).toList();
        List<E> newEntries = after.stream().flatMap(entries).toList();
        oldEntries.forEach(entry -> index.remove(entry, key));
        newEntries.forEach(entry -> index.put(entry, key));
        return Stream.concat(oldEntries.stream(), newEntries.stream()).toList();
    }

    private void recount(ResourceKey pod) {
        inventory.onForeignChanged(
                pod,
                input.snapshot()
                        .findPods(pod)
                        .filter(_ -> !coveredOwners.contains(pods.rootOwnerOf(pod))));
    }

    private void updateWorkload(ResourceKey key) {
        adoptable.onStrayChanged(
                key, managedObjects.find(key).filter(copy -> isUnknownToRestoredStore(key, copy)));
        orphans.update(key, input.desiredState(), member, input.snapshot());
        Map<ResourceKey, PodGroup> all = pods.ownedBy(key);
        boolean isOurs = !all.isEmpty() && hasOurPods(key);
        boolean isPlaced = isOurs && input.desiredState().byKey().containsKey(key);
        // The pods of other workloads are only counted, so a change of one visits no other.
        List<PodGroup> owned =
                isOurs || managedObjects.containsKey(key) ? List.copyOf(all.values()) : List.of();
        List<PodIdentity> addressed =
                isPlaced
                        ? owned.stream()
                                .flatMap(pod -> pod.identities().entrySet().stream())
                                .sorted(Map.Entry.comparingByKey())
                                .map(Map.Entry::getValue)
                                .toList()
                        : List.of();
        identities =
                addressed.isEmpty() ? identities.without(key) : identities.with(key, addressed);
        boolean isCovered = isPlaced || (!all.isEmpty() && isAdoptable(key));
        if (isCovered ? coveredOwners.add(key) : coveredOwners.remove(key)) {
            all.keySet().forEach(this::recount);
        }
        onCordonedNodes =
                onCordonedNodes.updated(
                        key,
                        owned.stream()
                                .anyMatch(pod ->
                                        pod.traits().binding() == PodGroup.Binding.CORDONED
                                                && !pod.isTerminating()));

        updateReport(key, owned, isOurs);
    }

    private void updateReport(ResourceKey key, List<PodGroup> owned, boolean isOurs) {
        List<PodGroup> running = owned.stream().filter(PodGroup::isScheduled).toList();
        // A StatefulSet that was scaled to zero only to keep its claims counts as deleted. Only its
        // remaining pods delay its start in another member.
        Optional<Document> copy = managedObjects.find(key);
        WorkloadReport report;
        if (copy.isPresent() && !wasGiven(key, copy.get())) {
            workloads = workloads.without(key);
            return;
        } else if (copy.isPresent() && !ClaimRetention.isStopped(copy.get())) {
            report =
                    WorkloadReport.of(
                            key,
                            copy.get(),
                            requestsOf(running),
                            PodGroup.count(running),
                            WorkloadReport.UnschedulablePods.among(owned));
        } else if (isOurs && !running.isEmpty()) {
            report = WorkloadReport.ofOrphanedPods(requestsOf(running), PodGroup.count(running));
        } else {
            workloads = workloads.without(key);
            return;
        }
        if (copy.isPresent()) {
            report = withPodFindings(report, key, copy.get(), owned);
            if (key.type().equals(ResourceType.DEPLOYMENTS) && !owned.isEmpty()) {
                report = report.withStaleReplicaSet(staleReplicaSet(key, report));
            }
            if (report.lacksRoom() && report.generationObserved()) {
                report = report.withSurplus(BlockingPod.findSurplus(copy.get(), owned));
            }
            report =
                    report.withEvidence(
                            new PodEvidence(
                                    key.type().equals(ResourceType.STATEFUL_SETS)
                                            && BlockingPod.hasOldPod(copy.get(), owned),
                                    key.type().equals(ResourceType.CRON_JOBS)
                                            && report.lacksRoom()
                                            && running.isEmpty()
                                            && hasNoReadyOrSucceededPod(copy.get())));
        }
        workloads = workloads.with(key, report);
    }

    /**
     * Returns true if a workload's object in the member is a copy that it was given, or if it is
     * deleted and may have been one.
     */
    private boolean hasOurPods(ResourceKey rootOwner) {
        Document copy = managedObjects.get(rootOwner);
        if (copy != null) {
            return wasGiven(rootOwner, copy);
        }
        DesiredState desired = input.desiredState();
        return input.snapshot()
                        .find(rootOwner)
                        .map(MemberViewUpdater::isTerminatingCopy)
                        .orElseGet(() -> input.snapshot().findPods(rootOwner).isEmpty())
                && (desired.byKey().containsKey(rootOwner)
                        ? desired.mayHaveRunIn(rootOwner, member)
                        : desired.hadPredecessorIn(rootOwner, member));
    }

    private static boolean isTerminatingCopy(Document object) {
        return ObjectFields.isTerminating(object)
                && !ManagedMetadata.contentDigest(object).isEmpty();
    }

    /**
     * Returns true for a workload that this federation could take over. Its pods do not count as
     * foreign load, because the Placement that adopts them must be able to reserve their capacity.
     */
    private boolean isAdoptable(ResourceKey rootOwner) {
        return adoptable.isStray(rootOwner)
                || input.snapshot().find(rootOwner).filter(adoptable::isAdoptable).isPresent();
    }

    /**
     * Returns false for a copy that the log does not account for, although no state was lost. Its
     * member may have forged it, so it gets no report, and affects no other member.
     */
    private boolean wasGiven(ResourceKey key, Document copy) {
        DesiredState desired = input.desiredState();
        // A Job's result is final, so a forged one must not lie in wait for its template.
        return (!desired.byKey().containsKey(key) && !JobOutcome.appliesTo(key.type()))
                || desired.membersOf(key).contains(member)
                || desired.control().isStale()
                || ManagedMetadata.predatesResume(copy, desired.control())
                || (ManagedMetadata.mayBeOfLostState(copy, desired.control())
                        && desired.mayHaveRunIn(key, member))
                || Removal.find(ManagedMetadata.templateOf(key, copy), desired.templates())
                        .flatMap(removal -> removal.causeIn(member))
                        .isPresent();
    }

    /** If such a workload is applied again, it is placed where it runs. */
    private boolean isUnknownToRestoredStore(ResourceKey key, Document copy) {
        DesiredState desired = input.desiredState();
        return !desired.byKey().containsKey(key)
                && (desired.control().isStale()
                        || ManagedMetadata.predatesResume(copy, desired.control()))
                && Removal.find(ManagedMetadata.templateOf(key, copy), desired.templates())
                        .isEmpty();
    }

    private static ResourceVector requestsOf(List<PodGroup> running) {
        try {
            return running.stream()
                    .map(group -> group.usage().times(group.count()))
                    .reduce(ResourceVector.ZERO, ResourceVector::plus);
        } catch (IllegalArgumentException | ArithmeticException e) {
            return ResourceVector.ZERO; // No nodes can hold that much.
        }
    }

    private WorkloadReport withPodFindings(
            WorkloadReport report, ResourceKey key, Document live, List<PodGroup> owned) {
        Optional<DesiredObject> desired = input.desiredState().byKey().find(key);
        var refusals =
                new PodRefusals(
                        PodRefusals.subjectsOf(key.type(), live)
                                .flatMap(uid -> eventsByUid.get(uid).stream())
                                .sorted()
                                .flatMap(event -> input.snapshot().find(event).stream())
                                .toList());
        boolean isStaged = desired.filter(DesiredObject::isStagedWorkload).isPresent();
        return desired.flatMap(DesiredObject::interpreter)
                .map(interpreter -> report.interpreted(interpreter, live, owned))
                .orElse(report)
                .withPodFindings(
                        refusals.find(key.type(), live, owned)
                                .filter(_ ->
                                        !key.type().equals(ResourceType.CRON_JOBS)
                                                || runsOf(live).noneMatch(PodRefusals::hasPods)),
                        Math.min(readyLimit.applyAsInt(owned), servingLimit(key, owned)),
                        isStaged
                                ? ContainerTrouble.of(live, owned, input.snapshot())
                                : ContainerTrouble.failureOf(live, owned, input.snapshot()))
                .withUnreadyOld(
                        RollingUpdate.appliesTo(key.type()) && report.replicas() > report.updated()
                                ? ContainerTrouble.countUnreadyOldPods(
                                        live, owned, input.snapshot())
                                : 0);
    }

    /** A status still counts a pod for a moment after a scale-down has stopped it. */
    private int servingLimit(ResourceKey key, List<PodGroup> owned) {
        if (!DesiredObject.SCALABLE_TYPES.contains(key.type()) || owned.isEmpty()) {
            return Integer.MAX_VALUE;
        }
        return pods.countStaying(key);
    }

    /** A Job that is not in the cache may have one. */
    private boolean hasNoReadyOrSucceededPod(Document cronJob) {
        return runsOf(cronJob)
                        .filter(job ->
                                job.at("status", "succeeded").asInt()
                                                + job.at("status", "ready").asInt()
                                        == 0)
                        .count()
                == cronJob.items("status", "active").size();
    }

    private Stream<Document> runsOf(Document cronJob) {
        return cronJob.items("status", "active").stream()
                .flatMap(run ->
                        input
                                .snapshot()
                                .find(
                                        new ResourceKey(
                                                ResourceType.JOBS,
                                                cronJob.namespace(),
                                                run.path("name").asText()))
                                .stream());
    }

    private Optional<ResourceKey> staleReplicaSet(ResourceKey deployment, WorkloadReport report) {
        if (!report.generationObserved() || report.updated() > 0) {
            return Optional.empty();
        }
        return pods.controllersOf(deployment)
                .filter(key -> input.snapshot().find(key).filter(report::isStalledBy).isPresent())
                .findFirst();
    }

    private void updateService(ServiceRef service) {
        Map<ResourceType, Map<ResourceKey, Document>> related = new HashMap<>();
        for (ResourceKey key : objectsByService.get(service)) {
            related.computeIfAbsent(key.type(), _ -> new HashMap<>())
                    .put(key, input.snapshot().find(key).orElseThrow());
        }
        var objects = new MemberSnapshot(related, true);
        Map<ServiceRef, MemberService> reports =
                ServiceReports.of(member, objects, input.exports(), input.gateway(), federation);
        services = services.updated(service, Optional.ofNullable(reports.get(service)));
    }

    private void updateRoutes(
            Set<ResourceKey> before, Set<ResourceKey> changed, Set<ServiceRef> changedServices) {
        Set<ResourceKey> outdated =
                new HashSet<>(PersistentSet.changedElements(before, input.routes()));
        outdated.addAll(Sets.intersection(changed, input.routes()));
        changed.forEach(key -> outdated.addAll(routes.readersOf(key)));
        changedServices.forEach(
                service -> outdated.addAll(routes.readersOf(service.key(ResourceType.SERVICES))));
        Map<ServiceRef, Boolean> readiness = new HashMap<>();
        Predicate<ServiceRef> isReady =
                backend -> readiness.computeIfAbsent(backend, this::isReady);
        Predicate<ServiceRef> isDrained =
                backend ->
                        services.find(backend)
                                .filter(report -> report.spec().drained())
                                .isPresent();
        for (ResourceKey route : outdated) {
            routes.forget(route);
            services =
                    services.updated(
                            RouteReference.reportedAs(route),
                            input.routes().contains(route)
                                    ? routes.report(route, input.snapshot(), isReady, isDrained)
                                    : Optional.empty());
        }
    }

    /** Returns true if a Service has a ready endpoint, or needs none. */
    private boolean isReady(ServiceRef service) {
        return objectsByService.get(service).stream()
                .flatMap(key -> input.snapshot().find(key).stream())
                .anyMatch(object ->
                        object.text("spec", "type").equals("ExternalName")
                                || object.items("endpoints").stream()
                                        .anyMatch(endpoint ->
                                                endpoint.at("/conditions/ready").asBoolean(true)));
    }
}
