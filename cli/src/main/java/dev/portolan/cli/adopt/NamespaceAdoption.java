package dev.portolan.cli.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.cli.adopt.AdoptionPlan.Candidate;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ConditionPoller;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.cli.join.MemberRegistry;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.DesiredObject;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Carries out an {@link AdoptionPlan}. The templates stay suspended until the scheduler has placed
 * every replica where it runs, so Portolan writes nothing to the member before that. Every step is
 * idempotent, and a new survey finds the steps that an interrupted run left out.
 *
 * @param timeout the time to wait for each step of the control cluster
 */
public record NamespaceAdoption(
        ControlClient control,
        ClusterClient cluster,
        ClusterName member,
        Namespace namespace,
        Duration timeout,
        Consumer<String> progress) {
    /** Annotation of a template that this command has suspended. The value is the member. */
    private static final String PENDING = "portolan.dev/adopting-from";

    private static final String FIELD_MANAGER = "?fieldManager=portolan-adopt";

    private static final ConditionPoller POLLER = new ConditionPoller(Duration.ofMillis(250));

    static boolean isPending(Document template, ClusterName member) {
        return template.text("metadata", "annotations", PENDING).equals(member.value());
    }

    /** Returns the name of the policy, as Placements give it. */
    public static String policyName(Namespace namespace, ClusterName member) {
        return PlacementPolicy.display(namespace, AdoptionRules.policy(namespace, member).name());
    }

    /** Creates the namespace in the control cluster if it is missing, and then returns true. */
    public boolean createNamespace() {
        String path = "/api/v1/namespaces";
        // A tenant may be allowed to use the namespace, but not to read it.
        if (control.send("GET", path + "/" + namespace, "", "").status() == 404) {
            Document object =
                    Document.wrap(
                            ObjectSkeleton.of("v1", "Namespace", Namespace.NONE, namespace.name()));
            var _ =
                    ControlClient.require(
                            control.send("POST", path, object), "create namespace " + namespace);
            return true;
        }
        return false;
    }

    /**
     * Adopts the objects.
     *
     * @throws ClientException with the reason {@code UNFINISHED} if a step times out
     */
    public void run(AdoptionPlan plan) throws InterruptedException {
        List<Candidate> objects = plan.adopted();
        // A claim follows its workload. Selected, it would be created empty in every member.
        List<Candidate> selected =
                objects.stream()
                        .filter(object -> !NamespaceSurvey.isClaim(object.resource()))
                        .toList();
        if (!objects.isEmpty()) {
            objects.forEach(this::allowAdoption);
            await("the member to report the workloads", () -> unreportedWorkload(objects));
            objects.forEach(this::storeSuspended);
            if (!selected.isEmpty()) {
                storePolicy(selected);
            }
            await("the objects to be placed where they run", () -> misplacedObject(selected));
            objects.forEach(this::resume);
        }
        plan.unfinished().stream()
                .filter(object ->
                        control.find(object.path())
                                .filter(template -> isPending(template, member))
                                .isPresent())
                .forEach(this::resume);
        plan.helmReleases().forEach(this::copyIfAbsent);
        List<Candidate> remaining = new ArrayList<>(plan.unfinished());
        remaining.addAll(objects);
        await(
                "the takeover",
                () -> {
                    remaining.removeIf(this::transferFields);
                    return remaining.stream()
                            .findFirst()
                            .map(object ->
                                    object.display()
                                            + " is not managed yet; see `kubectl describe` of its"
                                            + " template");
                });
    }

    private void allowAdoption(Candidate object) {
        cluster.patch(
                object.key(),
                patch ->
                        patch.withObject("/metadata/annotations")
                                .put(WorkloadAdoption.ANNOTATION, "true"));
    }

    /** Until a workload is reported, its own pods count against it as unmanaged load. */
    private Optional<String> unreportedWorkload(List<Candidate> objects) {
        Map<String, Integer> reported =
                new MemberRegistry(control).require(member).status().adoptable().orElse(Map.of());
        return objects.stream()
                .filter(object ->
                        DesiredObject.isWorkload(object.key().type())
                                || object.key().type().equals(ResourceType.CRON_JOBS)
                                || hasInterpreter(object.key().type()))
                .filter(object ->
                        !reported.containsKey(
                                WorkloadAdoption.id(
                                        namespace, object.template().kind(), object.key().name())))
                .filter(object ->
                        cluster.connection()
                                .get(object.key())
                                .filter(AdoptionRules::isManaged)
                                .isEmpty())
                .findFirst()
                .map(object ->
                        member + " does not list " + object.display() + " in status.adoptable");
    }

    /** For a user who may not read interpreters, the wait for the Placement covers the report. */
    private boolean hasInterpreter(ResourceType type) {
        String path =
                ControlClient.path(
                        ResourceType.RESOURCE_INTERPRETERS, Namespace.NONE, type.toString());
        return type.group().contains(".") && control.send("GET", path, "", "").status() == 200;
    }

    /** A template of the user's own keeps its content. One of an interrupted run is renewed. */
    private void storeSuspended(Candidate object) {
        Consumer<ObjectNode> mark =
                root -> {
                    root.withObject("/metadata/labels")
                            .put(AdoptionRules.ADOPTED_FROM, member.value());
                    root.withObject("/metadata/annotations")
                            .put(PropagationAnnotations.SUSPEND, "true")
                            .put(PENDING, member.value());
                };
        Optional<Document> existing = control.find(object.path());
        if (existing.isEmpty()) {
            send("POST", object.collectionPath(), object.template().edit(mark));
        } else if (isPending(existing.get(), member)) {
            ObjectNode replacement = object.template().mutableCopy();
            mark.accept(replacement);
            replacement
                    .withObject("/metadata")
                    .put("resourceVersion", existing.get().text("metadata", "resourceVersion"));
            send("PUT", object.path(), Document.wrap(replacement));
        } else {
            patch(object.path(), mark);
            return;
        }
        // The tools that wrote the object now own the template's fields, so that their next
        // server-side apply can remove one. A create would assign all fields to this command.
        if (!object.authors().isEmpty()) {
            patch(
                    object.path(),
                    root ->
                            root.putObject("metadata")
                                    .putArray("managedFields")
                                    .addAll(object.authors()));
        }
    }

    /** An existing policy only gains selectors, so that the user's changes to it stay. */
    private void storePolicy(List<Candidate> selected) {
        Document fresh = AdoptionRules.policy(namespace, member);
        String collection = ControlClient.path(ResourceType.PLACEMENT_POLICIES, namespace, "");
        String path = collection + "/" + fresh.name();
        Optional<Document> existing = control.find(path);
        Document policy =
                AdoptionRules.withSelectors(
                        existing.orElse(fresh),
                        selected.stream().map(Candidate::template).toList(),
                        member);
        if (existing.isEmpty()) {
            send("POST", collection, policy);
        } else {
            patch(
                    path,
                    root ->
                            root.putObject("spec")
                                    .set(
                                            "resourceSelectors",
                                            policy.at("spec", "resourceSelectors")));
        }
    }

    private Optional<String> misplacedObject(List<Candidate> selected) {
        Map<String, Placement> placements =
                control.list(ResourceType.PLACEMENTS, namespace).stream()
                        .collect(Collectors.toMap(Document::name, Placement::read));
        return selected.stream()
                .flatMap(object ->
                        misplacement(object, placements.get(object.ref().placementName())).stream()
                                .map(problem -> object.display() + " " + problem))
                .findFirst();
    }

    private Optional<String> misplacement(Candidate object, @Nullable Placement placement) {
        if (placement == null || placement.lostItsPolicy()) {
            return Optional.of("has no Placement");
        }
        if (!placement.spec().policy().equals(policyName(namespace, member))) {
            return Optional.of("is selected by " + placement.spec().policy());
        }
        int running =
                DesiredObject.isWorkload(object.key().type())
                        ? object.template().at("spec", "replicas").asInt()
                        : 0;
        boolean staysWhole =
                placement.status().unplaced() == 0
                        && placement.spec().clusters().stream()
                                .anyMatch(share ->
                                        share.cluster().equals(member)
                                                && share.replicas() >= running);
        return staysWhole
                ? Optional.empty()
                : Optional.of(
                        "would not stay whole in " + member + ": " + placement.status().reason());
    }

    private void resume(Candidate object) {
        patch(
                object.path(),
                root ->
                        root.withObject("/metadata/annotations")
                                .putNull(PropagationAnnotations.SUSPEND)
                                .putNull(PENDING));
    }

    private void copyIfAbsent(Candidate release) {
        if (control.find(release.path()).isEmpty()) {
            send("POST", release.collectionPath(), release.template());
        }
    }

    /**
     * Removes the former field managers of an object that Portolan has applied. While they share a
     * field, removing it from the template would not remove it from the copy.
     *
     * @return false if Portolan has not applied the object yet, or it changed meanwhile
     */
    private boolean transferFields(Candidate object) {
        Optional<Document> live =
                cluster.connection().get(object.key()).filter(AdoptionRules::isManaged);
        if (live.isEmpty()) {
            return false;
        }
        ObjectNode patch = Json.mapper().createObjectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.put("resourceVersion", live.get().text("metadata", "resourceVersion"));
        metadata.putObject("annotations").putNull(WorkloadAdoption.ANNOTATION);
        ArrayNode kept = metadata.putArray("managedFields");
        for (JsonNode entry : live.get().items("metadata", "managedFields")) {
            if (entry.has("subresource")
                    || entry.path("manager").asText().equals(ManagedMetadata.FIELD_MANAGER)) {
                kept.add(entry);
            }
        }
        MemberApi api = cluster.connection().api();
        MemberApi.Response response =
                api.send(
                        "PATCH",
                        object.path().substring(1),
                        "application/merge-patch+json",
                        Document.wrap(patch));
        if (response.code() == 409) {
            return false;
        }
        var _ = api.requireSuccess("take over the fields of " + object.display(), response);
        return true;
    }

    private void send(String method, String path, Document body) {

        var _ =
                ControlClient.require(
                        control.send(method, path + FIELD_MANAGER, body), method + " " + path);
    }

    private void patch(String path, Consumer<ObjectNode> patch) {
        send("PATCH", path, Document.empty().edit(patch));
    }

    private void await(String goal, Supplier<Optional<String>> obstacle)
            throws InterruptedException {
        progress.accept("waiting for " + goal);
        if (!POLLER.until(timeout, () -> obstacle.get().isEmpty())) {
            obstacle.get()
                    .ifPresent(reason -> {
                        throw new ClientException(
                                ClientException.Reason.UNFINISHED,
                                reason
                                        + ". The pods keep running; remove the cause, and run the"
                                        + " same command again");
                    });
        }
    }
}
