package dev.portolan.scheduler.loop.cache;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementPlugin;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.policy.PluginRule;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;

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
import java.util.stream.Collectors;

/**
 * Caches the responses of external placement plugins for each workload. A plugin is called before a
 * decision if its response is missing, expired, or for another revision of the template. If the
 * call fails, the previous scores remain in use. Not thread-safe.
 */
public final class PluginResponseCache {
    static final Duration TTL = Duration.ofMinutes(1);

    private final Map<ResourceKey, Map<String, CachedResponse>> responses = new HashMap<>();
    private final Set<CallKey> callsInFlight = new HashSet<>();

    private record CachedResponse(
            Revision templateRevision, Instant receivedAt, PluginResponse response) {}

    private record CallKey(ResourceKey placement, String plugin) {}

    /** Stops waiting for the calls in flight. Called when the leadership changes. */
    public void abandonCalls() {
        callsInFlight.clear();
    }

    /** Returns a new, mutable set of the placements that have a call in flight. */
    public Set<ResourceKey> awaitingResponse() {
        return callsInFlight.stream()
                .map(CallKey::placement)
                .collect(Collectors.toCollection(HashSet::new));
    }

    void forget(ResourceKey placement) {
        responses.remove(placement);
    }

    /** Returns the latest response of each plugin for a workload, sorted by plugin name. */
    public List<PluginResponse> get(ResourceKey placement) {
        return responses.getOrDefault(placement, Map.of()).values().stream()
                .map(CachedResponse::response)
                .toList();
    }

    /** Loads the responses that were stored with a past decision. They count as expired. */
    public void restore(ResourceKey placement, List<PluginResponse> pluginResponses) {
        pluginResponses.forEach(response -> put(placement, Revision.ZERO, response.at(), response));
    }

    public void onResponse(SchedulingInput.PluginResponded input, Instant now) {
        PluginResponse response = input.response();
        callsInFlight.remove(new CallKey(input.placement(), response.plugin()));
        Optional<PluginResponse> previous =
                get(input.placement()).stream()
                        .filter(old -> old.plugin().equals(response.plugin()))
                        .findFirst();
        boolean callFailed = !response.fault().isEmpty() && response.clusters().isEmpty();
        put(
                input.placement(),
                input.templateRevision(),
                now,
                callFailed && previous.isPresent()
                        ? new PluginResponse(
                                response.plugin(),
                                previous.get().at(),
                                previous.get().clusters(),
                                response.fault())
                        : response);
    }

    private void put(
            ResourceKey placement,
            Revision templateRevision,
            Instant now,
            PluginResponse response) {
        responses
                .computeIfAbsent(placement, key -> new TreeMap<>())
                .put(response.plugin(), new CachedResponse(templateRevision, now, response));
    }

    /** Returns true if the workload's decision must wait for a plugin to respond. */
    public boolean hasCallInFlight(ResourceKey placement, SelectedWorkload selected) {
        return selected.policy().spec().plugins().stream()
                .anyMatch(rule -> callsInFlight.contains(new CallKey(placement, rule.name())));
    }

    /**
     * Returns the plugin calls that a decision needs, and marks them as in flight. An unknown
     * plugin is recorded as a failed response.
     */
    public List<SchedulingEffect.CallPlugin> startCalls(
            ResourceKey placement, SelectedWorkload selected, ClusterCache cache, Instant now) {
        List<SchedulingEffect.CallPlugin> calls = new ArrayList<>();
        List<PluginRule> rules = selected.policy().spec().plugins();
        recall(placement, rules, cache);
        for (PluginRule rule : rules) {
            CachedResponse cached = responses.getOrDefault(placement, Map.of()).get(rule.name());
            boolean isFresh =
                    cached != null
                            && cached.templateRevision().equals(selected.template().revision())
                            && now.isBefore(cached.receivedAt().plus(TTL));
            CallKey call = new CallKey(placement, rule.name());
            if (!isFresh && !callsInFlight.contains(call)) {
                Optional<PlacementPlugin> plugin = findPlugin(rule.name(), cache);
                if (plugin.isPresent()) {
                    callsInFlight.add(call);
                    calls.add(
                            new SchedulingEffect.CallPlugin(
                                    placement,
                                    plugin.get(),
                                    selected.template(),
                                    List.copyOf(cache.members().values())));
                } else {
                    put(
                            placement,
                            selected.template().revision(),
                            now,
                            PluginResponse.failed(
                                    rule.name(),
                                    now,
                                    "PlacementPlugin " + rule.name() + " is missing or invalid"));
                }
            }
        }
        return calls;
    }

    /** Makes {@link #get} return the last known responses of just these plugins, without a call. */
    public void recall(ResourceKey placement, List<PluginRule> rules, ClusterCache cache) {
        if (!rules.isEmpty() && !responses.containsKey(placement)) {
            // A new leader and a what-if query fall back on the last decision's responses.
            cache.get(placement)
                    .filter(_ -> cache.placements().containsKey(placement))
                    .ifPresent(stored ->
                            restore(
                                    placement,
                                    Placement.read(stored.content()).status().opinions()));
        }
        Optional.ofNullable(responses.get(placement))
                .ifPresent(byPlugin ->
                        byPlugin.keySet().retainAll(rules.stream().map(PluginRule::name).toList()));
    }

    private static Optional<PlacementPlugin> findPlugin(String name, ClusterCache cache) {
        return cache.get(PlacementPlugin.key(name))
                .flatMap(object -> ObjectFields.tryRead(object.content(), PlacementPlugin::read));
    }
}
