package dev.portolan.propagation.copies;

import static dev.portolan.members.MemberTestManifests.json;

import dev.portolan.model.policy.RolloutRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Random acts of users and of the scheduler on a few objects in two namespaces, so that acts often
 * meet.
 */
final class RandomEdits {
    static final List<String> MEMBERS = List.of("a", "b", "c");

    private static final List<Kind> WORKLOADS =
            List.of(
                    new Kind(ResourceType.DEPLOYMENTS, "apps/v1", "Deployment", "web"),
                    new Kind(ResourceType.DEPLOYMENTS, "apps/v1", "Deployment", "api"),
                    new Kind(ResourceType.STATEFUL_SETS, "apps/v1", "StatefulSet", "db"),
                    new Kind(ResourceType.JOBS, "batch/v1", "Job", "sum"));
    private static final List<Kind> DEPENDENCIES =
            List.of(
                    new Kind(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "c0"),
                    new Kind(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "c1"),
                    new Kind(ResourceType.SERVICES, "v1", "Service", "web"),
                    new Kind(ResourceType.VOLUME_CLAIMS, "v1", "PersistentVolumeClaim", "data"));

    private record Kind(ResourceType type, String apiVersion, String kind, String name) {}

    private final ResourceStore store;
    private final Random random;
    private final boolean stages;

    private String namespace = "shop";

    RandomEdits(ResourceStore store, Random random, boolean stages) {
        this.store = store;
        this.random = random;
        this.stages = stages;
    }

    void populate() {
        MEMBERS.forEach(this::putMember);
        List.of("p0", "p1").forEach(this::putPolicy);
        DEPENDENCIES.forEach(this::putDependency);
        WORKLOADS.forEach(this::putWorkload);
        WORKLOADS.forEach(this::place);
    }

