package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.override.MemberVariables;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.policy.VariantCache;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Applies overrides for the current members during one write, and refuses the write if a copy would
 * be broken or forbidden. Not thread-safe.
 *
 * <p>A broken copy is refused only if the policy is in effect for the object, and the write is what
 * breaks it. A forbidden copy is always refused, since the policy can take effect without a further
 * write.
 */
final class OverrideTrial {
    /** The different copies that one write may have to render, and their total size. */
    private static final int MAX_COPIES = 2_000;

    private static final long MAX_BYTES = 64L << 20;

    /** The combinations of object, rule and member that one write may have to consider. */
    private static final long MAX_MATCHES = 5_000_000;

    /** Validation costs ten times as much as rendering, and each member repeats it anyway. */
    private static final int MAX_VALIDATED_PER_OBJECT = 8;

    private static final int MAX_WARNINGS = 5;

    /** A policy that has overrides, in stored and decoded form, and an object. */
    record Subject(Document stored, PlacementPolicy policy, Document object) {
        /** Returns empty if the policy has no overrides, or is unreadable and so has no effect. */
        static Optional<Subject> of(Document stored, Document object) {
            try {
                return Overrides.readPolicy(stored)
                        .map(policy -> new Subject(stored, policy, object));
            } catch (DocumentException e) {
                return Optional.empty();
            }
        }

        Overrides overrides() {
            return policy.selects(object)
                    ? Overrides.forPlaced(policy, object)
                    : Overrides.forDependency(policy, object);
        }
    }

    private record VariantKey(List<String> rules, Optional<MemberVariables> member) {}

    private final ResourceRequest request;
    private final Document written;
    private final OverrideScope scope;
    private final OverriddenCopyCheck check;
    private final VariantCache variants = new VariantCache();
    private final Set<String> warnings = new LinkedHashSet<>();
    private final UnmatchedContainers containers = new UnmatchedContainers();
    private int copies;
    private long bytes;
    private long matches;

    OverrideTrial(
            ResourceRequest request,
            Document written,
            OverrideScope scope,
            OverriddenCopyCheck check) {
        this.request = request;
        this.written = written;
        this.scope = scope;
        this.check = check;
    }

    List<String> warnings() {
        return Stream.concat(warnings.stream(), containers.warnings()).limit(MAX_WARNINGS).toList();
    }

    /**
     * @param before the same pair before the write, if it existed
     * @throws ApiException 422 that names rule and member
     */
    void run(ServedKind kind, Subject subject, Optional<Subject> before) {
        Overrides overrides = subject.overrides();
        if (!overrides.hasRules()) {
            return;
        }
        matches += (long) overrides.rules().size() * scope.members(subject).size();
        if (!isWithinLimits()) {
            return;
        }
        noteContainers(subject, overrides.rules(), subject.object());
        Set<VariantKey> seen = new HashSet<>();
        for (MemberCluster member : scope.members(subject)) {
            Overrides.Variant variant = variants.variant(overrides, member);
            List<String> names = variant.rules().stream().map(OverrideRule::name).toList();
            if (!names.isEmpty() && seen.add(new VariantKey(names, variant.member()))) {
                copies++;
                bytes += subject.object().weight();
                if (!isWithinLimits()) {
                    return;
                }
                boolean validates = seen.size() <= MAX_VALIDATED_PER_OBJECT;
                tryCopy(kind, subject, before, member, variant.rules(), validates);
            }
        }
    }

    private void tryCopy(
            ServedKind kind,
            Subject subject,
            Optional<Subject> before,
            MemberCluster member,
            List<OverrideRule> rules,
            boolean validates) {
        Document template = subject.object();
        OverrideResult result = new Overrides(rules).apply(template, member);
        if (result instanceof OverrideResult.Applied(Document copy)) {
            noteContainers(subject, rules, copy);
        }
        Function<Document, Optional<String>> defect =
                copy -> defect(kind, subject, copy, validates);
        if (problem(result, defect).isPresent()
                && (scope.places(subject.policy(), template)
                        || scope.isDependency(subject.policy(), key(kind, template)))) {
            OverrideResult.Failed failed = blame(template, member, rules, defect);
            if (before.filter(old -> isBroken(kind, old, member)).isEmpty()) {
                throw refusal(subject, failed);
            }
            warnings.add(message(subject, failed));
        }
        Function<Document, Optional<String>> denial =
                copy ->
                        check.denial(
                                request, kind, template, copy, PolicyAuthor.of(subject.stored()));
        if (result instanceof OverrideResult.Applied && problem(result, denial).isPresent()) {
            throw refusal(subject, blame(template, member, rules, denial));
        }
    }

