package dev.portolan.api.schema;

import dev.portolan.api.schema.ServedKind.Names;
import dev.portolan.api.schema.ServedKind.Origin;
import dev.portolan.api.schema.ServedKind.ScalePaths;
import dev.portolan.api.schema.column.ClusterColumns;
import dev.portolan.api.schema.column.NetworkColumns;
import dev.portolan.api.schema.column.PodColumns;
import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.api.schema.column.StorageColumns;
import dev.portolan.api.schema.column.WorkloadColumns;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** The table of built-in Kubernetes kinds that Portolan supports. */
final class BuiltInKinds {
    private static final List<String> CATEGORY_ALL = List.of("all");
    private static final ScalePaths SCALE =
            new ScalePaths(".spec.replicas", ".status.replicas", ".spec.selector");

    private BuiltInKinds() {}

    /** Returns the kinds in discovery order. */
    static List<ServedKind> all() {
        return List.of(
                        clusterScoped("", "v1", "namespaces", "Namespace")
                                .shortNames("ns")
                                .withStatus()
                                .columns(ClusterColumns::namespaces),
                        namespaced("", "v1", "pods", "Pod")
                                .shortNames("po")
                                .inCategoryAll()
                                .withStatus()
                                .columns(PodColumns::pods),
                        clusterScoped("", "v1", "nodes", "Node")
                                .shortNames("no")
                                .withStatus()
                                .columns(PodColumns::nodes),
                        namespaced("", "v1", "services", "Service")
                                .shortNames("svc")
                                .inCategoryAll()
                                .withStatus()
                                .columns(NetworkColumns::services),
                        namespaced("", "v1", "endpoints", "Endpoints")
                                .shortNames("ep")
                                .singular("endpoints")
                                .columns(NetworkColumns::endpoints),
                        namespaced("", "v1", "configmaps", "ConfigMap")
                                .shortNames("cm")
                                .columns(ClusterColumns::configMaps),
                        namespaced("", "v1", "secrets", "Secret").columns(ClusterColumns::secrets),
                        namespaced("", "v1", "serviceaccounts", "ServiceAccount")
                                .shortNames("sa")
                                .columns(ClusterColumns::serviceAccounts),
                        clusterScoped("", "v1", "persistentvolumes", "PersistentVolume")
                                .shortNames("pv")
                                .withStatus()
                                .columns(StorageColumns::volumes),
                        namespaced("", "v1", "persistentvolumeclaims", "PersistentVolumeClaim")
                                .shortNames("pvc")
                                .withStatus()
                                .columns(StorageColumns::claims),
                        namespaced("", "v1", "events", "Event")
                                .definition("core.v1.Event")
                                .shortNames("ev")
                                .columns(ClusterColumns::events),
                        namespaced("", "v1", "replicationcontrollers", "ReplicationController")
                                .shortNames("rc")
                                .inCategoryAll()
                                .withStatus()
                                .scale(SCALE)
                                .columns(WorkloadColumns::replicationControllers),
                        namespaced("", "v1", "limitranges", "LimitRange")
                                .shortNames("limits")
                                .columns(ClusterColumns::createdAt),
                        namespaced("", "v1", "resourcequotas", "ResourceQuota")
                                .shortNames("quota")
                                .withStatus()
                                .columns(ClusterColumns::resourceQuotas),
                        namespaced("apps", "v1", "deployments", "Deployment")
                                .shortNames("deploy")
                                .inCategoryAll()
                                .withStatus()
                                .scale(SCALE)
                                .columns(WorkloadColumns::deployments),
                        namespaced("apps", "v1", "statefulsets", "StatefulSet")
                                .shortNames("sts")
                                .inCategoryAll()
                                .withStatus()
                                .scale(SCALE)
                                .columns(WorkloadColumns::statefulSets),
                        namespaced("apps", "v1", "daemonsets", "DaemonSet")
                                .shortNames("ds")
                                .inCategoryAll()
                                .withStatus()
                                .columns(WorkloadColumns::daemonSets),
                        namespaced("apps", "v1", "replicasets", "ReplicaSet")
                                .shortNames("rs")
                                .inCategoryAll()
                                .withStatus()
                                .scale(SCALE)
                                .columns(WorkloadColumns::replicaSets),
                        namespaced("apps", "v1", "controllerrevisions", "ControllerRevision")
                                .columns(ClusterColumns::controllerRevisions),
                        namespaced("batch", "v1", "jobs", "Job")
                                .inCategoryAll()
                                .withStatus()
                                .columns(WorkloadColumns::jobs),
                        namespaced("batch", "v1", "cronjobs", "CronJob")
                                .shortNames("cj")
                                .inCategoryAll()
                                .withStatus()
                                .columns(WorkloadColumns::cronJobs),
                        namespaced(
                                        "autoscaling",
                                        "v2",
                                        "horizontalpodautoscalers",
                                        "HorizontalPodAutoscaler")
                                .shortNames("hpa")
                                .inCategoryAll()
                                .withStatus()
                                .columns(ClusterColumns::autoscalers),
                        namespaced("networking.k8s.io", "v1", "ingresses", "Ingress")
                                .shortNames("ing")
                                .withStatus()
                                .columns(NetworkColumns::ingresses),
                        clusterScoped("networking.k8s.io", "v1", "ingressclasses", "IngressClass")
                                .columns(NetworkColumns::ingressClasses),
                        namespaced("networking.k8s.io", "v1", "networkpolicies", "NetworkPolicy")
                                .shortNames("netpol")
                                .columns(NetworkColumns::networkPolicies),
                        namespaced("policy", "v1", "poddisruptionbudgets", "PodDisruptionBudget")
                                .shortNames("pdb")
                                .withStatus()
                                .columns(ClusterColumns::disruptionBudgets),
                        namespaced("rbac.authorization.k8s.io", "v1", "roles", "Role")
                                .columns(ClusterColumns::createdAt),
                        namespaced("rbac.authorization.k8s.io", "v1", "rolebindings", "RoleBinding")
                                .columns(ClusterColumns::roleBindings),
                        clusterScoped(
                                        "rbac.authorization.k8s.io",
                                        "v1",
                                        "clusterroles",
                                        "ClusterRole")
                                .columns(ClusterColumns::createdAt),
                        clusterScoped(
                                        "rbac.authorization.k8s.io",
                                        "v1",
                                        "clusterrolebindings",
                                        "ClusterRoleBinding")
                                .columns(ClusterColumns::roleBindings),
                        clusterScoped("storage.k8s.io", "v1", "storageclasses", "StorageClass")
                                .shortNames("sc")
                                .columns(StorageColumns::storageClasses),
                        namespaced("discovery.k8s.io", "v1", "endpointslices", "EndpointSlice")
                                .columns(NetworkColumns::endpointSlices),
                        namespaced("coordination.k8s.io", "v1", "leases", "Lease")
                                .columns(ClusterColumns::leases),
                        clusterScoped("scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass")
                                .shortNames("pc")
                                .columns(ClusterColumns::priorityClasses),
                        clusterScoped(
                                        "apiextensions.k8s.io",
                                        "v1",
                                        "customresourcedefinitions",
                                        "CustomResourceDefinition")
                                .shortNames("crd", "crds")
                                .category("api-extensions")
                                .withStatus()
                                .columns(ClusterColumns::createdAt))
                .stream()
                .map(KindBuilder::build)
                .toList();
    }

