package dev.portolan.model.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.SizeLimit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Size and CEL cost limits that bound the scheduling work which one policy or quota can cause. */
public final class PolicyLimits {
    private static final int MAX_SPEC_BYTES = 32 * 1024;
    private static final int MAX_CEL_CHARACTERS = 4_000;
    private static final int MAX_OVERRIDE_BYTES = 128 * 1024;
    private static final int MAX_VALUE_EXPRESSIONS = 64;
    private static final int MAX_RULES_PER_SCOPE = 512;
    private static final int MAX_OVERRIDE_POLICY_BYTES_PER_SCOPE = 512 * 1024;

    /** The lists whose entries cost more than a comparison, by their path below {@code spec}. */
    private static final Map<String, Integer> MAX_ENTRIES =
            new TreeMap<>(
                    Map.of(
                            "spread", 5,
                            "overrides", 256,
                            "plugins", 8,
                            "clusterGroups", 32,
                            "workloadAffinity.required", 16,
                            "workloadAffinity.preferred", 16,
                            "workloadAntiAffinity.required", 16,
                            "workloadAntiAffinity.preferred", 16));

    private PolicyLimits() {}

    /**
     * Reads a quota for admission. Stored quotas are read without limits, so that they stay in
     * force.
     *
     * @throws DocumentException naming the field that is invalid or exceeds a limit
     */
    public static void checkQuota(Document quota) {
        checkSize(quota);
        checkCost(
                cost(
                        PlacementQuota.read(quota).spec().perCluster().stream()
                                .map(PlacementQuota.PerCluster::clusters)));
    }

    /** Returns the estimated cost of all CEL expressions of a policy for one cluster. */
    public static long expressionCost(PlacementPolicy.Spec spec) {
        return cost(Stream.of(spec.clusterAffinity()))
                + cost(spec.clusterGroups().stream().map(ClusterGroup::clusterAffinity))
                + cost(spec.replicas().perCluster().stream().map(ReplicaRule.PerCluster::clusters));
    }

    /** Returns the estimated cost of the rules' cluster selectors for one cluster. */
    public static long selectorCost(List<OverrideRule> rules) {
        return cost(rules.stream().map(OverrideRule::clusters));
    }

    /**
     * Checks the override policies of one namespace, or the cluster-wide ones. Those that can
     * select the same object share their limits.
     *
     * @throws DocumentException if they exceed a limit together
     */
    public static void checkOverridePolicies(List<Document> policies) {
        Load general = new Load(0, 0, 0);
        Map<String, Load> byName = new HashMap<>();
        for (Document stored : policies) {
            OverridePolicy policy = OverridePolicy.tryRead(stored).orElse(null);
            if (policy != null) {
                List<OverrideRule> rules = policy.spec().overrides();
                var load = new Load(rules.size(), policy.bytes(), selectorCost(rules));
                Set<String> names = policy.selectedNames();
                names.forEach(name -> byName.merge(name, load, Load::plus));
                general = names.isEmpty() ? general.plus(load) : general;
            }
        }
        general.check();
        byName.values().stream().map(general::plus).forEach(Load::check);
    }

    /** The cost of some override policies for one object. */
    private record Load(long rules, long bytes, long cost) {
        Load plus(Load other) {
            return new Load(rules + other.rules, bytes + other.bytes, cost + other.cost);
        }

        void check() {
            String scope = " together with the other override policies of its scope";
            SizeLimit.require("spec.overrides", rules, MAX_RULES_PER_SCOPE, "rules" + scope);
            SizeLimit.require("spec", bytes, MAX_OVERRIDE_POLICY_BYTES_PER_SCOPE, "bytes" + scope);
            SizeLimit.require(
                    "spec.overrides",
                    cost,
                    ClusterExpression.MAX_COST,
                    "units of estimated cost in celExpressions" + scope);
        }
    }

    /**
     * Checks the size limits on the raw JSON. Must run before decoding, which compiles the
     * expressions.
     */
    static void checkSize(Document object) {
        JsonNode spec = object.at("spec");
        ObjectNode scheduling = Json.mapper().createObjectNode();
        spec.forEachEntry(scheduling::set);
        scheduling.remove("overrides");
        SizeLimit.requireWeight("spec", scheduling, MAX_SPEC_BYTES);
        checkOverrideSize(spec.path("overrides"));
        MAX_ENTRIES.forEach((path, max) ->
                SizeLimit.require(
                        "spec." + path,
                        spec.at("/" + path.replace('.', '/')).size(),
                        max,
                        "entries"));
        long characters =
                spec.findValues("celExpressions").stream()
                        .flatMap(JsonNode::valueStream)
                        .mapToLong(text -> text.asText().length())
                        .sum();
        SizeLimit.require("spec", characters, MAX_CEL_CHARACTERS, "characters in celExpressions");
    }

    private static void checkOverrideSize(JsonNode overrides) {
        String field = "spec.overrides";
        SizeLimit.requireWeight(field, overrides, MAX_OVERRIDE_BYTES);
        List<String> expressions =
                overrides.findValuesAsText("valueExpression").stream().distinct().toList();
        SizeLimit.require(
                field, expressions.size(), MAX_VALUE_EXPRESSIONS, "different value expressions");
        SizeLimit.require(
                field,
                expressions.stream().mapToLong(String::length).sum(),
                MAX_CEL_CHARACTERS,
                "characters in value expressions");
    }

    static void checkCost(long cost) {
        if (cost > ClusterExpression.MAX_COST) {
            throw new DocumentException(
                    "spec",
                    "the estimated cost of all celExpressions is "
                            + (cost >= Integer.MAX_VALUE ? "unbounded" : cost)
                            + ", and the limit is "
                            + ClusterExpression.MAX_COST
                            + ": nest fewer macros, build smaller values, and give matches() a"
                            + " short literal ASCII pattern");
        }
    }

    static long cost(Stream<ClusterAffinity> affinities) {
        return affinities
                .flatMap(affinity -> affinity.celExpressions().stream())
                .mapToLong(ClusterExpression::cost)
                .sum();
    }
}
