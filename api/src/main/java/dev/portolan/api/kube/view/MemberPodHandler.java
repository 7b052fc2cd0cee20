package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.verb.DeleteOptions;
import dev.portolan.api.kube.verb.DynamicAdmissionStage;
import dev.portolan.api.kube.verb.PatchHandler;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.view.MemberStream;
import dev.portolan.model.view.MemberViewPorts;
import dev.portolan.model.view.PodStreams;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The handler for what users do with a member's object besides reading it: a pod's streams and
 * ephemeral containers, its eviction and its deletion.
 */
final class MemberPodHandler {
    private static final Logger LOG = LoggerFactory.getLogger(MemberPodHandler.class);

    /**
     * The parameters that are passed on. {@code insecureSkipTLSVerifyBackend} is left out on
     * purpose.
     */
    private static final Map<String, Set<String>> PARAMETERS =
            Map.of(
                    "log",
                            Set.of(
                                    "container",
                                    "follow",
                                    "previous",
                                    "sinceSeconds",
                                    "sinceTime",
                                    "timestamps",
                                    "tailLines",
                                    "limitBytes",
                                    "stream"),
                    "exec", Set.of("container", "stdin", "stdout", "stderr", "tty", "command"),
                    "attach", Set.of("container", "stdin", "stdout", "stderr", "tty"),
                    "portforward", Set.of("ports"));

    private static final int MAX_CONFLICT_ATTEMPTS = 4;

    private final MemberDirectory members;
    private final PodEvictor evictor;
    private final ViewReadHandler reads;
    private final ViewAccess access;
    private final MemberViewPorts ports;
    private final DynamicAdmissionStage admission;

    MemberPodHandler(
            MemberDirectory members,
            ViewReadHandler reads,
            ViewAccess access,
            MemberViewPorts ports,
            DynamicAdmissionStage admission,
            PodEvictor evictor) {
        this.evictor = evictor;
        this.admission = admission;
        this.members = members;
        this.reads = reads;
        this.access = access;
        this.ports = ports;
    }

    static boolean isStream(String subresource) {
        return PARAMETERS.containsKey(subresource);
    }

    /**
     * Authorizes a stream. All but the log need {@code create}, also when a WebSocket makes the
     * request a GET.
     */
    ApiResponse stream(ResourceRequest request) throws InterruptedException {
        boolean isLog = request.subresource().equals("log");
        Predicate<ViewEntry> visible = access.require(request, isLog ? "get" : "create");
        String method = request.method();
        if (!method.equals("GET") && (isLog || !method.equals("POST"))) {
            throw ApiErrors.methodNotAllowed();
        }
        ViewEntry entry =
                isLog
                        ? reads.requireMemberObject(request, visible, this::copyForLog)
                        : reads.requireMemberObject(request, visible);
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        if (!isLog) {
            access.requirePlace(request, pod.member());
        }
        var _ = requireLive(request, pod, visible);
        Map<String, List<String>> query = new HashMap<>(request.request().query());
        query.keySet().retainAll(PARAMETERS.getOrDefault(request.subresource(), Set.of()));
        if (!isLog) {
            admission.admitConnect(
                    request, pod.key(), StreamOptions.of(request.subresource(), query));
        }
        return new ApiResponse.Proxied(
                upgradeHeaders -> {
                    if (!isLog && upgradeHeaders.isEmpty()) {
                        throw ApiErrors.badRequest("Upgrade request required");
                    }
                    return open(
                            request,
                            new PodStreams.Request(
                                    pod.member(),
                                    pod.key(),
                                    request.subresource(),
                                    query,
                                    upgradeHeaders));
                },
                () -> !members.isReady(pod.member()),
                List.of());
    }

    /**
     * Chooses among the copies of a Pod template, since a client such as {@code helm test --logs}
     * knows only the template's name. A failed copy has the most telling log, a pending one none.
     */
    private ViewEntry copyForLog(List<ViewEntry> copies) {
        ViewEntry chosen =
                Collections.min(
                        copies,
                        Comparator.comparing((ViewEntry copy) ->
                                        !members.isReady(copy.origin().orElseThrow().member()))
                                .thenComparing(copy -> !hasPhase(copy, "Failed"))
                                .thenComparing(copy -> hasPhase(copy, "Pending"))
                                .thenComparing(copy -> copy.object().key()));
        ResponseWarnings.add(
                "this is the log of %s; the pod's copies are %s"
                        .formatted(
                                chosen.object().key().name(),
                                MessageText.list(
                                        copies.stream()
                                                .map(copy -> copy.object().key().name())
                                                .sorted()
                                                .toList())));
        return chosen;
    }

