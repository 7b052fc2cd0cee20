package dev.portolan.model.policy;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;

import dev.portolan.model.access.PolicyAuthor;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.override.MemberVariables;
import dev.portolan.model.override.OverrideException;
import dev.portolan.model.override.OverrideTarget;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The override rules that select one object, for all members, in the order of application. A plain
 * value that can be stored as JSON. Pure and thread-safe.
 *
 * {@snippet :
 * OverrideResult result = policies.rulesFor(template).apply(template, member);
 * }
 *
 * @param authors the users with whose permissions the rules act, by rule name; without
 *     administrators
 */
public record Overrides(
        List<OverrideRule> rules,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, PolicyAuthor> authors) {
    public static final Overrides NONE = new Overrides(List.of());

    /** The problem of a copy with a claim, if its template has none that would pin it. */
    public static final String UNPINNED_CLAIM =
            "it mounts a PersistentVolumeClaim although the template mounts none, so a move would"
                + " leave the data behind; mount a claim in the template, or set volumeAffinity:"
                + " StartWithoutData";

    /** The paths in a built-in kind that have no effect on scheduling or on dependencies. */
    private static final Pattern UNSCHEDULED_PATH =
            Pattern.compile(
                    "(/metadata|/data|/binaryData|(/spec/jobTemplate)?/spec/template/metadata/annotations"
                        + "|/spec(/jobTemplate/spec)?(/template/spec)?/(initC|c)ontainers/\\d+"
                        + "/(image|imagePullPolicy|command|args|env/\\d+/value))(/.*)?");

    /** The paths in a built-in kind that hold the number of pods, or contain it. */
    private static final Pattern REPLICAS_PATH =
            Pattern.compile("/spec(/jobTemplate(/spec)?)?(/replicas|/parallelism|/completions)?");

    /** The most text that the budget of one copy lets {@code embedded} parse. */
    private static final long MAX_EMBEDDED_BYTES = 200_000;

    public Overrides {
        rules = List.copyOf(rules);
        authors = ImmutableSortedMap.copyOf(authors);
    }

    public Overrides(List<OverrideRule> rules) {
        this(rules, Map.of());
    }

    /**
     * All that the result depends on besides the object. Members with equal variants get equal
     * copies, so a variant serves as a key for caching and grouping.
     *
     * @param rules the rules that select the member
     * @param member present if an expression reads the member, or a selector fails for it
     */
    public record Variant(List<OverrideRule> rules, Optional<MemberVariables> member) {
        public static final Variant UNCHANGED = new Variant(List.of(), Optional.empty());

        public Variant {
            rules = List.copyOf(rules);
        }

        /** Returns the name of the rule to blame for the copy as a whole. There must be a rule. */
        public String lastPatchingRule() {
            return rules.reversed().stream()
                    .filter(rule -> !rule.jsonPatch().isEmpty())
                    .findFirst()
                    .orElse(rules.getLast())
                    .name();
        }
    }

    /** Returns the same rules with one author. */
    public Overrides writtenBy(Optional<PolicyAuthor> author) {
        Map<String, PolicyAuthor> byRule = new HashMap<>();
        author.filter(user -> !user.inAdministratorsGroup())
                .ifPresent(user -> rules.forEach(rule -> byRule.put(rule.name(), user)));
        return new Overrides(rules, byRule);
    }

    /** Returns some of the rules, with their authors. */
    public Overrides only(List<OverrideRule> some) {
        Set<String> names = some.stream().map(OverrideRule::name).collect(Collectors.toSet());
        return new Overrides(some, Maps.filterKeys(authors, names::contains));
    }

    /** Returns the positions of a variant's rules. */
    public List<Integer> positionsOf(Variant variant) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < rules.size() && positions.size() < variant.rules().size(); i++) {
            if (rules.get(i).equals(variant.rules().get(positions.size()))) {
                positions.add(i);
            }
        }
        return positions;
    }

    /** Returns the work of making one copy, as the bytes that are copied or parsed. */
    public long bytesPerCopy(Document template) {
        return template.weight()
                + (rules.stream().allMatch(rule -> rule.embedded().isEmpty())
                        ? 0
                        : MAX_EMBEDDED_BYTES);
    }

    /** Returns true if there is at least one rule. */
    public boolean hasRules() {
        return !rules.isEmpty();
    }

    /** Returns the variant of a member. It evaluates only the rules' cluster selectors. */
    public Variant variantFor(MemberCluster member) {
        List<OverrideRule> matching = new ArrayList<>();
        boolean readsMember = false;
        for (OverrideRule rule : rules) {
            try {
                if (rule.clusters().allows(member)) {
                    matching.add(rule);
                    readsMember |= rule.readsMember();
                }
            } catch (ExpressionCostException e) {
                // The rule will fail for this member, and apply() reports that.
                matching.add(rule);
                readsMember = true;
            }
        }
        return new Variant(
                matching, readsMember ? Optional.of(MemberVariables.of(member)) : Optional.empty());
    }

    /** Returns an upper bound on the number of changed variants among so many members. */
    public int maxVariants(int members) {
        return rules.size() >= Integer.SIZE - 1
                        || rules.stream().anyMatch(OverrideRule::readsMember)
                ? members
                : Math.min(members, (1 << rules.size()) - 1);
    }

    /** Applies the rules that select the member. The template is not modified. */
    public OverrideResult apply(Document template, MemberCluster member) {
        OverrideTarget target = null;
        for (OverrideRule rule : rules) {
            try {
                if (rule.clusters().allows(member)) {
                    if (target == null) {
                        target = new OverrideTarget(template, MemberVariables.of(member));
                    }
                    rule.applyTo(target);
                }
            } catch (OverrideException | ExpressionCostException e) {
                return new OverrideResult.Failed(
                        rule.name(), member.name(), String.valueOf(e.getMessage()));
            }
        }
        return new OverrideResult.Applied(target == null ? template : target.finish());
    }

    /**
     * Returns false if the rules certainly change neither the requests, replicas, node constraints,
     * volumes nor dependencies of the object. An interpreter may read any field of a custom kind.
     */
    public boolean mayChangeScheduling(Document object) {
        return (hasRules() && mayBeCustom(object))
                || writtenPaths().anyMatch(path -> !UNSCHEDULED_PATH.matcher(path).matches())
                || rules.stream()
                        .flatMap(rule -> rule.env().stream())
                        .anyMatch(variable -> variable.valueFrom().isPresent());
    }

    /** Returns false if the rules certainly leave the number of pods alone. */
    public boolean mayChangeReplicas(Document object) {
        return writtenPaths()
                .anyMatch(path -> mayBeCustom(object) || REPLICAS_PATH.matcher(path).matches());
    }

    /** Returns true if a patch may number the pods of a StatefulSet. */
    public boolean setsOrdinals() {
        return writtenPaths()
                .anyMatch(path -> path.equals("/spec") || path.startsWith("/spec/ordinals"));
    }

    /** Returns true if a patch may make the pods mount a PersistentVolumeClaim. */
    public boolean mayAddClaims() {
        return rules.stream()
                .flatMap(rule -> rule.jsonPatch().stream())
                .anyMatch(operation ->
                        operation.mentions("persistentVolumeClaim")
                                || operation.mentions("volumeClaimTemplates"));
    }

    private Stream<String> writtenPaths() {
        return rules.stream().flatMap(OverrideRule::writtenPaths);
    }

    /** The group of every CustomResourceDefinition has a dot. */
    private static boolean mayBeCustom(Document object) {
        return ResourceType.groupOf(object.apiVersion()).contains(".");
    }
}
