package dev.portolan.propagation.disruption;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.DisruptionBudget;
import dev.portolan.model.workload.PodTemplatePaths;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The placed workloads whose pods one budget selects. Only {@link #onChanged} is thread-safe. */
final class SelectedWorkloads {
    private final Queue<List<ResourceKey>> changes = new ConcurrentLinkedQueue<>();
    private final Set<ResourceKey> unchecked = new HashSet<>();
    private final Set<ResourceKey> selected = new HashSet<>();
    private Optional<LabelSelector> selector = Optional.empty();

    /** Notes objects of the budget's namespace that have changed. */
    void onChanged(List<ResourceKey> keys) {
        changes.add(keys);
    }

    /** Takes in the noted changes. A snapshot that is read afterwards shows them all. */
    void takeChanges() {
        while (!changes.isEmpty()) {
            unchecked.addAll(changes.remove());
        }
    }

    /** Returns the selected workloads. Only a new selector reads the whole namespace. */
    List<DesiredObject> in(
            FederationSnapshot snapshot, Namespace namespace, DisruptionBudget budget) {
        if (!selector.equals(budget.selector())) {
            selector = budget.selector();
            unchecked.addAll(
                    ResourceRanges.inNamespace(snapshot.intents().byKey().keySet(), namespace));
        }
        selected.removeAll(unchecked);
        unchecked.stream()
                .filter(key ->
                        snapshot.desired(key)
                                .flatMap(SelectedWorkloads::podLabels)
                                .filter(budget::selects)
                                .isPresent())
                .forEach(selected::add);
        unchecked.clear();
        return selected.stream().flatMap(key -> snapshot.desired(key).stream()).toList();
    }

    /**
     * Returns true for a workload whose shares are the numbers of pods that should keep running.
     */
    static boolean hasReplicas(DesiredObject desired) {
        ResourceType type = desired.key().type();
        return desired.isWorkload()
                && !type.equals(ResourceType.DAEMON_SETS)
                && !type.equals(ResourceType.JOBS)
                && desired.interpreter().map(WorkloadInterpreter::isScalable).orElse(true);
    }

    private static Optional<Map<String, String>> podLabels(DesiredObject desired) {
        if (!hasReplicas(desired)) {
            return Optional.empty();
        }
        Document template = desired.template().content();
        try {
            JsonNode pods =
                    desired.interpreter()
                            .map(interpreter -> interpreter.podTemplate(template))
                            .orElseGet(() -> PodTemplatePaths.templateOf(template));
            return pods instanceof ObjectNode object
                    ? Optional.of(Document.wrap(object).labels())
                    : Optional.empty();
        } catch (DocumentException e) {
            return Optional.empty(); // The workload's SetAside event reports the failed expression.
        }
    }
}