    private static boolean hasPhase(ViewEntry pod, String phase) {
        return pod.object().content().text("status", "phase").equals(phase);
    }

    private MemberStream open(ResourceRequest request, PodStreams.Request stream)
            throws InterruptedException {
        try {
            MemberStream opened = ports.streams().open(stream);
            if (!stream.subresource().equals("log")) {
                logAct(request, stream.subresource(), stream.member(), stream.pod());
            }
            return opened;
        } catch (MemberException e) {
            throw ViewErrors.of(e);
        }
    }

    /**
     * Handles a write that names a member's object: deletes a pod, and refuses anything else.
     * Returns empty if the write is for a template.
     */
    Optional<ApiResponse> write(ResourceRequest request) throws InterruptedException {
        boolean deletesPod =
                request.method().equals("DELETE")
                        && request.kind().type().equals(ResourceType.PODS)
                        && request.subresource().isEmpty();
        if (request.name().isEmpty()
                || !(deletesPod || members.exists(QualifiedNames.suffix(request.name())))) {
            return Optional.empty();
        }
        Predicate<ViewEntry> visible = access.require(request, request.accessRequest().verb());
        Optional<ViewEntry> entry = reads.findMemberObject(request, visible);
        if (entry.isEmpty()) {
            return Optional.empty();
        }
        if (!deletesPod) {
            throw ViewErrors.readOnly(
                    request.kind().type() + " such as \"" + request.name() + "\"");
        }
        return Optional.of(delete(request, entry.get(), visible));
    }

    private ApiResponse delete(
            ResourceRequest request, ViewEntry entry, Predicate<ViewEntry> visible)
            throws InterruptedException {
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        DeleteOptions options = DeleteOptions.of(request);
        var _ = requireChangeable(request, entry, visible);
        options.checkPreconditions(entry.object());
        admission.admitDelete(
                request,
                new StoredObject(
                        pod.key(),
                        entry.object().created(),
                        entry.object().revision(),
                        entry.object().content()),
                options);
        if (!options.dryRun()) {
            // The pod keeps its grace period: a forced deletion could leave two pods writing to one
            // volume.
            ObjectNode body = Json.object("v1", "DeleteOptions");
            body.putObject("preconditions").put("uid", entry.object().content().uid());
            ports.objects().delete(pod.member(), pod.key(), Document.wrap(body));
            logAct(request, "delete", pod.member(), pod.key());
        }
        return ApiResponse.json(200, entry.named(request.name()).render());
    }

    /** Handles {@code pods/eviction}. As in a deletion, the pod keeps its grace period. */
    ApiResponse evict(ResourceRequest request) throws InterruptedException {
        Predicate<ViewEntry> visible = access.require(request, "create");
        if (!request.method().equals("POST")) {
            throw ApiErrors.methodNotAllowed();
        }
        Document asked = Document.wrap(RequestBodyParser.parseObject(request.request()));
        if (!asked.name().equals(request.name())) {
            throw ApiErrors.badRequest("name in URL does not match name in Eviction object");
        }
        DeleteOptions options = DeleteOptions.of(request, asked.at("deleteOptions"));
        ViewEntry entry = reads.requireMemberObject(request, visible);
        MemberObject live = requireChangeable(request, entry, visible);
        options.checkPreconditions(entry.object());
        ResourceKey pod = entry.origin().orElseThrow().key();
        ObjectNode body = ObjectSkeleton.of("policy/v1", "Eviction", pod);
        body.withObject("/deleteOptions/preconditions").put("uid", live.content().uid());
        if (options.dryRun()) {
            body.withArray("/deleteOptions/dryRun").add("All");
        }
        Document eviction = Document.wrap(body);
        var _ =
                admission.admitInMember(
                        options.dryRun() ? request.asDryRun() : request,
                        pod,
                        eviction,
                        Optional.empty());
        MemberObjectSource.Reply reply = evictor.evict(live, pod, eviction);
        if (!reply.isSuccess()) {
            throw ViewErrors.of(live.member(), reply);
        }
        if (!options.dryRun()) {
            logAct(request, "evict", live.member(), pod);
        }
        return ApiResponse.json(
                201,
                ResponseJson.newTypedObject("v1", "Status")
                        .put("status", "Success")
                        .put("code", 201));
    }