    /** The write of a template shows all objects of a rule only if the rule selects it by name. */
    private void noteContainers(Subject subject, List<OverrideRule> rules, Document object) {
        PlacementPolicy policy = subject.policy();
        containers.add(
                policy.display(),
                written.equals(subject.stored())
                        ? rules
                        : rules.stream().filter(rule -> selectsOneWorkload(policy, rule)).toList(),
                object);
    }

    private static boolean selectsOneWorkload(PlacementPolicy policy, OverrideRule rule) {
        List<ResourceSelector> selectors =
                rule.resourceSelectors().isEmpty()
                        ? policy.spec().resourceSelectors()
                        : rule.resourceSelectors();
        return !policy.namespace().isNone()
                && selectors.size() == 1
                && !selectors.getFirst().name().isEmpty();
    }

    private Optional<String> defect(
            ServedKind kind, Subject subject, Document copy, boolean validates) {
        if (subject.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide
                && !copy.at("spec", "replicas").equals(subject.object().at("spec", "replicas"))) {
            return Optional.of("it cannot change spec.replicas under mode Divide");
        }
        if (subject.policy().spec().volumeAffinity() == VolumeAffinity.Required
                && OverrideTarget.mountsClaims(copy)
                && !OverrideTarget.mountsClaims(subject.object())) {
            return Optional.of(Overrides.UNPINNED_CLAIM);
        }
        return validates ? check.defect(request, kind, subject.object(), copy) : Optional.empty();
    }

    private boolean isBroken(ServedKind kind, Subject subject, MemberCluster member) {
        return OverrideScope.mayUse(subject.policy(), member)
                && problem(
                                subject.overrides().apply(subject.object(), member),
                                copy -> defect(kind, subject, copy, true))
                        .isPresent();
    }

    private static Optional<String> problem(
            OverrideResult result, Function<Document, Optional<String>> test) {
        return switch (result) {
            case OverrideResult.Failed failed -> Optional.of(failed.problem());
            case OverrideResult.Applied(Document copy) -> test.apply(copy);
        };
    }

    /**
     * Finds by bisection a rule before which the copy passes the test, and after which it fails.
     */
    private static OverrideResult.Failed blame(
            Document template,
            MemberCluster member,
            List<OverrideRule> rules,
            Function<Document, Optional<String>> test) {
        OverrideResult whole = new Overrides(rules).apply(template, member);
        if (whole instanceof OverrideResult.Failed failed) {
            return failed;
        }
        int passing = 0;
        int failing = rules.size();
        while (failing - passing > 1) {
            int middle = (passing + failing) / 2;
            if (problem(new Overrides(rules.subList(0, middle)).apply(template, member), test)
                    .isPresent()) {
                failing = middle;
            } else {
                passing = middle;
            }
        }
        return new OverrideResult.Failed(
                rules.get(failing - 1).name(),
                member.name(),
                problem(whole, test).orElse("it was refused"));
    }

    /** Only an administrator may skip the check, or padding would get any copy past it. */
    private boolean isWithinLimits() {
        if (copies <= MAX_COPIES && bytes <= MAX_BYTES && matches <= MAX_MATCHES) {
            return true;
        }
        String message = "the overrides yield too many or too large copies to check";
        if (!request.caller().inAdministratorsGroup()) {
            throw invalid(
                    StatusCause.forbidden(
                            "spec", message + "; select fewer objects in each policy"));
        }
        warnings.add(message);
        return false;
    }

    private ApiException refusal(Subject subject, OverrideResult.Failed failed) {
        int index =
                subject.policy().spec().overrides().stream()
                        .map(OverrideRule::name)
                        .toList()
                        .indexOf(failed.rule());
        String field = written.equals(subject.stored()) ? "spec.overrides[" + index + "]" : "spec";
        return invalid(StatusCause.invalid(field, message(subject, failed)));
    }

    private String message(Subject subject, OverrideResult.Failed failed) {
        Document object = subject.object();
        String other =
                written.equals(subject.stored())
                        ? object.kind()
                                + " "
                                + (object.namespace().isNone() ? "" : object.namespace() + "/")
                                + object.name()
                        : subject.policy().display();
        return other + ": " + failed.message();
    }

    private ApiException invalid(StatusCause cause) {
        return request.invalid(written.name(), cause);
    }

    private static ResourceKey key(ServedKind kind, Document object) {
        return new ResourceKey(kind.type(), object.namespace(), object.name());
    }
}
