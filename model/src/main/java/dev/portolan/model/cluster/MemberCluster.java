package dev.portolan.model.cluster;

import dev.portolan.model.quantity.Decimal;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A Kubernetes cluster that belongs to the federation ({@code portolan.dev/v1alpha1
 * MemberCluster}).
 */
public record MemberCluster(
        ClusterName name, Map<String, String> labels, Spec spec, Status status) {
    public static final String KIND = "MemberCluster";

    /** Condition type: the control cluster can observe and change the member. */
    public static final String READY = "Ready";

    /** Condition type: False while the objects of a new member are read, and then absent. */
    public static final String LISTED = "Listed";

    /** Condition type: the agent's summary of nodes and pods is fresh and valid. */
    public static final String SUMMARY_ACCEPTED = "SummaryAccepted";

    /** Condition type: the member's agent renews its heartbeat. */
    public static final String AGENT_READY = "AgentReady";

    /**
     * Condition type: the member's pods still serve traffic, even if the control cluster cannot
     * reach its API. Only False starts a failover. Absent until the member has been Ready once.
     */
    public static final String SERVING = "Serving";

    public MemberCluster {
        labels = ImmutableCopy.of(labels);
    }

    /**
     * The connection settings and topology, written by the operator.
     *
     * @param endpoint the URL of the cluster's API server, such as https://10.0.0.1:6443. Optional
     *     if the Secret has a kubeconfig
     * @param credentialsRef the Secret with the credentials: either kubeconfig alone, or ca.crt
     *     together with token or with tls.crt and tls.key. With the key vault-path, Vault supplies
     *     them
     * @param provider the infrastructure provider, such as aws. Spread rules and selectors use it
     * @param region the region, such as eu-central-1. Spread rules and selectors use it
     * @param zones the availability zones that the cluster spans
     * @param taints taints that repel workloads whose policy does not tolerate them
     * @param storageClasses the federation's storage class names mapped to the cluster's
     * @param gateway the entry point for other members' traffic and latency probes
     * @param networks the CIDRs whose DNS clients count as inside this cluster, such as
     *     10.40.0.0/16
     * @param costPerCoreHour the price of one core for one hour, in the same currency for all
     *     members. Policies can score clusters by it
     * @param carbonIntensity grams of carbon dioxide equivalent per kWh. Defaults to the mean for
     *     the cloud region
     * @param podNetwork the name of the pod network. Clusters with the same value reach each
     *     other's pods without a gateway. Java: empty for an isolated network
     * @param mode Push: the control cluster connects to the API server. Pull: the agent connects to
     *     the control cluster
     * @param volumeGateImage the image of the init container that fences protected workloads. A
     *     change restarts those workloads, so `portolan join --volumes` keeps it while the member
     *     has protected volumes. Java: empty if the member has no volume agent
     * @param suspend whether to hold back all writes and deletes of copies in this cluster, and to
     *     place no new replicas there. Service imports and fencing continue
     * @param nodeGroups the node groups that the cluster's node autoscaler may extend. The nodes
     *     that they may still gain count as capacity
     * @param managedGateway present if Portolan runs a gateway in this cluster. `portolan join
     *     --gateway managed` sets it
     * @param serviceMesh the service mesh for which this member's imports are also published
     * @param componentSource with Member, the leader adds and removes managedGateway and
     *     volumeGateImage as status.agent.installed says. If it is absent, `portolan join` sets
     *     Member for a cluster with the agent's Helm chart. Java: empty means {@link
     *     ComponentSource#Spec}
     */
    public record Spec(
            @OpenApi(pattern = "^https?://[^/]+/?$") String endpoint,
            Optional<SecretReference> credentialsRef,
            String provider,
            String region,
            @OpenApi(set = true) List<String> zones,
            @OpenApi(keys = {"key", "effect"}) List<Taint> taints,
            Map<String, String> storageClasses,
            Optional<Gateway> gateway,
            @OpenApi(set = true) List<String> networks,
            Optional<Decimal> costPerCoreHour,
            Optional<Decimal> carbonIntensity,
            String podNetwork,
            @Defaulted ConnectionMode mode,
            String volumeGateImage,
            boolean suspend,
            @OpenApi(maxItems = 32, keys = "name") List<NodeGroup> nodeGroups,
            Optional<ManagedGateway> managedGateway,
            Optional<ServiceMesh> serviceMesh,
            Optional<ComponentSource> componentSource) {
        public Spec {
            nodeGroups = List.copyOf(nodeGroups);
            if (nodeGroups.size() > NodeGroup.MAX_GROUPS) {
                throw new IllegalArgumentException(
                        "a member may have at most " + NodeGroup.MAX_GROUPS + " nodeGroups");
            }
            if (endpoint.isEmpty() && credentialsRef.isEmpty()) {
                throw new IllegalArgumentException(
                        "a member needs an endpoint, such as https://10.0.0.1:6443, or a"
                                + " credentialsRef to a Secret with a kubeconfig");
            }
            zones = List.copyOf(zones);
            taints = List.copyOf(taints);
            storageClasses = ImmutableCopy.of(storageClasses);
            networks = List.copyOf(networks);

            mode = mode == null ? ConnectionMode.Push : mode;
        }
    }

    /**
     * The observed state of the member.
     *
     * @param conditions the cluster's conditions. Ready shows whether the control cluster can reach
     *     it
     * @param kubernetesVersion the version that the cluster's API server reports
     * @param apis the kinds that the cluster serves, such as apps/v1/Deployment. Java: {@code
     *     v1/Kind} for the core group
     * @param nodeShapes the cluster's nodes, grouped by allocatable and free resources. Java: free
     *     capacity accounts for all running pods, whether or not Portolan placed them
     * @param allocatable the total allocatable resources of the ready nodes. Java: tainted nodes
     *     count too
     * @param foreign the resources used by pods that belong to no Placement
     * @param storage the cluster's storage classes
     * @param latency the measured round-trip times from this cluster to other members
     * @param heartbeat the agent's latest heartbeat when AgentReady was last decided. Ordinary
     *     heartbeats are not written
     * @param unreachable members whose gateways do not answer this one's probes
     * @param clusterId the UID of the cluster's namespace kube-system. A cluster can be a member
     *     only once. Java: empty until it is read
     * @param endpoint the value of spec.endpoint at which the control cluster last confirmed the
     *     clusterId
     * @param agent the status that the cluster's agent reports
     * @param nodePools the labels and taints of the cluster's nodes, in at most 32 groups
     * @param adoptable replicas of workloads that another federation left in the cluster or that
     *     the cluster offers for adoption, by NAMESPACE/NAME-KIND. A key that ends in /firstOrdinal
     *     has a StatefulSet's first ordinal. The annotation portolan.dev/adopt lets this federation
     *     take them over. Java: by {@link WorkloadAdoption#id}; absent until the member has
     *     reported them, and if there are none and adoption is not allowed
     * @param appliedTypes the resource types that may have been propagated to the cluster, beyond
     *     those that Portolan always watches. A type stays listed until its last copy is deleted.
     *     Java: each as {@code plural.group}
     * @param strays the first 500 copies that nothing places in the cluster and that no recorded
     *     cause removes. They keep running; see portolan strays. Java: see {@link #MAX_STRAYS} and
     *     {@link Removal}
     * @param volumeClaims the names of the cluster's bound PersistentVolumeClaims by namespace, as
     *     last seen. Workloads start where their claims are. An asterisk stands for more than can
     *     be listed. Java: see {@link #UNLISTED}
     * @param alerts the AlertPolicies that match a firing alert about the cluster
     * @param admission the objects by which the cluster changes or refuses pods
     * @param devices the cluster's devices for Dynamic Resource Allocation. Absent if unknown
     * @param credentials the tokens and certificates that the cluster's connections depend on, as
     *     far as they expire
     */
    public record Status(
            @OpenApi(keys = "type") List<Condition> conditions,
            String kubernetesVersion,
            @OpenApi(set = true) Set<String> apis,
            List<NodeShape> nodeShapes,
            ResourceVector allocatable,
            ResourceVector foreign,
            @OpenApi(keys = "name") List<MemberStorageClass> storage,
            @OpenApi(keys = "to") List<LatencySample> latency,
            Optional<Instant> heartbeat,
            @OpenApi(set = true) List<ClusterName> unreachable,
            String clusterId,
            String endpoint,
            Optional<AgentStatus> agent,
            List<NodePool> nodePools,
            Optional<Map<String, Integer>> adoptable,
            List<String> appliedTypes,
            List<StrayCopy> strays,
            Map<String, List<String>> volumeClaims,
            List<MemberAlert> alerts,
            PodAdmission admission,
            Optional<DeviceCatalog> devices,
            List<MemberCredential> credentials) {
        /**
         * The placeholder in {@link #volumeClaims} for claims or namespaces that are too many to
         * list.
         */
        public static final String UNLISTED = "*";

        public static final int MAX_STRAYS = 500;

        public static final Status UNKNOWN = Document.empty().read(Status.class);

        public Status {
            conditions = List.copyOf(conditions);
            apis = ImmutableCopy.of(apis);
            nodeShapes = List.copyOf(nodeShapes);
            allocatable = allocatable == null ? ResourceVector.ZERO : allocatable;
            foreign = foreign == null ? ResourceVector.ZERO : foreign;
            storage = List.copyOf(storage);
            latency = List.copyOf(latency);
            unreachable = List.copyOf(unreachable);
            nodePools = List.copyOf(nodePools);
            adoptable = adoptable == null ? Optional.empty() : adoptable.map(Map::copyOf);
            appliedTypes = List.copyOf(appliedTypes);
            strays = List.copyOf(strays);
            volumeClaims = ImmutableCopy.of(volumeClaims);
            alerts = List.copyOf(alerts);
            credentials = List.copyOf(credentials);
            admission = admission == null ? PodAdmission.UNKNOWN : admission;
        }

        /** Returns the names of a namespace's bound claims, or only {@link #UNLISTED}. */
        public List<String> claimsIn(Namespace namespace) {
            return volumeClaims.getOrDefault(
                    namespace.name(), volumeClaims.getOrDefault(UNLISTED, List.of()));
        }

        /** Returns a shape's pool, or {@link NodePool#UNKNOWN} if the status does not list it. */
        public NodePool poolOf(NodeShape shape) {
            return NodePool.of(shape, nodePools);
        }
    }

    /**
     * Decodes a MemberCluster object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static MemberCluster read(Document document) {
        return document.decodeCached(MemberCluster.class, MemberCluster::decode);
    }

    private static MemberCluster decode(Document document) {
        Status status =
                document.has("status") ? document.read(Status.class, "status") : Status.UNKNOWN;
        return new MemberCluster(
                new ClusterName(document.name()),
                document.labels(),
                document.read(Spec.class, "spec"),
                status);
    }

    public static ResourceKey key(ClusterName name) {
        return ResourceKey.of(ResourceType.MEMBER_CLUSTERS, name.value());
    }

    /** Returns the status condition of this type, if there is one. */
    public Optional<Condition> condition(String type) {
        return Condition.find(status.conditions(), type);
    }

    public Optional<MemberCredential> credential(String name) {
        return status.credentials().stream().filter(found -> found.name().equals(name)).findFirst();
    }

    /** Returns true if the agent's heartbeat is fresh. */
    public boolean isAgentReady() {
        return condition(AGENT_READY).filter(Condition::isTrue).isPresent();
    }

    /** Returns true if the member has been Ready at any time since it joined. */
    public boolean wasEverReady() {
        return isReady() || condition(SERVING).isPresent();
    }

    /** Returns true for a new member that answers, but whose objects are not known yet. */
    public boolean isListing() {
        return condition(LISTED).isPresent();
    }

    /** Returns the condition Ready or, while a new member lacks that, the condition Listed. */
    public Optional<Condition> readiness() {
        return condition(READY).or(() -> condition(LISTED));
    }

    /** Returns the time since which the member has been fit for traffic; empty if it is not. */
    public Optional<Instant> servingSince() {
        return condition(SERVING)
                .filter(Condition::isTrue)
                .map(Condition::lastTransitionTime)
                .or(this::readySince);
    }

    /** Returns true if the member is Ready, or other evidence shows that its pods serve. */
    public boolean isServing() {
        return isReady() || condition(SERVING).filter(Condition::isTrue).isPresent();
    }

    /**
     * Returns the time from which the member counts as lost, which starts the countdown of {@code
     * failover.unreachableAfter}. Empty while the member serves, and while its Serving condition is
     * Unknown, which suspends failover.
     */
    public Optional<Instant> lostSince() {
        Optional<Condition> serving = condition(SERVING);
        return isReady() || serving.isEmpty()
                ? notReadySince()
                : serving.filter(condition -> condition.status().equals("False"))
                        .map(Condition::lastTransitionTime);
    }

    /** Returns true if the control cluster can observe and change the member. */
    public boolean isReady() {
        return condition(READY).filter(Condition::isTrue).isPresent();
    }

    /** Returns true if the member has been Ready without interruption for at least this long. */
    public boolean hasBeenReadyFor(Duration duration, Instant now) {
        return readySince().filter(since -> !since.plus(duration).isAfter(now)).isPresent();
    }

    /** Returns true if the member has reported its APIs, and this one is not among them. */
    public boolean lacksApi(String api) {
        return !status.apis().isEmpty() && !status.apis().contains(api);
    }

    /** Returns true if this member's pods reach the other member's pods without a gateway. */
    public boolean sharesPodNetworkWith(MemberCluster other) {
        return name.equals(other.name)
                || (!spec.podNetwork().isEmpty()
                        && spec.podNetwork().equals(other.spec.podNetwork()));
    }

    /** Returns true if the member's administrators may add and remove its optional components. */
    public boolean choosesComponents() {
        return spec.componentSource().equals(Optional.of(ComponentSource.Member));
    }

    /** Returns the components that the member says it has; empty if unknown. */
    public Optional<InstalledComponents> installedComponents() {
        return status.agent().flatMap(AgentStatus::installed);
    }

    /** Returns the report of the managed gateway, if the member has one that has started. */
    public Optional<GatewayStatus> gatewayStatus() {
        return spec.managedGateway().flatMap(_ -> status.agent()).flatMap(AgentStatus::gateway);
    }

    /**
     * Returns each {@code HOST:PORT} of the managed gateway; empty if it takes no calls, as behind
     * NAT.
     */
    public List<String> managedGatewayAddresses() {
        return spec.managedGateway()
                .map(ManagedGateway::address)
                .filter(address -> !address.isEmpty() && gatewayStatus().isPresent())
                .map(List::of)
                .or(() -> gatewayStatus().map(GatewayStatus::addresses))
                .orElse(List.of());
    }

    /**
     * Returns true if the managed gateway has started, and neither it nor anything else takes
     * calls.
     */
    public boolean isBehindNat() {
        return gatewayStatus().isPresent()
                && managedGatewayAddresses().isEmpty()
                && spec.serviceMesh().isEmpty();
    }

    /** Returns true if this member calls another through the managed gateways of both. */
    public boolean hasGatewayRouteTo(MemberCluster other) {
        return !name.equals(other.name)
                && spec.managedGateway().isPresent()
                && !other.managedGatewayAddresses().isEmpty();
    }

    /** Returns true if the member has the taint {@link Taint#DRAINED}. */
    public boolean isDrained() {
        return spec.taints().stream().anyMatch(taint -> taint.key().equals(Taint.DRAINED));
    }

    /** Returns the taints of the spec, and those of firing alerts. */
    public List<Taint> taints() {
        return status.alerts().isEmpty()
                ? spec.taints()
                : Stream.concat(
                                spec.taints().stream(),
                                status.alerts().stream().flatMap(alert -> alert.taint().stream()))
                        .toList();
    }

    /** Returns true if clients should use the member only while no other serves. */
    public boolean divertsTraffic() {
        return isDrained() || alertThat(AlertActions::divertTraffic).isPresent();
    }

    /** Returns the highest penalty of the firing alerts, from 0 to 100. */
    public int scorePenalty() {
        return status.alerts().stream()
                .mapToInt(alert -> alert.effective().scorePenalty())
                .max()
                .orElse(0);
    }

    /** Returns the first alert that has an effect. */
    public Optional<MemberAlert> alertThat(Predicate<AlertActions> effect) {
        return status.alerts().stream().filter(alert -> effect.test(alert.effective())).findFirst();
    }

    /** Returns the time at which the member became Ready; empty if it is not Ready. */
    public Optional<Instant> readySince() {
        return condition(READY).filter(Condition::isTrue).map(Condition::lastTransitionTime);
    }

    /**
     * Returns the time at which the member stopped being Ready; empty if it is Ready or has never
     * reported.
     */
    public Optional<Instant> notReadySince() {
        return condition(READY).filter(ready -> !ready.isTrue()).map(Condition::lastTransitionTime);
    }

    /**
     * Returns the member's storage class for a name of the federation, through {@code
     * spec.storageClasses}. An empty name stands for the default class.
     */
    public Optional<MemberStorageClass> storageClass(String federationName) {
        String mapped = spec.storageClasses().getOrDefault(federationName, federationName);
        return status.storage().stream()
                .filter(offer -> mapped.isEmpty() ? offer.isDefault() : offer.name().equals(mapped))
                .findFirst();
    }
}
