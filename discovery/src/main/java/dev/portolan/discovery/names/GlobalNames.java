package dev.portolan.discovery.names;

import dev.portolan.discovery.names.NameClaim.Size;
import dev.portolan.discovery.names.NameRefusal.Reason;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.DnsEndpoint;
import dev.portolan.model.service.GlobalName;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The DNS names that tenants publish outside {@code clusterset.local}. Each GlobalName (a hostname
 * for an exported service) and each entry of a DNSEndpoint (static records) is a <i>claim</i> to a
 * name. The first namespace with a claim in a <i>branch</i>, a subtree directly below the zone
 * apex, owns that branch.
 *
 * <p>Hostnames are in lower case and without the last dot. Immutable once {@link
 * GlobalNamesBuilder} has returned it.
 */
public final class GlobalNames {
    public static final GlobalNames NONE = new GlobalNames(new DelegatedZones(List.of()));

    /** The maximum number of refusals reported for one object. */
    public static final int MAX_REFUSALS = 10;

    private static final Size MAX_PER_NAME = new Size(256, 32_768);
    private static final Size MAX_PER_NAMESPACE = new Size(5_000, 1_000_000);
    private static final int MAX_NAME_LENGTH = 253;

    /** Each label can cost an empty non-terminal. A name in ip6.arpa has 34. */
    private static final int MAX_LABELS = 34;

    private final DelegatedZones zones;
    private final Map<String, Namespace> branchOwners = new HashMap<>();
    private final Map<String, List<NameClaim>> accepted = new HashMap<>();
    private final Set<String> ancestors = new HashSet<>();
    private final Map<Namespace, Size> namespaceSizes = new HashMap<>();
    private final Map<Namespace, List<NameClaim>> byNamespace = new HashMap<>();
    private final Map<ResourceKey, List<NameRefusal>> refusals = new HashMap<>();

    GlobalNames(DelegatedZones zones) {
        this.zones = zones;
    }

    /** Returns the GlobalName that provides the addresses of a name. */
    public Optional<GlobalName> service(String hostname) {
        for (NameClaim claim : claimsAt(hostname)) {
            if (claim instanceof NameClaim.OfService found) {
                return Optional.of(found.service());
            }
        }
        return Optional.empty();
    }

    /** Returns the static record sets of a name, the oldest first. */
    public List<DnsEndpoint.Endpoint> records(String hostname) {
        List<DnsEndpoint.Endpoint> records = new ArrayList<>();
        for (NameClaim claim : claimsAt(hostname)) {
            if (claim instanceof NameClaim.OfRecords found) {
                records.add(found.endpoint());
            }
        }
        return records;
    }

    /**
     * Returns true if a name has records or names below it. A delegated zone always exists, which
     * keeps the wildcards of the zone above it out (RFC 4592 §2.2).
     */
    public boolean exists(String hostname) {
        return accepted.containsKey(hostname)
                || ancestors.contains(hostname)
                || zones.leadsToZone(hostname);
    }

    /** Returns the reasons why entries of a stored object are not served. */
    public List<NameRefusal> refusals(ResourceKey key) {
        return List.copyOf(refusals.getOrDefault(key, List.of()));
    }

    /**
     * Returns the refusals for a new version of a GlobalName or DNSEndpoint. Every other object has
     * precedence, so an edit of an old object cannot take a name from a newer one.
     *
     * @throws dev.portolan.model.resource.DocumentException if the object is unreadable
     */
    public List<NameRefusal> review(ResourceKey key, Document content) {
        var trial = new GlobalNames(zones);
        byNamespace.getOrDefault(key.namespace(), List.of()).stream()
                .filter(claim -> !claim.source().equals(key))
                .forEach(trial::accept);
        for (NameClaim claim : NameClaim.read(key, content)) {
            trial.add(claim, branch -> branchOwners.getOrDefault(branch, key.namespace()));
            if (trial.refusals(key).size() == MAX_REFUSALS) {
                break;
            }
        }
        return trial.refusals(key);
    }

    /** Accepts or refuses a claim; earlier claims have precedence. */
    void add(NameClaim claim) {
        add(claim, branch -> branchOwners.computeIfAbsent(branch, _ -> claim.source().namespace()));
    }

    /**
     * Ownership is settled before the limits. Otherwise a claim could wait unseen beyond its
     * namespace's limit, and later take the name from a newer owner.
     */
    private void add(NameClaim claim, Function<String, Namespace> ownerOf) {
        checkSyntax(claim)
                .or(() ->
                        zones.denialReason(claim)
                                .map(message -> claim.refusal(Reason.NotDelegated, message)))
                .or(() -> checkOwner(claim, ownerOf))
                .or(() -> checkLimits(claim))
                .or(() -> checkConflicts(claim))
                .ifPresentOrElse(refusal -> refuse(claim.source(), refusal), () -> accept(claim));
    }

    void refuse(ResourceKey key, NameRefusal refusal) {
        List<NameRefusal> recorded = refusals.computeIfAbsent(key, _ -> new ArrayList<>());
        if (recorded.size() < MAX_REFUSALS) {
            recorded.add(refusal);
        }
    }

    private void accept(NameClaim claim) {
        accepted.computeIfAbsent(claim.name(), _ -> new ArrayList<>(1)).add(claim);
        byNamespace.computeIfAbsent(claim.source().namespace(), _ -> new ArrayList<>()).add(claim);
        namespaceSizes.merge(claim.source().namespace(), claim.size(), Size::plus);
        DelegatedZones.addAncestors(claim.name(), ancestors);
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

    private Optional<NameRefusal> checkOwner(NameClaim claim, Function<String, Namespace> ownerOf) {
        String branch = zones.branchOf(claim.name());
        Namespace owner = ownerOf.apply(branch);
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
        return namespaceSizes
                        .getOrDefault(namespace, Size.ZERO)
                        .plus(claim.size())
                        .exceeds(MAX_PER_NAMESPACE)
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

    private List<NameClaim> claimsAt(String hostname) {
        return accepted.getOrDefault(hostname, List.of());
    }
}