    private static KindBuilder namespaced(
            String group, String version, String plural, String kind) {
        return new KindBuilder(group, version, plural, kind, true);
    }

    private static KindBuilder clusterScoped(
            String group, String version, String plural, String kind) {
        return new KindBuilder(group, version, plural, kind, false);
    }

    /** A builder for one entry of the table. */
    private static final class KindBuilder {
        private final ResourceType type;
        private final String version;
        private final String kind;
        private final boolean namespaced;
        private String singular;
        private String definition;
        private List<String> shortNames = List.of();
        private List<String> categories = List.of();
        private boolean hasStatus;
        private Optional<ScalePaths> scale = Optional.empty();
        private Supplier<List<PrinterColumn>> columns = ClusterColumns::nameAndAge;

        KindBuilder(String group, String version, String plural, String kind, boolean namespaced) {
            this.type = new ResourceType(group, plural);
            this.version = version;
            this.kind = kind;
            this.namespaced = namespaced;
            this.singular = kind.toLowerCase(Locale.ROOT);
            this.definition = version + "." + kind;
        }

        KindBuilder singular(String name) {
            singular = name;
            return this;
        }

        KindBuilder definition(String name) {
            definition = name;
            return this;
        }

        KindBuilder shortNames(String... names) {
            shortNames = List.of(names);
            return this;
        }

        KindBuilder inCategoryAll() {
            categories = CATEGORY_ALL;
            return this;
        }

        KindBuilder category(String name) {
            categories = List.of(name);
            return this;
        }

        KindBuilder withStatus() {
            hasStatus = true;
            return this;
        }

        KindBuilder scale(ScalePaths paths) {
            scale = Optional.of(paths);
            return this;
        }

        KindBuilder columns(Supplier<List<PrinterColumn>> columns) {
            this.columns = columns;
            return this;
        }

        ServedKind build() {
            return new ServedKind(
                    type,
                    version,
                    kind,
                    new Names(singular, shortNames, categories, kind + "List"),
                    namespaced,
                    Origin.BUILT_IN,
                    hasStatus,
                    scale,
                    columns.get(),
                    definition,
                    KubernetesSchemas.description(definition),
                    KubernetesSchemas.schema(definition));
        }
    }
}
