package dev.portolan.api.kube.view;

import dev.portolan.api.kube.verb.ReadHandler;
import dev.portolan.api.kube.verb.ResourceRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.query.FieldSelector;
import dev.portolan.api.query.ListPage;
import dev.portolan.api.query.ListSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.WorkloadRef;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Adds the members' events to the list that {@code kubectl describe} requests. A member's object
 * gets its own events. A template gets the warnings about its copies and their pods, marked with
 * the member. Other lists of events show only the store.
 */
final class MemberEventHandler {
    /** Many replicas usually report the same problem. */
    private static final int MAX_EVENTS = 50;

    private static final Namespace NODE_EVENTS = Namespace.of("default");

    private final ViewCaches caches;
    private final ViewAccess access;
    private final InstantSource clock;
    private final ReadHandler storeReads;

    MemberEventHandler(
            ResourceStore store, ViewCaches caches, ViewAccess access, InstantSource clock) {
        this.caches = caches;
        this.access = access;
        this.clock = clock;
        this.storeReads = new ReadHandler(store, clock);
    }

    ApiResponse list(ResourceRequest request, Supplier<ApiResponse> stored)
            throws InterruptedException {
        if (!request.name().isEmpty()
                || !request.request()
                        .parameter("fieldSelector")
                        .orElse("")
                        .contains("involvedObject.name")) {
            return stored.get();
        }
        Predicate<ViewEntry> visible = access.require(request, "list");
        ListSelector selector = ListSelector.of(request.request(), request.kind());
        Map<String, String> subject = subjectOf(selector.fields());
        boolean isNode = "Node".equals(subject.get("kind"));
        if (!subject.containsKey("name") || (request.namespace().isNone() && !isNode)) {
            return stored.get();
        }
        ReadHandler.ReadResult<ListPage> own = storeReads.readPage(request);
        List<StoredObject> items = new ArrayList<>(own.value().items());
        List<String> warnings = new ArrayList<>(own.warnings());
        if (own.value().next().isEmpty()) {
            ViewCaches.Opened view =
                    caches.open(
                            ResourceType.EVENTS,
                            request.namespace().isNone() ? NODE_EVENTS : request.namespace(),
                            request.caller());
            view.cache().snapshot().entries().stream()
                    .filter(visible)
                    .flatMap(entry -> about(subject, entry).stream())
                    .filter(event -> selector.matches(event.content()))
                    .sorted(
                            Comparator.comparing((StoredObject event) ->
                                            event.content().text("lastTimestamp"))
                                    .reversed())
                    .limit(MAX_EVENTS)
                    .forEach(items::add);
            warnings.addAll(view.warnings());
        }
        return request.renderer(clock.instant())
                .renderList(
                        new ListPage(
                                own.value().revision(),
                                items,
                                own.value().next(),
                                OptionalLong.empty()),
                        warnings);
    }

    /** Returns the fields of {@code involvedObject} that a selector requires. */
    private static Map<String, String> subjectOf(FieldSelector selector) {
        Map<String, String> fields = new HashMap<>();
        selector.terms().stream()
                .filter(term -> term.equal() && term.path().getFirst().equals("involvedObject"))
                .forEach(term -> fields.put(term.path().getLast(), term.value()));
        return fields;
    }

    /** Returns the event as one about the subject, if it concerns the subject. */
    private static Optional<StoredObject> about(Map<String, String> subject, ViewEntry entry) {
        ViewEntry.Origin origin = entry.origin().orElseThrow();
        Document event = entry.object().content();
        String name = subject.getOrDefault("name", "");
        String involvedKind = event.text("involvedObject", "kind");
        String involvedName = event.text("involvedObject", "name");
        boolean hasSubjectsName =
                involvedName.equals(name)
                        || involvedName.equals(QualifiedNames.qualify(name, origin.member()));
        // The kubelet gives a node's name as its UID.
        boolean isSameObject =
                involvedKind.equals("Node")
                        || event.text("involvedObject", "uid").equals(subject.get("uid"))
                        || (!subject.containsKey("uid")
                                && involvedName.equals(
                                        QualifiedNames.qualify(
                                                QualifiedNames.strip(name), origin.member())));
        if (hasSubjectsName
                && isSameObject
                && involvedKind.equals(subject.getOrDefault("kind", involvedKind))) {
            return Optional.of(retarget(entry, subject, event.text("message")));
        }
        WorkloadRef template = origin.template().orElse(null);
        if (template == null
                || !template.name().equals(name)
                || !template.kind().equals(subject.getOrDefault("kind", template.kind()))
                || !event.text("type").equals("Warning")) {
            return Optional.empty();
        }
        Map<String, String> target = new HashMap<>(subject);
        target.putIfAbsent("apiVersion", template.apiVersion());
        target.putIfAbsent("kind", template.kind());
        target.putIfAbsent("fieldPath", "");
        String source = "Member %s, %s %s: ".formatted(origin.member(), involvedKind, involvedName);
        return Optional.of(retarget(entry, target, source + event.text("message")));
    }

    private static StoredObject retarget(
            ViewEntry entry, Map<String, String> subject, String message) {
        StoredObject event = entry.object();
        return new StoredObject(
                event.key(),
                event.created(),
                event.revision(),
                event.content()
                        .edit(root -> {
                            subject.forEach(root.withObject("/involvedObject")::put);
                            root.put("message", message);
                        }));
    }
}
