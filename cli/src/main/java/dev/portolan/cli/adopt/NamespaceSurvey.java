package dev.portolan.cli.adopt;

import dev.portolan.cli.adopt.AdoptionPlan.Candidate;
import dev.portolan.cli.adopt.AdoptionPlan.Skipped;
import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.join.ClusterClient;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberApi;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads a namespace of a member, and decides what can be adopted. It changes nothing, and uses only
 * the caller's credentials in both clusters. Use an instance once, from one thread.
 */
public final class NamespaceSurvey {
    /** Portolan changes and deletes copies for the user, who must have those rights already. */
    private static final List<String> REQUIRED_VERBS = List.of("patch", "delete");

    private final ControlClient control;
    private final ClusterClient cluster;
    private final MemberCluster member;
    private final Namespace namespace;
    private final Map<ResourceType, Optional<String>> typeObstacles = new HashMap<>();
    private final List<Candidate> adopted = new ArrayList<>();
    private final List<Candidate> unfinished = new ArrayList<>();
    private final List<Candidate> helmReleases = new ArrayList<>();
    private final List<Skipped> skipped = new ArrayList<>();

    public NamespaceSurvey(
            ControlClient control,
            ClusterClient cluster,
            MemberCluster member,
            Namespace namespace) {
        this.control = control;
        this.cluster = cluster;
        this.member = member;
        this.namespace = namespace;
    }

    /**
     * Surveys the namespace.
     *
     * @throws ClientException if the namespace or the member cannot be adopted from
     */
    public AdoptionPlan run() {
        requireAdoptable();
        cluster.connection().discover().preferredVersions().values().stream()
                .filter(resource ->
                        resource.namespaced() && AdoptionRules.isWorthListing(resource.type()))
                // Claims come last, because they follow the workloads that were adopted.
                .sorted(
                        Comparator.comparing((ApiCatalog.Resource resource) -> isClaim(resource))
                                .thenComparing(ApiCatalog.Resource::type))
                .forEach(resource -> list(resource).forEach(object -> classify(resource, object)));
        return new AdoptionPlan(adopted, unfinished, helmReleases, skipped);
    }

    private void requireAdoptable() {
        if (namespace.equals(Namespace.SYSTEM) || namespace.name().startsWith("kube-")) {
            throw new ClientException(
                    "namespace "
                            + namespace
                            + " belongs to the member itself, and cannot be adopted");
        }
        if (!member.isReady() || member.spec().suspend()) {
            throw new ClientException(
                    member.name()
                            + " is "
                            + (member.isReady() ? "suspended" : "not Ready")
                            + ", so nothing can be adopted from it");
        }
        // A tenant may not read this. With another cluster, the adoption then stops before it
        // creates a workload, because the member never lists that workload as adoptable.
        MemberApi.Response identity =
                cluster.connection().api().get("api/v1/namespaces/kube-system");
        String clusterId = member.status().clusterId();
        if (identity.isSuccess()
                && !clusterId.isEmpty()
                && !identity.body().uid().equals(clusterId)) {
            throw new ClientException(
                    "--member-kubeconfig names another cluster than " + member.name());
        }
    }

    private List<Document> list(ApiCatalog.Resource resource) {
        MemberApi.Response probe =
                cluster.connection().api().get(resource.path(namespace.name(), "") + "?limit=1");
        if (probe.isSuccess()) {
            return cluster.connection().list(resource.type(), namespace, Map.of());
        }
        if (probe.code() != 404 && probe.code() != 405) {
            skipped.add(
                    new Skipped(
                            resource.type().toString(),
                            probe.code() == 403
                                    ? "you may not list them in the member"
                                    : "cannot be listed: " + probe.message()));
        }
        return List.of();
    }

