package dev.portolan.api.kube.view;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.kube.verb.DeleteOptions;
import dev.portolan.api.kube.verb.DynamicAdmissionStage;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.view.MemberObject;
import dev.portolan.model.view.MemberObjectSource;
import dev.portolan.model.view.MemberStream;
import dev.portolan.model.view.MemberViewPorts;
import dev.portolan.model.view.PodStreams;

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
 * eviction, and updates and deletions.
 */
final class MemberPodHandler {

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

    private final MemberDirectory members;
    private final PodEvictor evictor;
    private final ViewReadHandler reads;
    private final ViewAccess access;
    private final LiveObjects live;
    private final PodUpdater updater;
    private final MemberViewPorts ports;
    private final DynamicAdmissionStage admission;

    MemberPodHandler(
            ViewReadHandler reads,
            LiveObjects live,
            PodUpdater updater,
            MemberViewPorts ports,
            DynamicAdmissionStage admission,
            PodEvictor evictor) {
        this.evictor = evictor;
        this.admission = admission;
        this.members = live.members();
        this.live = live;
        this.updater = updater;
        this.reads = reads;
        this.access = live.access();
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
        var _ = live.require(request, pod, visible);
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
                                    upgradeHeaders,
                                    Optional.empty()));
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
                LiveObjects.logAct(request, stream.subresource(), stream.member(), stream.pod());
            }
            return opened;
        } catch (MemberException e) {
            throw ViewErrors.of(e);
        }
    }

    /**
     * Handles a write that names a member's object: updates a pod, deletes a pod or what a template
     * has created, and refuses anything else. Returns empty if the write is for a template.
     */
    Optional<ApiResponse> write(ResourceRequest request) throws InterruptedException {
        // An apply may be about to create a template of that name.
        boolean mayCreate = RequestBodyParser.isApply(request.request());
        if (request.name().isEmpty()
                || (mayCreate && !members.exists(QualifiedNames.suffix(request.name())))) {
            return Optional.empty();
        }
        Predicate<ViewEntry> visible = access.require(request, request.accessRequest().verb());
        ViewEntry entry = reads.findMemberObject(request, visible).orElse(null);
        if (entry == null) {
            return Optional.empty();
        }
        boolean isPod = request.kind().type().equals(ResourceType.PODS);
        if (request.subresource().isEmpty()
                && request.method().equals("DELETE")
                && (isPod || entry.origin().orElseThrow().template().isPresent())) {
            return Optional.of(delete(request, entry, visible));
        }
        if (request.subresource().isEmpty() && isPod && !request.method().equals("POST")) {
            return Optional.of(updater.update(request, PodChange.METADATA, entry, visible));
        }
        throw ViewErrors.readOnly(request.kind().type() + " such as \"" + request.name() + "\"");
    }

    private ApiResponse delete(
            ResourceRequest request, ViewEntry entry, Predicate<ViewEntry> visible)
            throws InterruptedException {
        ViewEntry.Origin pod = entry.origin().orElseThrow();
        DeleteOptions options = DeleteOptions.of(request);
        if (!pod.key().type().equals(ResourceType.PODS)
                && options.propagation()
                        .equals(Optional.of(DeleteOptions.PropagationPolicy.Orphan))) {
            throw ApiErrors.badRequest(
                    "the pods of "
                            + request.name()
                            + " cannot be orphaned, because nothing would stop them later; delete"
                            + " it with its pods");
        }
        var _ = live.requireChangeable(request, entry, visible);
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
            ObjectNode body =
                    Json.object("v1", "DeleteOptions").put("propagationPolicy", "Background");
            body.putObject("preconditions").put("uid", entry.object().content().uid());
            try {
                ports.objects().delete(pod.member(), pod.key(), Document.wrap(body));
            } catch (MemberException e) {
                throw ViewErrors.ofWrite(e, options.dryRun());
            }
            LiveObjects.logAct(request, "delete", pod.member(), pod.key());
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
        MemberObject current = live.requireChangeable(request, entry, visible);
        options.checkPreconditions(entry.object());
        ResourceKey pod = entry.origin().orElseThrow().key();
        ObjectNode body = ObjectSkeleton.of("policy/v1", "Eviction", pod);
        body.withObject("/deleteOptions/preconditions").put("uid", current.content().uid());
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
        MemberObjectSource.Reply reply;
        try {
            reply = evictor.evict(current, pod, eviction);
        } catch (MemberException e) {
            throw ViewErrors.ofWrite(e, options.dryRun());
        }
        if (!reply.isSuccess()) {
            throw ViewErrors.of(current.member(), reply);
        }
        if (!options.dryRun()) {
            LiveObjects.logAct(request, "evict", current.member(), pod);
        }
        return ApiResponse.json(
                201,
                ResponseJson.newTypedObject("v1", "Status")
                        .put("status", "Success")
                        .put("code", 201));
    }
}
