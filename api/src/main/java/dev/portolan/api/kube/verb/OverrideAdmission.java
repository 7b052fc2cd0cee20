package dev.portolan.api.kube.verb;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.kube.verb.OverrideScope.Placing;
import dev.portolan.api.kube.verb.OverrideTrial.Subject;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.rollout.RolloutSnapshot;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The admission stage that tries overrides out when a policy or a template is written. It finds the
 * pairs of policy and object that the write affects, and {@link OverrideTrial} checks their copies.
 * It must run after authorization, because its errors describe other objects. Thread-safe.
 */
final class OverrideAdmission {
    /** The fields of a policy that decide which copies its overrides produce. */
    private static final List<String> POLICY_INPUTS =
            List.of(
                    "/spec/overrides",
                    "/spec/resourceSelectors",
                    "/spec/clusterAffinity",
                    "/spec/priority",
                    "/spec/excludeNamespaces",
                    "/spec/replicas/mode",
                    "/spec/volumeAffinity",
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
        if (PlacementPolicy.isType(type) || OverridePolicy.isType(type)) {
            if (old.filter(before -> hasSameInputs(before, object)).isPresent()) {
                return List.of();
            }
            return OverridePolicy.isType(type)
                    ? checkOverridePolicy(request, object, old)
                    : checkPolicy(request, object, old);
        }
        boolean onlyReports =
                request.isStatus()
                        && old.filter(before ->
                                        before.labels().equals(object.labels())
                                                && before.annotations()
                                                        .equals(object.annotations()))
                                .isPresent();
        return onlyReports
                        || ResourceType.isPortolanGroup(type.group())
                        || type.equals(ResourceType.EVENTS)
                        || type.equals(ResourceType.LEASES)
                ? List.of()
                : checkTemplate(request, object, old);
    }

    private List<String> checkPolicy(
            ResourceRequest request, Document document, Optional<Document> old) {
        var scope = new OverrideScope(objects, rbac, request);
        // For a cluster-wide policy, the second list has those of all namespaces.
        List<ResourceSelector> overridden =
                Stream.concat(
                                objects
                                        .list(
                                                ResourceType.CLUSTER_OVERRIDE_POLICIES,
                                                Namespace.NONE)
                                        .stream(),
                                objects
                                        .list(ResourceType.OVERRIDE_POLICIES, document.namespace())
                                        .stream())
                        .flatMap(stored -> OverridePolicy.tryRead(stored).stream())
                        .flatMap(policy -> policy.spec().resourceSelectors().stream())
                        .toList();
        Placing placing = Placing.read(document);
        Optional<Placing> before =
                old.flatMap(stored -> ObjectFields.tryRead(stored, Placing::read));
        var trial = new OverrideTrial(request, document, List.of(), scope, copies);
        forEachObject(
                overridden,
                document.namespace(),
                (kind, object) -> {
                    if (placing.policy().selects(object)
                            || scope.follows(placing.policy(), kind.type(), object)) {
                        OverridePolicies policies = scope.overridePolicies(object.namespace());
                        trial.run(
                                kind,
                                new Subject(Optional.of(placing), policies, object),
                                before.map(_ -> new Subject(before, policies, object)));
                    }
                });
        return trial.warnings();
    }

    /**
     * The objects that the policy no longer selects count too, since other rules may build on it.
     */
    private List<String> checkOverridePolicy(
            ResourceRequest request, Document document, Optional<Document> old) {
        OverridePolicy policy = OverridePolicy.read(document);
        List<OverridePolicy> versions =
                Stream.concat(Stream.of(policy), old.flatMap(OverridePolicy::tryRead).stream())
                        .toList();
        var scope = new OverrideScope(objects, rbac, request);
        var trial = new OverrideTrial(request, document, policy.spec().overrides(), scope, copies);
        Map<Namespace, OverridePolicies> changed = new HashMap<>();
        forEachObject(
                versions.stream()
                        .flatMap(version -> version.spec().resourceSelectors().stream())
                        .toList(),
                policy.namespace(),
                (kind, object) -> {
                    if (versions.stream().anyMatch(version -> version.selects(object))) {
                        OverridePolicies before = scope.overridePolicies(object.namespace());
                        OverridePolicies after =
                                changed.computeIfAbsent(
                                        object.namespace(), _ -> before.with(policy));
                        for (Optional<Placing> placing : propagating(scope, kind, object)) {
                            trial.run(
                                    kind,
                                    new Subject(placing, after, object),
                                    Optional.of(new Subject(placing, before, object)));
                        }
                    }
                });
        return trial.warnings();
    }

    /** Returns the policies that propagate an object, or one empty entry if none does yet. */
    private static List<Optional<Placing>> propagating(
            OverrideScope scope, ServedKind kind, Document object) {
        List<Optional<Placing>> found =
                scope.policies(object.namespace()).stream()
                        .filter(placing -> scope.propagates(placing.policy(), kind.type(), object))
                        .map(Optional::of)
                        .toList();
        return found.isEmpty() ? List.of(Optional.empty()) : found;
    }

    private static boolean hasSameInputs(Document before, Document after) {
        return POLICY_INPUTS.stream()
                .allMatch(path -> before.node().at(path).equals(after.node().at(path)));
    }

    /** Visits the objects of the selectors' kinds that a policy of a namespace can reach. */
    private void forEachObject(
            List<ResourceSelector> selectors,
            Namespace namespace,
            BiConsumer<ServedKind, Document> action) {
        for (ServedKind kind : selectedKinds(selectors)) {
            if (kind.namespaced() || namespace.isNone()) {
                objects.list(kind.type(), namespace).stream()
                        // These get no copies, and an error could quote them.
                        .filter(object -> !Namespace.WITH_CREDENTIALS.contains(object.namespace()))
                        .filter(object ->
                                !RolloutSnapshot.isKey(
                                        new ResourceKey(
                                                kind.type(), object.namespace(), object.name())))
                        .forEach(object -> action.accept(kind, object));
            }
        }
    }

    private Collection<ServedKind> selectedKinds(List<ResourceSelector> selectors) {
        Map<ResourceType, ServedKind> kinds = new LinkedHashMap<>();
        for (ResourceSelector selector :
                selectors.stream().flatMap(ResourceSelector::byKind).toList()) {
            dynamic.kinds()
                    .byKind(selector.apiVersion(), selector.kind())
                    .ifPresent(kind -> kinds.putIfAbsent(kind.type(), kind));
        }
        return kinds.values();
    }

    private List<String> checkTemplate(
            ResourceRequest request, Document template, Optional<Document> old) {
        var scope = new OverrideScope(objects, rbac, request);
        OverridePolicies policies = scope.overridePolicies(template.namespace());
        if (!policies.rulesFor(template).hasRules()
                || old.map(OverrideTarget::authoredFields)
                        .filter(OverrideTarget.authoredFields(template)::equals)
                        .isPresent()) {
            return List.of();
        }
        var trial = new OverrideTrial(request, template, List.of(), scope, copies);
        for (Optional<Placing> placing : propagating(scope, request.kind(), template)) {
            trial.run(
                    request.kind(),
                    new Subject(placing, policies, template),
                    old.map(before -> new Subject(placing, policies, before)));
        }
        return trial.warnings();
    }
}
