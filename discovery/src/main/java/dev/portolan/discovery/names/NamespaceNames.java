package dev.portolan.discovery.names;

import dev.portolan.discovery.names.NameClaim.Size;
import dev.portolan.discovery.names.NameRefusal.Reason;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The accepted and refused claims of one namespace. Not changed once a {@link GlobalNames} has it.
 */
final class NamespaceNames {
    private static final Size MAX_PER_NAME = new Size(256, 32_768);
    private static final Size MAX_PER_NAMESPACE = new Size(5_000, 1_000_000);
    private static final int MAX_NAME_LENGTH = 253;

    /** Each label can cost an empty non-terminal. A name in ip6.arpa has 34. */
    private static final int MAX_LABELS = 34;

    final Set<String> ancestors = new HashSet<>();
    final Map<ResourceKey, List<NameRefusal>> refusals = new HashMap<>();
    private final Map<String, List<NameClaim>> accepted = new HashMap<>();
    private Size size = Size.ZERO;

    /** Returns a copy with the accepted claims of all objects but one. */
    NamespaceNames without(ResourceKey key) {
        var copy = new NamespaceNames();
        accepted.values().stream()
                .flatMap(List::stream)
                .filter(claim -> !claim.source().equals(key))
                .forEach(copy::accept);
        return copy;
    }

    /** Accepts or refuses a claim; earlier claims have precedence. */
    void add(NameClaim claim, DelegatedZones zones, Map<String, Namespace> branchOwners) {
        checkAlone(claim, zones)
                .or(() -> checkOwner(claim, zones.branchOf(claim.name()), branchOwners))
                .or(() -> checkLimits(claim))
                .or(() -> checkConflicts(claim))
                .ifPresentOrElse(refusal -> refuse(claim.source(), refusal), () -> accept(claim));
    }

    void refuse(ResourceKey key, NameRefusal refusal) {
        List<NameRefusal> recorded = refusals.computeIfAbsent(key, _ -> new ArrayList<>());
        if (recorded.size() < GlobalNames.MAX_REFUSALS) {
            recorded.add(refusal);
        }
    }

    private void accept(NameClaim claim) {
        accepted.computeIfAbsent(claim.name(), _ -> new ArrayList<>(1)).add(claim);
        size = size.plus(claim.size());
        DelegatedZones.addAncestors(claim.name(), ancestors);
    }

    /** Makes the checks that depend on no other claim. */
    static Optional<NameRefusal> checkAlone(NameClaim claim, DelegatedZones zones) {
        return checkSyntax(claim)
                .or(() ->
                        zones.denialReason(claim)
                                .map(message -> claim.refusal(Reason.NotDelegated, message)));
    }

    /** An escaped dot would put a name into another zone than its text suggests. */
    private static Optional<NameRefusal> checkSyntax(NameClaim claim) {
        String name = claim.name();
        return name.length() > MAX_NAME_LENGTH
                        || name.contains("\\.")
                        || name.chars().filter(c -> c == '.').count() >= MAX_LABELS
                ? Optional.of(
                        claim.refusal(
                                Reason.Invalid,
                                "a name may have at most %d characters and %d labels, and no escaped dot"
                                        .formatted(MAX_NAME_LENGTH, MAX_LABELS)))
                : Optional.empty();
    }

    private static Optional<NameRefusal> checkOwner(
            NameClaim claim, String branch, Map<String, Namespace> owners) {
        Namespace owner = owners.getOrDefault(branch, claim.source().namespace());
        return owner.equals(claim.source().namespace())
                ? Optional.empty()
                : Optional.of(
                        claim.refusal(
                                Reason.Conflict,
                                "%s belongs to namespace %s, which used %s first; use another name"
                                        .formatted(claim.name(), owner, branch)));
    }

    private Optional<NameRefusal> checkLimits(NameClaim claim) {
        Size nameSize =
                claimsAt(claim.name()).stream()
                        .map(NameClaim::size)
                        .reduce(claim.size(), Size::plus);
        if (nameSize.exceeds(MAX_PER_NAME)) {
            return Optional.of(overLimit(claim, claim.name(), MAX_PER_NAME));
        }
        Namespace namespace = claim.source().namespace();
        return size.plus(claim.size()).exceeds(MAX_PER_NAMESPACE)
                ? Optional.of(overLimit(claim, "namespace " + namespace, MAX_PER_NAMESPACE))
                : Optional.empty();
    }

    private static NameRefusal overLimit(NameClaim claim, String subject, Size limit) {
        return claim.refusal(
                Reason.LimitExceeded,
                "%s may have at most %d records with %d characters of data; remove some"
                        .formatted(subject, limit.records(), limit.characters()));
    }

    private Optional<NameRefusal> checkConflicts(NameClaim claim) {
        for (NameClaim other : claimsAt(claim.name())) {
            Optional<String> rule = violatedRule(claim, other).or(() -> violatedRule(other, claim));
            if (rule.isPresent()) {
                return Optional.of(
                        claim.refusal(
                                Reason.Conflict,
                                "%s is also defined by %s of %s/%s, and %s"
                                        .formatted(
                                                claim.name(),
                                                other.field(),
                                                other.source().type().plural(),
                                                other.source().name(),
                                                rule.get())));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the rule by which one claim excludes another at its name (RFC 2181 §10.1, RFC 6672
     * §2.3).
     */
    private static Optional<String> violatedRule(NameClaim claim, NameClaim other) {
        if (claim.provides("CNAME") && !areAlternatives(claim, other)) {
            return Optional.of("a CNAME must be the only record of its name");
        }
        if (claim.provides("DNAME") && (other.provides("DNAME") || other.provides("NS"))) {
            return Optional.of("a DNAME excludes NS and other DNAME records");
        }
        if (claim instanceof NameClaim.OfService
                && (other.provides("A") || other.provides("AAAA"))) {
            return Optional.of("a GlobalName must be the only source of addresses for its name");
        }
        return Optional.empty();
    }

    /**
     * Returns true for record sets of the same type with different set identifiers. Such CNAMEs may
     * share a name.
     */
    private static boolean areAlternatives(NameClaim claim, NameClaim other) {
        return claim instanceof NameClaim.OfRecords first
                && other instanceof NameClaim.OfRecords second
                && second.provides(first.endpoint().recordType())
                && !first.endpoint().setIdentifier().equals(second.endpoint().setIdentifier());
    }

    List<NameClaim> claimsAt(String hostname) {
        return accepted.getOrDefault(hostname, List.of());
    }
}