    private void classify(ApiCatalog.Resource resource, Document object) {
        var candidate =
                new Candidate(
                        resource,
                        AdoptionRules.template(resource.type(), object),
                        AdoptionRules.authors(object));
        if (AdoptionRules.isManaged(object)
                && WorkloadAdoption.isAllowedBy(object)
                && !object.has("metadata", "ownerReferences")
                && member.name().value().equals(object.labels().get(AdoptionRules.ADOPTED_FROM))) {
            unfinished.add(candidate);
        } else if (AdoptionRules.isHelmRelease(candidate.key(), object)) {
            helmReleases.add(candidate);
        } else {
            AdoptionRules.reasonToSkip(candidate.key(), object)
                    .or(() -> unusedClaim(candidate))
                    .or(() -> AdoptionRules.changeOnPropagation(object, member))
                    .or(() ->
                            typeObstacles.computeIfAbsent(
                                    resource.type(), _ -> typeObstacle(resource)))
                    .or(() ->
                            control.find(candidate.path())
                                    .map(existing -> conflict(candidate, existing))
                                    .orElseGet(() -> refusal(candidate)))
                    .ifPresentOrElse(
                            reason -> skipped.add(new Skipped(candidate.display(), reason)),
                            () -> adopted.add(candidate));
        }
    }

    static boolean isClaim(ApiCatalog.Resource resource) {
        return resource.type().equals(ResourceType.VOLUME_CLAIMS);
    }

    private Optional<String> unusedClaim(Candidate claim) {
        boolean isUnused =
                isClaim(claim.resource())
                        && adopted.stream()
                                .noneMatch(workload ->
                                        workload.template()
                                                .at("spec")
                                                .findValuesAsText("claimName")
                                                .contains(claim.key().name()))
                        && !isPending(claim);
        return isUnused
                ? Optional.of(
                        "is not named by an adopted workload; a StatefulSet goes on using its own"
                                + " claims")
                : Optional.empty();
    }

    /** Returns true if an interrupted run has left a template, whose workload may be managed. */
    private boolean isPending(Candidate candidate) {
        return control.find(candidate.path())
                .filter(template -> template.has("metadata", "labels", AdoptionRules.ADOPTED_FROM))
                .isPresent();
    }

    private Optional<String> typeObstacle(ApiCatalog.Resource resource) {
        String root =
                (resource.type().group().isEmpty() ? "/api/" : "/apis/") + resource.apiVersion();
        if (control.find(root).map(ApiCatalog::read).orElse(List.of()).stream()
                .noneMatch(resource::equals)) {
            return Optional.of(
                    "is of a kind that the control cluster does not serve; apply its"
                            + " CustomResourceDefinition there");
        }
        return REQUIRED_VERBS.stream()
                .filter(verb -> !cluster.isAllowed(verb, resource.type(), namespace))
                .findFirst()
                .map(verb -> "you may not " + verb + " " + resource.type() + " in the member");
    }

    /** Returns the reason why an existing template cannot stand for the object. */
    private Optional<String> conflict(Candidate candidate, Document existing) {
        if (NamespaceAdoption.isPending(existing, member.name())) {
            return Optional.empty();
        }
        if (PropagationAnnotations.isSuspended(existing)) {
            return Optional.of("has a suspended template");
        }
        if (!AdoptionRules.haveSameContent(
                AdoptionRules.template(candidate.resource().type(), existing),
                candidate.template())) {
            return Optional.of(
                    "differs from the template of the same name; delete or correct the template");
        }
        String ownPolicy = NamespaceAdoption.policyName(namespace, member.name());
        return control.find(ResourceType.PLACEMENTS, namespace, candidate.ref().placementName())
                .map(Placement::read)
                .map(Placement::spec)
                .filter(placed ->
                        !placed.clusters().isEmpty() && !placed.policy().equals(ownPolicy))
                .map(placed ->
                        "has a template that "
                                + placed.policy()
                                + " places; annotate the object in the member with "
                                + WorkloadAdoption.ANNOTATION
                                + "=true instead");
    }

    /** Asks the control cluster whether it would store the template, and store it unchanged. */
    private Optional<String> refusal(Candidate candidate) {
        ControlClient.Answer answer =
                control.send(
                        "POST",
                        candidate.collectionPath() + "?dryRun=All&fieldValidation=Strict",
                        candidate.template());
        if (answer.status() == 404) {
            return Optional.empty(); // only in a dry run, which does not create the namespace
        }
        if (answer.status() / 100 == 4 && answer.status() != 429) {
            return Optional.of("is refused by the control cluster: " + answer.message());
        }
        Document stored =
                AdoptionRules.template(
                        candidate.resource().type(),
                        ControlClient.require(answer, "check " + candidate.display()).body());
        return stored.at("spec", "template").equals(candidate.template().at("spec", "template"))
                ? Optional.empty()
                : Optional.of(
                        "would get another pod template from the control cluster's admission, which"
                                + " would restart the pods");
    }
}