    void edit() {
        namespace = random.nextInt(6) == 0 ? "blog" : "shop";
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> putWorkload(pick(WORKLOADS));
            case 4, 5, 6, 7, 8 -> place(pick(WORKLOADS));
            case 9, 10 -> putDependency(pick(DEPENDENCIES));
            case 11 -> place(pick(DEPENDENCIES));
            case 12, 13 -> putPolicy(pick(List.of("p0", "p1")));
            case 14 -> putMember(pick(MEMBERS));
            case 15 ->
                    put(
                            ResourceType.NAMESPACES,
                            "{'apiVersion': 'v1', 'kind': 'Namespace', 'metadata': {'name': '%s', 'labels': {%s}}}"
                                    .formatted(namespace, maybe(2, "'team': 'x'")));
            case 16 -> protect();
            default ->
                    delete(
                            pick(
                                    List.of(
                                            ResourceType.PLACEMENTS,
                                            ResourceType.PLACEMENTS,
                                            ResourceType.DEPLOYMENTS,
                                            ResourceType.STATEFUL_SETS,
                                            ResourceType.JOBS,
                                            ResourceType.CONFIG_MAPS,
                                            ResourceType.VOLUME_CLAIMS,
                                            ResourceType.PLACEMENT_POLICIES,
                                            ResourceType.PROTECTED_APPLICATIONS,
                                            ResourceType.RECOVERY_OPERATIONS)));
        }
    }

    private void putMember(String name) {
        put(
                ResourceType.MEMBER_CLUSTERS,
                "{'metadata': {'name': '%s', 'labels': {%s}}, 'spec': {'endpoint': 'https://a', 'volumeGateImage': 'gate', 'suspend': %s}}"
                        .formatted(name, maybe(2, "'tier': 'gold'"), random.nextInt(8) == 0));
    }

    private void putPolicy(String name) {
        String overrides =
                pick(
                        List.of(
                                "",
                                "",
                                "{'name': 'gold', 'clusters': {'labelSelector': {'matchLabels':"
                                        + " {'tier': 'gold'}}}, 'labels': {'set': {'x': 'y'}}}",
                                "{'name': 'maps', 'resourceSelectors': [{'apiVersion': 'v1', 'kind': 'ConfigMap'}], 'labels': {'set': {'by': '%s'}}}"
                                        .formatted(name),
                                "{'name': 'broken', 'clusters': {'clusterNames': ['a']},"
                                        + " 'jsonPatch': [{'op': 'remove', 'path':"
                                        + " '/spec/nothing'}]}"));
        String propagation =
                pick(
                        List.of(
                                "",
                                "",
                                "",
                                "'suspend': true",
                                "'onDelete': 'Keep'",
                                "'drift': {'mode': 'Report'}"));
        String rollout =
                stages && random.nextInt(5) > 0
                        ? ", 'rollout': {'waves': [{'name': 'canary', 'clusters': {'clusterNames':"
                                + " ['a']}}, {'name': 'others'}]}"
                        : "";
        put(
                ResourceType.PLACEMENT_POLICIES,
                "{'metadata': {'namespace': '%s', 'name': '%s'}, 'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment', 'labelSelector': {'matchLabels': {'app': 'x'}}}, {'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}], 'propagation': {%s}%s}}"
                        .formatted(namespace, name, propagation, rollout));
        put(
                ResourceType.OVERRIDE_POLICIES,
                "{'metadata': {'namespace': '%s', 'name': '%s'}, 'spec': {'resourceSelectors': [{'apiVersion': 'apps/v1', 'kind': 'Deployment', 'labelSelector': {'matchLabels': {'app': 'x'}}}, {'apiVersion': 'apps/v1', 'kind': 'StatefulSet'}, {'apiVersion': 'v1', 'kind': 'ConfigMap'}], 'overrides': [%s]}}"
                        .formatted(namespace, name, overrides));
    }

    private void putDependency(Kind kind) {
        putTemplate(
                kind,
                "'%s': {'colour': '%d'}"
                        .formatted(
                                kind.type().equals(ResourceType.CONFIG_MAPS) ? "data" : "spec",
                                random.nextInt(3)));
    }

    private void putWorkload(Kind kind) {
        putTemplate(
                kind,
                "'spec': {'template': {'spec': {'volumes': [%s], 'containers': [{'name': 'main', 'image': 'v%d', 'envFrom': [{'configMapRef': {'name': 'c%d'}}]}]}}}"
                        .formatted(
                                kind.name().equals("db")
                                        ? maybe(
                                                2,
                                                "{'persistentVolumeClaim': {'claimName': 'data'}}")
                                        : "",
                                random.nextInt(3),
                                random.nextInt(2)));
    }

    private void putTemplate(Kind kind, String body) {
        String annotation =
                random.nextInt(5) > 0
                        ? ""
                        : pick(
                                List.of(
                                        "'portolan.dev/suspend': 'true'",
                                        "'portolan.dev/on-delete': 'Keep'",
                                        "'portolan.dev/start-after': 'deployment/api'"));
        put(
                kind.type(),
                "{'apiVersion': '%s', 'kind': '%s', 'metadata': {'namespace': '%s', 'name': '%s', 'generation': 1, 'labels': {'app': '%s'}, 'annotations': {%s}}, %s}"
                        .formatted(
                                kind.apiVersion(),
                                kind.kind(),
                                namespace,
                                kind.name(),
                                random.nextInt(8) == 0 ? "y" : "x",
                                annotation,
                                body));
    }

    private void place(Kind kind) {
        boolean isWorkload = WORKLOADS.contains(kind);
        String clusters =
                some(
                        MEMBERS,
                        member ->
                                "{'cluster': '%s', 'replicas': %d}"
                                        .formatted(member, isWorkload ? 1 + random.nextInt(2) : 0));
        String dependencies =
                some(
                        isWorkload ? DEPENDENCIES : List.<Kind>of(),
                        dependency ->
                                "{'plural': '%s', 'name': '%s', 'clusters': [%s]}"
                                        .formatted(
                                                dependency.type().plural(),
                                                dependency.name(),
                                                maybe(6, "'b'")));
        put(
                ResourceType.PLACEMENTS,
                "{'metadata': {'namespace': '%s', 'name': '%s-%s'}, 'spec': {'workload': {'apiVersion': '%s', 'kind': '%s', 'name': '%2$s'}, 'policy': 'PlacementPolicy %1$s/p%d', 'replicas': 2, 'clusters': [%s], 'dependencies': [%s]}}"
                        .formatted(
                                namespace,
                                kind.name(),
                                kind.kind().toLowerCase(Locale.ROOT),
                                kind.apiVersion(),
                                kind.kind(),
                                random.nextInt(2),
                                clusters,
                                dependencies));
    }

    private void protect() {
        put(
                ResourceType.PROTECTED_APPLICATIONS,
                "{'metadata': {'namespace': '%s', 'name': 'db'}, 'spec': {'policy': 'gold', 'workload': {'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': 'db'}}, 'status': {'primary': '%s', 'conditions': [%s]}}"
                        .formatted(
                                namespace,
                                pick(MEMBERS),
                                maybe(3, "{'type': 'Suspended', 'status': 'False'}")));
        if (random.nextBoolean()) {
            put(
                    ResourceType.RECOVERY_OPERATIONS,
                    "{'metadata': {'namespace': '%s', 'name': 'drill'}, 'spec': {'application': 'db', 'type': 'Drill'}, 'status': {'phase': 'Running', 'target': '%s'}}"
                            .formatted(namespace, pick(MEMBERS)));
        }
    }

    /** Keeps the status, as the API does. */
    private void put(ResourceType type, String text) {
        Document written = json(text);
        var _ = RolloutRule.read(written); // An invalid rule would silently stage nothing.
        var key = new ResourceKey(type, written.namespace(), written.name());
        Optional<StoredObject> before = store.get(key, ReadConsistency.LOCAL);
        String uid = before.map(old -> old.content().uid()).orElse("uid-" + store.revision());
        Document content = written.edit(root -> root.withObject("/metadata").put("uid", uid));
        Document merged =
                before.filter(old -> old.content().has("status") && !content.has("status"))
                        .map(old ->
                                content.edit(
                                        root -> root.set("status", old.content().at("status"))))
                        .orElse(content);
        var _ =
                store.write(
                        before.isEmpty()
                                ? Write.create(key, content)
                                : Write.update(key, merged, before.get().revision()));
    }

    private void delete(ResourceType type) {
        List<StoredObject> objects =
                store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items();
        if (!objects.isEmpty()) {
            StoredObject object = pick(objects);
            var _ = store.write(Write.delete(object.key(), object.revision()));
        }
    }

    private <T> String some(List<T> items, Function<T, String> format) {
        return items.stream()
                .filter(_ -> random.nextBoolean())
                .map(format)
                .collect(Collectors.joining(", "));
    }

    private String maybe(int oneIn, String text) {
        return random.nextInt(oneIn) == 0 ? text : "";
    }

    <T> T pick(List<T> items) {
        return items.get(random.nextInt(items.size()));
    }
}
