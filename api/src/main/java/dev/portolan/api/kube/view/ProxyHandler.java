package dev.portolan.api.kube.view;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;

import dev.portolan.api.kube.verb.DynamicAdmissionStage;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.view.PodStreams;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Handles the {@code proxy} subresource of pods and Services. For a Service, it chooses a ready pod
 * in a member that was given the Service, and where the caller may act. Thread-safe.
 */
record ProxyHandler(
        ResourceStore store,
        ViewCaches caches,
        ViewReadHandler reads,
        LiveObjects live,
        PodStreams streams,
        DynamicAdmissionStage admission) {
    /** The name in the URL: {@code [SCHEME:]NAME[:PORT]}. */
    private static final Pattern TARGET =
            Pattern.compile("(?:(https?):(?=.*:))?([a-z0-9.-]+)(?::([a-z0-9-]*))?");

    private static final Map<String, String> VERBS =
            Map.of(
                    "GET", "get", "HEAD", "get", "OPTIONS", "get", "POST", "create", "PUT",
                    "update", "PATCH", "patch", "DELETE", "delete");

    private record Backend(ViewEntry.Origin pod, String port) {}

    ApiResponse handle(ResourceRequest asked) throws InterruptedException {
        String verb = VERBS.get(asked.method());
        if (verb == null) {
            throw ApiErrors.methodNotAllowed();
        }
        Predicate<ViewEntry> visible = live.access().require(asked, verb);
        Matcher target = TARGET.matcher(asked.name());
        if (!target.matches()) {
            throw ApiErrors.badRequest(
                    "the name must be [SCHEME:]NAME[:PORT], not \"" + asked.name() + "\"");
        }
        ApiRequest http = asked.request();
        var request =
                new ResourceRequest(
                        asked.kind(),
                        asked.namespace(),
                        target.group(2),
                        asked.subresource(),
                        http);
        String port = Strings.nullToEmpty(target.group(3));
        boolean isPod = request.kind().type().equals(ResourceType.PODS);
        Backend backend =
                isPod
                        ? new Backend(
                                reads.requireMemberObject(request, visible).origin().orElseThrow(),
                                port)
                        : chooseBackend(request, port, visible);
        ViewEntry.Origin pod = backend.pod();
        live.access().requirePlace(request, pod.member());
        var _ = live.require(request, pod, visible);
        String path = pathBehind(asked);
        admission.admitConnect(
                request,
                isPod ? pod.key() : request.key(),
                Json.object("v1", request.kind().kind() + "ProxyOptions").put("path", path));
        var call =
                new PodStreams.ProxyCall(
                        Strings.nullToEmpty(target.group(1)),
                        backend.port(),
                        http.method(),
                        path,
                        http.accept(),
                        http.contentType(),
                        http.body());
        return new ApiResponse.Proxied(
                upgradeHeaders -> {
                    try {
                        LiveObjects.logAct(request, "proxy", pod.member(), pod.key());
                        return streams.open(
                                new PodStreams.Request(
                                        pod.member(),
                                        pod.key(),
                                        "proxy",
                                        http.query(),
                                        upgradeHeaders,
                                        Optional.of(call)));
                    } catch (MemberException e) {
                        throw ViewErrors.of(e);
                    }
                },
                () -> !live.members().isReady(pod.member()),
                List.of());
    }

    /** A segment that climbs would reach other paths of the member's API with Portolan's rights. */
    private static String pathBehind(ResourceRequest request) {
        String path = request.request().path().replaceFirst("^(/+[^/]+){7}", "");
        if (Splitter.on('/').splitToList(path).contains("..")) {
            throw ApiErrors.badRequest("the path may not contain \"..\"");
        }
        return path;
    }

    private Backend chooseBackend(
            ResourceRequest request, String port, Predicate<ViewEntry> visible)
            throws InterruptedException {
        Document service =
                store.get(request.key(), ReadConsistency.LINEARIZABLE)
                        .orElseThrow(() -> ApiErrors.notFound(request.key()))
                        .content();
        String portName =
                service.items("spec", "ports").stream()
                        .filter(entry -> entry.path("port").asText().equals(port))
                        .map(entry -> entry.path("name").asText())
                        .findFirst()
                        .orElse(port);
        Set<ClusterName> given =
                Placement.membersGiven(
                                request.key(),
                                store.localContents(ResourceType.PLACEMENTS, request.namespace()))
                        .collect(Collectors.toSet());
        List<Backend> backends =
                caches
                        .open(ResourceType.ENDPOINT_SLICES, request.namespace(), request.caller())
                        .cache()
                        .snapshot()
                        .entries()
                        .stream()
                        .filter(visible)
                        .filter(slice -> given.contains(slice.origin().orElseThrow().member()))
                        .filter(slice ->
                                slice.object()
                                        .content()
                                        .text("metadata", "labels", "kubernetes.io/service-name")
                                        .equals(request.name()))
                        .flatMap(slice -> readyBackends(slice, portName))
                        .filter(backend ->
                                live.members().isReady(backend.pod().member())
                                        && live.access().mayPlace(request, backend.pod().member()))
                        .toList();
        if (backends.isEmpty()) {
            throw ViewErrors.unavailable(
                    "no endpoints available for service \"" + request.name() + "\"");
        }
        return backends.get(ThreadLocalRandom.current().nextInt(backends.size()));
    }

    private static Stream<Backend> readyBackends(ViewEntry slice, String portName) {
        Document content = slice.object().content();
        ClusterName member = slice.origin().orElseThrow().member();
        return content.items("ports").stream()
                .filter(port -> port.path("name").asText().equals(portName))
                .flatMap(port ->
                        content.items("endpoints").stream()
                                .filter(endpoint ->
                                        endpoint.at("/conditions/ready").asBoolean(true)
                                                && endpoint.at("/targetRef/kind")
                                                        .asText()
                                                        .equals("Pod"))
                                .map(endpoint ->
                                        new ResourceKey(
                                                ResourceType.PODS,
                                                content.namespace(),
                                                QualifiedNames.strip(
                                                        endpoint.at("/targetRef/name").asText())))
                                .map(pod ->
                                        new Backend(
                                                new ViewEntry.Origin(member, pod, Optional.empty()),
                                                Integer.toString(port.path("port").asInt()))));
    }
}
