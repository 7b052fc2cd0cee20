package dev.portolan.scheduler.loop.view;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSet;
import com.google.common.primitives.Ints;

import dev.portolan.interpreters.cel.CelBudget;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.DeviceSelector;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.cluster.DeviceCatalog.DeviceClass;
import dev.portolan.model.cluster.DeviceCatalog.Driver;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.workload.DeviceRequest;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.NodeRequirement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Turns a pod's device requests into the resources and node constraints of one member's {@link
 * DeviceCatalog}.
 */
record DeviceMatcher(MemberCluster member, CelBudget budget) {
    private static final Splitter WORDS = Splitter.onPattern("\\W+");

    /**
     * Returns the pods with their devices, or with what is missing.
     *
     * @throws DocumentException if the selectors exceed the budget
     */
    MemberDemand resolve(MemberDemand demand) {
        List<DeviceRequest> requests = demand.traits().devices();
        if (!requests.isEmpty() && member.lacksApi("resource.k8s.io/v1/ResourceClaim")) {
            return lacking(demand, "API resource.k8s.io/v1");
        }
        if (member.status().devices().isEmpty()) {
            return demand;
        }
        MemberDemand resolved = demand;
        try {
            for (DeviceRequest request : requests) {
                resolved = resolve(request, resolved, member.status().devices().get());
            }
            return resolved;
        } catch (CelException e) {
            if (budget.isExhausted()) {
                throw new DocumentException(
                        "resourceClaims", "the device selectors cost too much; simplify them");
            }
            return lacking(demand, "device on which the selectors work: " + e.getMessage());
        }
    }

    private MemberDemand resolve(
            DeviceRequest request, MemberDemand demand, DeviceCatalog catalog) {
        Map<Driver, Integer> masks = new HashMap<>();
        int count = Integer.MAX_VALUE;
        for (DeviceRequest.Option option : request.options()) {
            DeviceClass type =
                    catalog.classes().stream()
                            .filter(found -> found.name().equals(option.deviceClass()))
                            .findFirst()
                            .orElse(null);
            if (type == null) {
                return lacking(demand, "DeviceClass " + option.deviceClass());
            }
            for (Driver driver : catalog.drivers()) {
                int mask =
                        select(
                                driver,
                                Stream.concat(
                                        type.selectors().stream(), option.selectors().stream()));
                if (mask != 0) {
                    masks.merge(driver, mask, (one, other) -> one | other);
                    count = Math.min(count, option.count());
                }
            }
        }
        if (masks.isEmpty()) {
            return lacking(
                    demand,
                    "matching device of class " + request.options().getFirst().deviceClass());
        }
        Map.Entry<Driver, Integer> match = masks.entrySet().iterator().next();
        if (masks.size() > 1 || !match.getKey().counted()) {
            return demand;
        }
        String name = DeviceCatalog.nameOf(match.getKey().name());
        return demand.withRequest(
                        demand.request()
                                .plus(ResourceVector.parse(Map.of(name, Integer.toString(count)))))
                .withNodeConstraints(
                        demand.nodeConstraints().and(nodesWith(name, match.getValue())));
    }

    /**
     * Returns the mask of the models that may match. All do if a selector names an omitted
     * property.
     */
    private int select(Driver driver, Stream<String> selectors) {
        List<String> all = selectors.toList();
        return IntStream.range(0, driver.models().size())
                .filter(index ->
                        all.stream()
                                .allMatch(
                                        text -> mayMatch(text, driver, driver.models().get(index))))
                .map(index -> 1 << index)
                .sum();
    }

    private boolean mayMatch(String selector, Driver driver, Map<String, String> model) {
        budget.charge(selector.length() / 10);
        Set<String> words = ImmutableSet.copyOf(WORDS.split(selector));
        return driver.omitted().stream()
                        .map(name -> name.substring(name.indexOf('/') + 1))
                        .anyMatch(words::contains)
                || DeviceSelector.matches(selector, driver.name(), model, budget);
    }

    private NodeRequirement nodesWith(String label, int models) {
        Stream<String> values =
                member.status().nodePools().stream()
                        .flatMap(pool ->
                                Stream.concat(
                                        Stream.ofNullable(pool.labels().get(label)),
                                        pool
                                                .mixedLabels()
                                                .getOrDefault(label, List.of())
                                                .stream()));
        return new NodeRequirement(
                label,
                NodeRequirement.Operator.In,
                values.distinct()
                        .filter(value ->
                                (Objects.requireNonNullElse(Ints.tryParse(value), 0) & models) != 0)
                        .toList());
    }

    private static MemberDemand lacking(MemberDemand demand, String what) {
        return demand.withMissing(Optional.of(what));
    }
}
