package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.placement.PlacementPlugin;
import dev.portolan.model.placement.PluginOpinion;
import dev.portolan.model.policy.PluginRule;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Caches the responses of external placement plugins for each workload. A plugin is called before a decision if its response is missing, expired, or for another revision of the template. If the call fails, the previous scores remain in use. Not thread-safe.
 */
final class Opinions {
    static final Duration FRESH = Duration.ofMinutes(1);

    private final Map<ResourceKey, Map<String, Known>> known = new HashMap<>();
    private final Set<Asked> asked = new HashSet<>();

    private record Known(Revision template, Instant asked, PluginOpinion opinion) {}

    private record Asked(ResourceKey placement, String plugin) {}

    /**
 * Stops waiting for the calls in flight. Called when the leadership changes.
 */
    void forgetQuestions() {
        asked.clear();
    }

    void forget(ResourceKey placement) {
        known.remove(placement);
    }

    /**
 * Returns the latest response of each plugin for a workload, sorted by plugin name.
 */
    List<PluginOpinion> of(ResourceKey placement) {
        return known.getOrDefault(placement, Map.of()).values().stream()
                .map(Known::opinion)
                .toList();
    }

    /**
 * Loads the responses that were stored with a past decision, in order to replay it.
 */
    void recall(ResourceKey placement, List<PluginOpinion> opinions) {
        opinions.forEach(opinion -> put(placement, Revision.ZERO, opinion.at(), opinion));
    }

    void take(Input.Opined answer, Instant now) {
        PluginOpinion opinion = answer.opinion();
        asked.remove(new Asked(answer.placement(), opinion.plugin()));
        Optional<PluginOpinion> before =
                of(answer.placement()).stream()
                        .filter(old -> old.plugin().equals(opinion.plugin()))
                        .findFirst();
        boolean isWorse = !opinion.fault().isEmpty() && opinion.clusters().isEmpty();
        put(
                answer.placement(),
                answer.template(),
                now,
                isWorse && before.isPresent()
                        ? new PluginOpinion(
                                opinion.plugin(),
                                before.get().at(),
                                before.get().clusters(),
                                opinion.fault())
                        : opinion);
    }

    private void put(ResourceKey placement, Revision template, Instant now, PluginOpinion opinion) {
        known.computeIfAbsent(placement, key -> new TreeMap<>())
                .put(opinion.plugin(), new Known(template, now, opinion));
    }

    /**
 * Returns true if the workload's decision must wait for a plugin to respond.
 */
    boolean isAwaited(ResourceKey placement, Selected one) {
        return one.policy().spec().plugins().stream()
                .anyMatch(rule -> asked.contains(new Asked(placement, rule.name())));
    }

    /**
 * Returns the plugin calls that a decision needs, and marks them as in flight. An unknown plugin is recorded as a failed response.
 */
    List<Effect.Ask> missing(ResourceKey placement, Selected one, Mirror mirror, Instant now) {
        List<Effect.Ask> questions = new ArrayList<>();
        for (PluginRule rule : one.policy().spec().plugins()) {
            Known last = known.getOrDefault(placement, Map.of()).get(rule.name());
            boolean isFresh =
                    last != null
                            && last.template().equals(one.template().revision())
                            && now.isBefore(last.asked().plus(FRESH));
            Asked question = new Asked(placement, rule.name());
            if (!isFresh && !asked.contains(question)) {
                Optional<PlacementPlugin> plugin = plugin(rule.name(), mirror);
                if (plugin.isPresent()) {
                    asked.add(question);
                    questions.add(
                            new Effect.Ask(
                                    placement,
                                    plugin.get(),
                                    one.template(),
                                    List.copyOf(mirror.members().values())));
                } else {
                    put(
                            placement,
                            one.template().revision(),
                            now,
                            PluginOpinion.none(
                                    rule.name(),
                                    now,
                                    "PlacementPlugin " + rule.name() + " is missing or invalid"));
                }
            }
        }
        return questions;
    }

    private static Optional<PlacementPlugin> plugin(String name, Mirror mirror) {
        try {
            return mirror.get(PlacementPlugin.key(name))
                    .map(object -> PlacementPlugin.read(object.content()));
        } catch (DocumentException e) {
            return Optional.empty();
        }
    }
}
