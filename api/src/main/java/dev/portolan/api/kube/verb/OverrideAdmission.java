package dev.portolan.api.kube.verb;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.schema.KubeFedNames;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The admission stage that tries overrides out when a policy or a template is written. It finds the
 * pairs of policy and object that the write affects, and {@link OverrideTrial} checks their copies.
 * It must run after authorization, because its errors describe other objects. Thread-safe.
 */
final class OverrideAdmission {
    private static final List<ResourceType> POLICY_TYPES =
            List.of(ResourceType.PLACEMENT_POLICIES, ResourceType.CLUSTER_PLACEMENT_POLICIES);

    /** The fields of a policy that decide which copies its overrides produce. */
    private static final List<String> POLICY_INPUTS =
            List.of(
                    "/spec/overrides",
                    "/spec/resourceSelectors",
                    "/spec/clusterAffinity",
                    "/spec/priority",
                    "/spec/replicas/mode",
                    "/status/author");

    private final AdmissionCheck.ObjectLister objects;
    private final RbacAuthorizer rbac;
    private final DynamicAdmissionStage dynamic;
    private final OverriddenCopyCheck copies;

    OverrideAdmission(
            AdmissionCheck.ObjectLister objects,
            RbacAuthorizer rbac,
            DynamicAdmissionStage dynamic,
            OverriddenCopyCheck copies) {
        this.objects = objects;
        this.rbac = rbac;
        this.dynamic = dynamic;
        this.copies = copies;
    }

    /**
     * Checks a write, and returns warnings for the client.
     *
     * @throws dev.portolan.api.protocol.ApiException 422 that names rule and member
     */
    List<String> check(ResourceRequest request, Document object, Optional<Document> old) {
        ResourceType type = request.kind().type();
        if (POLICY_TYPES.contains(type)) {
            return checkPolicy(request, object, old);
        }
        return request.isStatus()
                        || type.group().equals(ResourceType.PORTOLAN_GROUP)
                        || type.equals(ResourceType.EVENTS)
                        || type.equals(ResourceType.LEASES)
                ? List.of()
                : checkTemplate(request, object, old);
    }

    private List<String> checkPolicy(
            ResourceRequest request, Document document, Optional<Document> old) {
        if (document.at("spec", "overrides").isEmpty()
                || old.filter(before -> hasSameInputs(before, document)).isPresent()) {
            return List.of();
        }
        PlacementPolicy policy = PlacementPolicy.read(document);
        OverrideTrial trial = newTrial(request, document);
        for (ServedKind kind : selectedKinds(policy)) {
            if (kind.namespaced() || policy.namespace().isNone()) {
                for (Document object : objects.list(kind.type(), policy.namespace())) {
                    trial.run(
                            kind,
                            new OverrideTrial.Subject(document, policy, object),
                            old.flatMap(before -> OverrideTrial.Subject.of(before, object)));
                }
            }
        }
        return trial.warnings();
    }

    private static boolean hasSameInputs(Document before, Document after) {
        return POLICY_INPUTS.stream()
                .allMatch(path -> before.node().at(path).equals(after.node().at(path)));
    }

    private List<ServedKind> selectedKinds(PlacementPolicy policy) {
        List<ServedKind> kinds = new ArrayList<>();
        for (OverrideRule rule : policy.spec().overrides()) {
            for (ResourceSelector selector :
                    rule.resourceSelectors().isEmpty()
                            ? policy.spec().resourceSelectors().stream()
                                    .flatMap(ResourceSelector::byKind)
                                    .toList()
                            : rule.resourceSelectors()) {
                dynamic.kinds()
                        .byKind(selector.apiVersion(), selector.kind())
                        .filter(kind ->
                                kinds.stream().noneMatch(seen -> seen.type().equals(kind.type())))
                        .ifPresent(kinds::add);
            }
        }
        return kinds;
    }

    private List<String> checkTemplate(
            ResourceRequest request, Document template, Optional<Document> old) {
        List<OverrideTrial.Subject> subjects =
                policies(objects, template.namespace())
                        .filter(policy -> !(request.isDryRun() && isFromKubeFed(policy)))
                        .flatMap(policy -> OverrideTrial.Subject.of(policy, template).stream())
                        .toList();
        if (subjects.isEmpty()
                || old.map(OverrideTarget::authoredFields)
                        .filter(OverrideTarget.authoredFields(template)::equals)
                        .isPresent()) {
            return List.of();
        }
        OverrideTrial trial = newTrial(request, template);
        for (OverrideTrial.Subject subject : subjects) {
            trial.run(
                    request.kind(),
                    subject,
                    old.flatMap(before -> OverrideTrial.Subject.of(subject.stored(), before)));
        }
        return trial.warnings();
    }

    /** Returns the policies that can select an object of a namespace. */
    static Stream<Document> policies(AdmissionCheck.ObjectLister objects, Namespace namespace) {
        return Stream.concat(
                objects.list(ResourceType.CLUSTER_PLACEMENT_POLICIES, Namespace.NONE).stream(),
                namespace.isNone()
                        ? Stream.empty()
                        : objects.list(ResourceType.PLACEMENT_POLICIES, namespace).stream());
    }

    /**
     * KubeFed's admission tries finished copies in dry runs, which must not be overridden again.
     */
    private static boolean isFromKubeFed(Document policy) {
        return policy.items("metadata", "ownerReferences").stream()
                .anyMatch(owner ->
                        ResourceType.groupOf(owner.path("apiVersion").asText())
                                .equals(KubeFedNames.TYPES_GROUP));
    }

    private OverrideTrial newTrial(ResourceRequest request, Document written) {
        return new OverrideTrial(request, written, new OverrideScope(objects, rbac), copies);
    }
}
