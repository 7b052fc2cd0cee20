package dev.portolan.api.kube.verb;

import dev.portolan.api.admission.dynamic.AdmissionPlugin;
import dev.portolan.api.kube.verb.OverrideScope.Placing;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.override.MemberVariables;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.OverridePolicy;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.OverrideRule;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.policy.VariantCache;
import dev.portolan.model.policy.VolumeAffinity;
import dev.portolan.model.resource.Document;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Applies overrides for the current members during one write, and refuses the write if a copy would
 * be broken or forbidden. Not thread-safe.
 *
 * <p>A broken copy is refused only if a policy propagates the object, and the write is what breaks
 * it. A forbidden copy is always refused, since the policy can take effect without a further write.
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

    /**
     * An object with the policies whose rules change it.
     *
     * @param placing empty if no policy propagates the object yet
     */
    record Subject(Optional<Placing> placing, OverridePolicies policies, Document object) {
        Optional<PlacementPolicy> policy() {
            return placing.map(Placing::policy);
        }

        Overrides overrides() {
            return policies.rulesFor(object);
        }
    }

    private record VariantKey(List<Integer> rules, Optional<MemberVariables> member) {}

    private final ResourceRequest request;
    private final Document written;

    /** The names of the rules in the written object, if it is a policy. */
    private final List<String> writtenRules;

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
            List<OverrideRule> writtenRules,
            OverrideScope scope,
            OverriddenCopyCheck check) {
        this.request = request;
        this.written = written;
        this.writtenRules = writtenRules.stream().map(OverrideRule::name).toList();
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
        List<MemberCluster> members =
                scope.members(subject.placing(), subject.object().namespace());
        matches += (long) overrides.rules().size() * members.size();
        if (!isWithinLimits()) {
            return;
        }
        noteContainers(subject, overrides.rules(), subject.object());
        Set<VariantKey> seen = new HashSet<>();
        for (MemberCluster member : members) {
            Overrides.Variant variant = variants.variant(overrides, member);
            if (!variant.rules().isEmpty()
                    && seen.add(new VariantKey(overrides.positionsOf(variant), variant.member()))) {
                copies++;
                bytes += overrides.bytesPerCopy(subject.object());
                if (!isWithinLimits()) {
                    return;
                }
                boolean validates = seen.size() <= MAX_VALIDATED_PER_OBJECT;
                tryCopy(kind, subject, before, member, overrides.only(variant.rules()), validates);
            }
        }
    }

    private void tryCopy(
            ServedKind kind,
            Subject subject,
            Optional<Subject> before,
            MemberCluster member,
            Overrides overrides,
            boolean validates) {
        Document template = subject.object();
        List<OverrideRule> rules = overrides.rules();
        OverrideResult result = overrides.apply(template, member);
        if (result instanceof OverrideResult.Applied(Document copy)) {
            noteContainers(subject, rules, copy);
        }
        Function<Document, Optional<String>> defect =
                copy -> defect(kind, subject, copy, validates);
        if (problem(result, defect).isPresent()
                && subject.policy()
                        .map(policy -> scope.propagates(policy, kind.type(), template))
                        .orElse(true)) {
            OverrideResult.Failed failed = blame(template, member, rules, defect);
            if (subject.placing().isPresent()
                    && before.filter(old -> isBroken(kind, old, member)).isEmpty()) {
                throw refusal(subject, failed);
            }
            warnings.add(message(subject, failed));
        }
        Supplier<Optional<AdmissionPlugin.Copy>> previous =
                () -> before.flatMap(old -> copyOf(old, member));
        Function<Document, Optional<String>> denial =
                copy ->
                        accountable(subject, overrides)
                                .flatMap(authored ->
                                        check
                                                .exceedsAuthors(
                                                        kind, template, copy, authored, member)
                                                .stream())
                                .findFirst()
                                .or(() ->
                                        check.policyDenial(request.caller(), kind, template, copy))
                                .or(() -> check.pluginDenial(template, previous, copy));
        if (result instanceof OverrideResult.Applied && problem(result, denial).isPresent()) {
            throw refusal(subject, blame(template, member, rules, denial));
        }
    }

    /**
     * Returns the rules with each assignment of authors that must be authorized. The rules of a
     * written policy need the rights of both its author and the caller. A right that another policy
     * lacks does not block that write.
     */
    private Stream<Overrides> accountable(Subject subject, Overrides overrides) {
        if (isWritten(subject)) {
            return Stream.of(overrides);
        }
        Overrides own = overrides.only(ofWritten(overrides.rules()));
        var caller = new PolicyAuthor(request.caller().user(), request.caller().groups());
        return Stream.of(own.writtenBy(Optional.of(caller)), own)
                .map(Overrides::authors)
                .distinct()
                .map(authors -> new Overrides(overrides.rules(), authors));
    }

    /** Returns empty for a member outside the policy, whose copy has never been tried. */
    private Optional<AdmissionPlugin.Copy> copyOf(Subject subject, MemberCluster member) {
        return subject.policy().map(policy -> OverrideScope.mayUse(policy, member)).orElse(true)
                        && subject.overrides().apply(subject.object(), member)
                                instanceof OverrideResult.Applied(Document copy)
                ? Optional.of(new AdmissionPlugin.Copy(subject.object(), copy))
                : Optional.empty();
    }

    private boolean isWritten(Subject subject) {
        return written.equals(subject.object());
    }

    private List<OverrideRule> ofWritten(List<OverrideRule> rules) {
        return rules.stream().filter(rule -> writtenRules.contains(rule.name())).toList();
    }

    /** The write of a template shows all objects of a rule only if the rule selects it by name. */
    private void noteContainers(Subject subject, List<OverrideRule> rules, Document object) {
        if (isWritten(subject)) {
            for (OverridePolicy policy : subject.policies().policies()) {
                containers.add(
                        policy.spec().overrides().stream()
                                .filter(rule ->
                                        selectsOneWorkload(policy, rule) && rules.contains(rule))
                                .toList(),
                        object);
            }
        } else {
            containers.add(ofWritten(rules), object);
        }
    }

    private static boolean selectsOneWorkload(OverridePolicy policy, OverrideRule rule) {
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
        if (subject.policy()
                        .filter(policy ->
                                policy.spec().replicas().mode() == ReplicaRule.Mode.Divide)
                        .isPresent()
                && !copy.at("spec", "replicas").equals(subject.object().at("spec", "replicas"))) {
            return Optional.of("it cannot change spec.replicas under mode Divide");
        }
        if (subject.policy()
                        .filter(policy -> policy.spec().volumeAffinity() == VolumeAffinity.Required)
                        .isPresent()
                && OverrideTarget.mountsClaims(copy)
                && !OverrideTarget.mountsClaims(subject.object())) {
            return Optional.of(Overrides.UNPINNED_CLAIM);
        }
        return validates ? check.defect(request, kind, subject.object(), copy) : Optional.empty();
    }

    private boolean isBroken(ServedKind kind, Subject subject, MemberCluster member) {
        return subject.policy().map(policy -> OverrideScope.mayUse(policy, member)).orElse(true)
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

    /**
     * A tenant's rules must be few enough to try. Other writes pass, and propagation checks their
     * copies.
     */
    private boolean isWithinLimits() {
        if (copies <= MAX_COPIES && bytes <= MAX_BYTES && matches <= MAX_MATCHES) {
            return true;
        }
        String message = "the overrides yield too many or too large copies to check";
        if (!request.caller().inAdministratorsGroup() && !writtenRules.isEmpty()) {
            throw invalid(
                    StatusCause.forbidden(
                            "spec", message + "; select fewer objects in each policy"));
        }
        warnings.add(message);
        return false;
    }

    private ApiException refusal(Subject subject, OverrideResult.Failed failed) {
        int index = writtenRules.indexOf(failed.rule());
        String field = index >= 0 ? "spec.overrides[" + index + "]" : "spec";
        return invalid(StatusCause.invalid(field, message(subject, failed)));
    }

    private String message(Subject subject, OverrideResult.Failed failed) {
        return (isWritten(subject) ? "" : display(subject.object()) + ": ") + failed.message();
    }

    private static String display(Document object) {
        return object.kind()
                + " "
                + (object.namespace().isNone() ? "" : object.namespace() + "/")
                + object.name();
    }

    private ApiException invalid(StatusCause cause) {
        return request.invalid(written.name(), cause);
    }
}
