package dev.portolan.model.resource;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The type of a stored object, like Kubernetes' {@code GroupResource}: an API group ({@code ""} for
 * the core group) and a plural name. It has no version, because every stored object keeps its own
 * apiVersion.
 */
public record ResourceType(String group, String plural) implements Comparable<ResourceType> {
    public static final String PORTOLAN_GROUP = "portolan.dev";

    /** The group of the records that Portolan's parts keep for each other. No user writes them. */
    public static final String INTERNAL_GROUP = "internal." + PORTOLAN_GROUP;

    public static final String INTERNAL_API_VERSION = INTERNAL_GROUP + "/v1alpha1";
    public static final String ADMISSION_GROUP = "admissionregistration.k8s.io";
    public static final String MCS_GROUP = "multicluster.x-k8s.io";

    public static final ResourceType NAMESPACES = new ResourceType("", "namespaces");
    public static final ResourceType NODES = new ResourceType("", "nodes");
    public static final ResourceType PODS = new ResourceType("", "pods");
    public static final ResourceType SERVICES = new ResourceType("", "services");
    public static final ResourceType SECRETS = new ResourceType("", "secrets");
    public static final ResourceType CONFIG_MAPS = new ResourceType("", "configmaps");
    public static final ResourceType SERVICE_ACCOUNTS = new ResourceType("", "serviceaccounts");
    public static final ResourceType EVENTS = new ResourceType("", "events");

    /** A second name of {@link #EVENTS} in the API. No object is stored under it. */
    public static final ResourceType EVENTS_V1 = new ResourceType("events.k8s.io", "events");

    public static final ResourceType VOLUME_CLAIMS = new ResourceType("", "persistentvolumeclaims");
    public static final ResourceType VOLUMES = new ResourceType("", "persistentvolumes");
    public static final ResourceType DEPLOYMENTS = new ResourceType("apps", "deployments");
    public static final ResourceType STATEFUL_SETS = new ResourceType("apps", "statefulsets");
    public static final ResourceType DAEMON_SETS = new ResourceType("apps", "daemonsets");
    public static final ResourceType REPLICA_SETS = new ResourceType("apps", "replicasets");
    public static final ResourceType REPLICATION_CONTROLLERS =
            new ResourceType("", "replicationcontrollers");
    public static final ResourceType CONTROLLER_REVISIONS =
            new ResourceType("apps", "controllerrevisions");
    public static final ResourceType JOBS = new ResourceType("batch", "jobs");
    public static final ResourceType DEVICE_CLASSES =
            new ResourceType("resource.k8s.io", "deviceclasses");
    public static final ResourceType RESOURCE_CLAIMS =
            new ResourceType("resource.k8s.io", "resourceclaims");
    public static final ResourceType RESOURCE_CLAIM_TEMPLATES =
            new ResourceType("resource.k8s.io", "resourceclaimtemplates");
    public static final ResourceType RESOURCE_SLICES =
            new ResourceType("resource.k8s.io", "resourceslices");
    public static final ResourceType CRON_JOBS = new ResourceType("batch", "cronjobs");
    public static final ResourceType NETWORK_POLICIES =
            new ResourceType("networking.k8s.io", "networkpolicies");
    public static final ResourceType GATEWAYS =
            new ResourceType("gateway.networking.k8s.io", "gateways");
    public static final ResourceType INGRESSES = new ResourceType("networking.k8s.io", "ingresses");
    public static final ResourceType AUTOSCALERS =
            new ResourceType("autoscaling", "horizontalpodautoscalers");
    public static final ResourceType ENDPOINT_SLICES =
            new ResourceType("discovery.k8s.io", "endpointslices");
    public static final ResourceType STORAGE_CLASSES =
            new ResourceType("storage.k8s.io", "storageclasses");
    public static final ResourceType PRIORITY_CLASSES =
            new ResourceType("scheduling.k8s.io", "priorityclasses");
    public static final ResourceType DISRUPTION_BUDGETS =
            new ResourceType("policy", "poddisruptionbudgets");
    public static final ResourceType ROLES = new ResourceType("rbac.authorization.k8s.io", "roles");
    public static final ResourceType ROLE_BINDINGS =
            new ResourceType("rbac.authorization.k8s.io", "rolebindings");
    public static final ResourceType CLUSTER_ROLES =
            new ResourceType("rbac.authorization.k8s.io", "clusterroles");
    public static final ResourceType CLUSTER_ROLE_BINDINGS =
            new ResourceType("rbac.authorization.k8s.io", "clusterrolebindings");
    public static final ResourceType CUSTOM_RESOURCE_DEFINITIONS =
            new ResourceType("apiextensions.k8s.io", "customresourcedefinitions");
    public static final ResourceType ADMISSION_POLICIES =
            new ResourceType(ADMISSION_GROUP, "validatingadmissionpolicies");
    public static final ResourceType ADMISSION_POLICY_BINDINGS =
            new ResourceType(ADMISSION_GROUP, "validatingadmissionpolicybindings");
    public static final ResourceType VALIDATING_WEBHOOKS =
            new ResourceType(ADMISSION_GROUP, "validatingwebhookconfigurations");
    public static final ResourceType MUTATING_WEBHOOKS =
            new ResourceType(ADMISSION_GROUP, "mutatingwebhookconfigurations");
    public static final ResourceType LEASES = new ResourceType("coordination.k8s.io", "leases");
    public static final ResourceType VOLUME_SNAPSHOTS =
            new ResourceType("snapshot.storage.k8s.io", "volumesnapshots");