    /** Handles {@code pods/ephemeralcontainers}, which {@code kubectl debug} patches. */
    ApiResponse debug(ResourceRequest request) throws InterruptedException {
        Predicate<ViewEntry> visible = access.require(request, request.accessRequest().verb());
        if (!Set.of("GET", "PATCH", "PUT").contains(request.method())) {
            throw ApiErrors.methodNotAllowed();
        }
        ViewEntry entry = reads.requireMemberObject(request, visible);
        StoredObject shown = entry.named(request.name());
        if (request.method().equals("GET")) {
            return ApiResponse.json(200, shown.render());
        }
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        MemberObjectSource.Reply reply;
        int attempts = 0;
        do {
            Document live = requireChangeable(request, entry, visible).content();
            reply =
                    ports.objects()
                            .patch(
                                    pod.member(),
                                    pod.key(),
                                    request.subresource(),
                                    admitContainers(request, pod.key(), shown, live),
                                    request.isDryRun());
        } while (reply.code() == 409 && ++attempts < MAX_CONFLICT_ATTEMPTS);
        if (!reply.isSuccess()) {
            throw ViewErrors.of(pod.member(), reply);
        }
        if (!request.isDryRun()) {
            logAct(request, "debug", pod.member(), pod.key());
        }
        if (pod.isCopy() && !shown.key().equals(entry.object().key())) {
            ResponseWarnings.add(
                    "only the copy has the new container; attach to "
                            + entry.object().key().name());
        }
        return ApiResponse.json(200, withContainersOf(reply.body().node(), shown.render()));
    }

    /**
     * Returns the merge patch for the member. It has exactly the containers that admission has
     * seen.
     */
    private Document admitContainers(
            ResourceRequest request, ResourceKey pod, StoredObject shown, Document live) {
        ObjectNode wanted =
                request.method().equals("PUT")
                        ? RequestBodyParser.parseObject(request.request())
                        : PatchHandler.applyTo(
                                withContainersOf(live.node(), shown.render()).mutableCopy(),
                                request);
        String version = wanted.at("/metadata/resourceVersion").asText("");
        if (!version.isEmpty() && !version.equals(shown.revision().toString())) {
            throw ApiErrors.staleResourceVersion(request.key());
        }
        JsonNode admitted =
                admission.admitInMember(
                        request, pod, withContainersOf(wanted, live), Optional.of(live));
        return withContainersOf(admitted, Document.empty())
                .edit(root ->
                        root.putObject("metadata")
                                .put("resourceVersion", live.text("metadata", "resourceVersion")));
    }

    private static Document withContainersOf(JsonNode source, Document pod) {
        JsonNode containers = source.at("/spec/ephemeralContainers");
        return pod.edit(root ->
                root.withObject("/spec")
                        .set(
                                "ephemeralContainers",
                                containers.isMissingNode() ? root.arrayNode() : containers));
    }

    /** Returns the live pod, if it is the cached one and the caller may act in its member. */
    private MemberObject requireChangeable(
            ResourceRequest request, ViewEntry entry, Predicate<ViewEntry> visible)
            throws InterruptedException {
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        access.requirePlace(request, pod.member());
        MemberObject live = requireLive(request, pod, visible);
        if (!live.content().uid().equals(entry.object().content().uid())) {
            throw ApiErrors.staleResourceVersion(request.key());
        }
        return live;
    }

    /**
     * Reads the pod and its owners again, because the cache may show an earlier pod of the same
     * name.
     */
    private MemberObject requireLive(
            ResourceRequest request, ViewEntry.Origin pod, Predicate<ViewEntry> visible)
            throws InterruptedException {
        if (!members.isReady(pod.member())) {
            throw ViewErrors.unavailable(ViewErrors.notReady(pod.member()));
        }
        MemberObject live =
                ports.objects()
                        .get(pod.member(), pod.key())
                        .orElseThrow(() -> ApiErrors.notFound(request.key()));
        StoredObject object = StoredObject.derived(pod.key(), Revision.ZERO, live.content());
        var origin = new ViewEntry.Origin(pod.member(), pod.key(), live.template());
        if (!visible.test(new ViewEntry(object, Optional.of(origin)))) {
            throw ApiErrors.notFound(request.key());
        }
        return live;
    }

    /** Names the user, whom the member's audit log knows only as Portolan. */
    private static void logAct(
            ResourceRequest request, String act, ClusterName member, ResourceKey pod) {
        LOG.info(
                "event=member-pod-{} user=\"{}\" member={} pod={}/{}",
                act,
                request.caller().user(),
                member,
                pod.namespace(),
                pod.name());
    }
}
