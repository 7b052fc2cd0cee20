package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.query.ListSelector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.ResourceMetricsSource;
import dev.portolan.model.view.ResourceMetricsSource.MemberUsage;
import dev.portolan.model.view.ResourceMetricsSource.NodeUsage;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The handler for {@code metrics.k8s.io}, which {@code kubectl top} reads. It joins the members'
 * usage with the pods or nodes that the caller may see, and so gives it their names and labels.
 */
final class MetricsHandler {
    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    /** The usual interval between a kubelet's samples. */
    private static final String NODE_WINDOW = "15s";

    private final MemberDirectory members;
    private final ViewCaches caches;
    private final ViewAccess access;
    private final ResourceMetricsSource source;
    private final InstantSource clock;

    MetricsHandler(
            MemberDirectory members,
            ViewCaches caches,
            ViewAccess access,
            ResourceMetricsSource source,
            InstantSource clock) {
        this.members = members;
        this.caches = caches;
        this.access = access;
        this.source = source;
        this.clock = clock;
    }

    ApiResponse handle(ResourceRequest request, boolean isWatch) throws InterruptedException {
        if (isWatch || !request.subresource().isEmpty()) {
            throw ApiErrors.methodNotAllowed();
        }
        boolean isList = request.name().isEmpty();
        Predicate<ViewEntry> visible = access.require(request, isList ? "list" : "get");
        ResourceType type = request.kind().namespaced() ? ResourceType.PODS : ResourceType.NODES;
        ListSelector selector = ListSelector.of(request.request(), request.kind());
        ViewCaches.Opened view = caches.open(type, request.namespace(), request.caller());
        if (isList) {
            view.requireWhole(selector);
        }
        Stream<ViewEntry> candidates =
                isList
                        ? view.cache().snapshot().entries().stream()
                                .filter(visible)
                                .filter(entry ->
                                        entry.origin().isPresent()
                                                && selector.matches(entry.object().content()))
                        : ViewReadHandler.resolve(
                                view.cache(),
                                new ResourceKey(type, request.namespace(), request.name()),
                                visible)
                                .stream();
        List<ViewEntry> subjects = candidates.toList();

        Map<ClusterName, Boolean> readiness = members.readiness();
        readiness
                .keySet()
                .retainAll(
                        subjects.stream()
                                .map(entry -> entry.origin().orElseThrow().member())
                                .collect(Collectors.toSet()));
        MemberFanOut<MemberUsage> usage = MemberFanOut.ask(readiness, TIMEOUT, source::usage);
        List<String> warnings = new ArrayList<>(view.warnings());
        usage.failures().forEach(failure -> warnings.add("metrics are missing: " + failure));
        usage.answers()
                .forEach((member, answer) ->
                        answer.problems().stream()
                                .limit(1)
                                .forEach(problem ->
                                        warnings.add("member " + member + ": " + problem)));

        List<StoredObject> items = join(request.kind().type(), subjects, usage.answers());
        ObjectRenderer renderer =
                ObjectRenderer.of(request.kind(), request.request(), clock.instant());
        if (isList) {
            return renderer.renderList(
                    new ListPage(Revision.ZERO, items, Optional.empty(), OptionalLong.empty()),
                    warnings);
        }
        if (items.isEmpty()) {
            return ApiErrors.notFound(request.key()).status().toResponse().withWarnings(warnings);
        }
        var item = ViewEntry.template(items.getFirst()).named(request.name());
        return ApiResponse.json(200, renderer.render(item)).withWarnings(warnings);
    }

    private static List<StoredObject> join(
            ResourceType type, List<ViewEntry> subjects, Map<ClusterName, MemberUsage> usage) {
        Map<ResourceKey, Consumer<ObjectNode>> samples = new HashMap<>();
        usage.forEach((member, answer) -> {
            for (var node : answer.nodes()) {
                ResourceKey key = ResourceKey.of(ResourceType.NODES, node.name());
                samples.put(QualifiedNames.qualify(key, member), root -> write(node, root));
            }
            answer.pods()
                    .forEach((key, pod) ->
                            samples.put(
                                    QualifiedNames.qualify(key, member), root -> write(pod, root)));
        });
        List<StoredObject> items = new ArrayList<>();
        for (ViewEntry subject : subjects) {
            ResourceKey key = subject.object().key();
            Consumer<ObjectNode> sample = samples.get(key);
            if (sample != null) {
                ObjectNode root = Json.mapper().createObjectNode();
                JsonNode metadata = subject.object().content().at("metadata");
                root.set(
                        "metadata",
                        metadata.<ObjectNode>deepCopy()
                                .retain("name", "namespace", "labels", "creationTimestamp"));
                sample.accept(root);
                var metricsKey = new ResourceKey(type, key.namespace(), key.name());
                items.add(
                        new StoredObject(
                                metricsKey, Revision.ZERO, Revision.ZERO, Document.wrap(root)));
            }
        }
        return items;
    }

    private static void write(NodeUsage node, ObjectNode root) {
        write(
                node.usage(),
                root.put("timestamp", node.time().toString()).put("window", NODE_WINDOW));
    }

    private static void write(PodUsage pod, ObjectNode root) {
        root.put(
                "window",
                BigDecimal.valueOf(pod.window().toMillis(), 3).stripTrailingZeros().toPlainString()
                        + "s");
        ArrayNode containers = root.put("timestamp", pod.time().toString()).putArray("containers");
        pod.containers()
                .forEach((name, usage) -> write(usage, containers.addObject().put("name", name)));
    }

    private static void write(Usage usage, ObjectNode parent) {
        parent.putObject("usage")
                .put("cpu", usage.cpuNanocores() + "n")
                .put("memory", (usage.memoryBytes() >> 10) + "Ki");
    }
}