    public static final ResourceType MEMBER_CLUSTERS =
            new ResourceType(PORTOLAN_GROUP, "memberclusters");
    public static final ResourceType PLACEMENT_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "placementpolicies");
    public static final ResourceType CLUSTER_PLACEMENT_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "clusterplacementpolicies");
    public static final ResourceType OVERRIDE_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "overridepolicies");
    public static final ResourceType CLUSTER_OVERRIDE_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "clusteroverridepolicies");
    public static final ResourceType PLACEMENT_QUOTAS =
            new ResourceType(PORTOLAN_GROUP, "placementquotas");
    public static final ResourceType CONTROL_STATES =
            new ResourceType(PORTOLAN_GROUP, "controlstates");
    public static final ResourceType REBALANCES = new ResourceType(PORTOLAN_GROUP, "rebalances");
    public static final ResourceType SCALING_SCHEDULES =
            new ResourceType(PORTOLAN_GROUP, "scalingschedules");
    public static final ResourceType PLACEMENT_PLUGINS =
            new ResourceType(PORTOLAN_GROUP, "placementplugins");
    public static final ResourceType RESOURCE_INTERPRETERS =
            new ResourceType(PORTOLAN_GROUP, "resourceinterpreters");
    public static final ResourceType PLACEMENTS = new ResourceType(PORTOLAN_GROUP, "placements");
    public static final ResourceType REMOVALS = new ResourceType(INTERNAL_GROUP, "removals");
    public static final ResourceType STAGED_ROLLOUTS =
            new ResourceType(PORTOLAN_GROUP, "stagedrollouts");
    public static final ResourceType ALERT_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "alertpolicies");
    public static final ResourceType PROMETHEUS_SERVERS =
            new ResourceType(PORTOLAN_GROUP, "prometheusservers");
    public static final ResourceType IMAGE_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "imagepolicies");
    public static final ResourceType ZONE_DELEGATIONS =
            new ResourceType(PORTOLAN_GROUP, "zonedelegations");
    public static final ResourceType GLOBAL_NAMES = new ResourceType(PORTOLAN_GROUP, "globalnames");
    public static final ResourceType MEMBER_SERVICES =
            new ResourceType(INTERNAL_GROUP, "memberservices");
    public static final ResourceType REPLICATION_POLICIES =
            new ResourceType(PORTOLAN_GROUP, "replicationpolicies");
    public static final ResourceType PROTECTED_APPLICATIONS =
            new ResourceType(PORTOLAN_GROUP, "protectedapplications");
    public static final ResourceType VOLUME_DRILLS =
            new ResourceType(INTERNAL_GROUP, "volumedrills");
    public static final ResourceType BACKUP_LOCATIONS =
            new ResourceType(PORTOLAN_GROUP, "backuplocations");
    public static final ResourceType VOLUME_BACKUPS =
            new ResourceType(PORTOLAN_GROUP, "volumebackups");
    public static final ResourceType RETAINED_COPIES =
            new ResourceType(PORTOLAN_GROUP, "retainedcopies");
    public static final ResourceType RECOVERY_OPERATIONS =
            new ResourceType(PORTOLAN_GROUP, "recoveryoperations");

    public static final ResourceType DNS_ENDPOINTS =
            new ResourceType("externaldns.k8s.io", "dnsendpoints");

    /**
     * Exists only in member clusters, where it gives the agent its replication role for one group
     * of volumes.
     */
    public static final ResourceType VOLUME_GROUPS =
            new ResourceType(INTERNAL_GROUP, "volumegroups");

    public static final ResourceType CLUSTER_PROFILES =
            new ResourceType(MCS_GROUP, "clusterprofiles");
    public static final ResourceType CLUSTER_PROPERTIES =
            new ResourceType("about.k8s.io", "clusterproperties");

    public static final ResourceType SERVICE_EXPORTS =
            new ResourceType(MCS_GROUP, "serviceexports");
    public static final ResourceType SERVICE_IMPORTS =
            new ResourceType(MCS_GROUP, "serviceimports");

    /** The types with secret data, which is encrypted at rest and kept out of the audit log. */
    public static final List<ResourceType> SECRET_TYPES =
            List.of(SECRETS, new ResourceType("types.kubefed.io", "federatedsecrets"));

    /** Returns true for one of the {@link #SECRET_TYPES}. */
    public boolean holdsSecrets() {
        return SECRET_TYPES.contains(this);
    }

    /** Returns true for claims and volumes, whose deletion destroys data. */
    public boolean holdsData() {
        return equals(VOLUME_CLAIMS) || equals(VOLUMES);
    }

    /** Parses the result of {@link #toString}. */
    public static ResourceType parse(String name) {
        int dot = name.indexOf('.');
        return dot < 0
                ? new ResourceType("", name)
                : new ResourceType(name.substring(dot + 1), name.substring(0, dot));
    }

    /**
     * Returns the group of an apiVersion: {@code apps} for {@code apps/v1}, empty for {@code v1}.
     */
    public static String groupOf(String apiVersion) {
        return apiVersion.substring(0, Math.max(0, apiVersion.indexOf('/')));
    }

    @Override
    public int compareTo(ResourceType other) {
        if (this == other) {
            return 0;
        }
        int byGroup = group.compareTo(other.group);
        return byGroup != 0 ? byGroup : plural.compareTo(other.plural);
    }

    /** Written out, because a record's own method is slow until it is fully optimised. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof ResourceType type
                        && plural.equals(type.plural)
                        && group.equals(type.group));
    }

    @Override
    public int hashCode() {
        return group.hashCode() * 31 + plural.hashCode();
    }

    /**
     * Returns the name as kubectl prints it: {@code deployments.apps}, or {@code services} for the
     * core group.
     */
    @Override
    public String toString() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    /** Returns true for the groups of Portolan's own kinds. */
    public static boolean isPortolanGroup(String group) {
        return group.equals(PORTOLAN_GROUP) || group.equals(INTERNAL_GROUP);
    }
}
