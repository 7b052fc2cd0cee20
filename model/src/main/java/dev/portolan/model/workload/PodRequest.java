package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.SizeLimit;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Computes the effective resource requests of a pod spec, following Kubernetes' rules. */
public final class PodRequest {
    /**
     * The largest allowed request, which keeps sums over containers, replicas and placements within
     * a long.
     */
    public static final long MAX_AMOUNT = 1L << 45;

    private static final int MAX_CONTAINERS = 256;
    private static final int MAX_RESOURCE_NAMES = 32;

    /** In the order in which their containers start. */
    private static final List<String> CONTAINER_LISTS = List.of("initContainers", "containers");

    private PodRequest() {}

    /**
     * Returns the sum over containers and sidecars, or the peak during initialization if that is
     * higher, plus the pod overhead and one unit of {@code pods}. As in Kubernetes, a missing
     * request defaults to the container's limit.
     *
     * @param spec the pod's spec
     * @throws DocumentException if a quantity is invalid or the spec exceeds a size limit
     */
    public static ResourceVector of(JsonNode spec) {
        checkSize(spec);
        ResourceVector containers =
                peak(
                        spec,
                        PodRequest::requestOf,
                        ResourceVector.ZERO,
                        ResourceVector::plus,
                        ResourceVector::max);
        ResourceVector total =
                withPodLevel(containers, spec.path("resources"))
                        .plus(
                                parseAmounts(
                                        "overhead", ObjectFields.stringMap(spec.path("overhead"))));
        return total.plus(ResourceVector.ofPod(Millicores.ZERO, Bytes.ZERO));
    }

    /**
     * Returns the most that a pod's containers request at one time (KEP-753): an init container
     * runs beside the sidecars before it, and the containers run beside all sidecars.
     *
     * @param spec the pod's spec
     * @param request reads the amount that one container requests
     */
    public static <A> A peak(
            JsonNode spec,
            Function<JsonNode, A> request,
            A zero,
            BinaryOperator<A> plus,
            BinaryOperator<A> max) {
        A running = zero;
        A peak = zero;
        for (String list : CONTAINER_LISTS) {
            for (JsonNode container : spec.path(list)) {
                A sum = plus.apply(running, request.apply(container));
                peak = max.apply(peak, sum);
                if (keepsRunning(list, container)) {
                    running = sum;
                }
            }
        }
        return peak;
    }

    /**
     * Returns the CPUs that the static CPU manager would pin for each container: those of a
     * Guaranteed pod that ask for whole CPUs. Containers reuse the CPUs of an init container, so
     * with one that pins any, all count as one request.
     */
    static List<Integer> exclusiveCpus(JsonNode spec) {
        checkSize(spec);
        List<Integer> running = new ArrayList<>();
        int initPeak = 0;
        int sum = 0;
        for (String list : CONTAINER_LISTS) {
            for (JsonNode container : spec.path(list)) {
                // The CPU manager leaves out a pod with pod-level resources.
                if (!spec.path("resources").isEmpty() || !isGuaranteed(container)) {
                    return List.of();
                }
                long millicores = requestOf(container).cpu().value();
                if (millicores % 1000 != 0) {
                    continue;
                }
                int cpus = (int) Math.min(millicores / 1000, Integer.MAX_VALUE / MAX_CONTAINERS);
                if (keepsRunning(list, container)) {
                    running.add(cpus);
                    sum += cpus;
                } else {
                    initPeak = Math.max(initPeak, sum + cpus);
                }
            }
        }
        return initPeak > 0 ? List.of(Math.max(initPeak, sum)) : running;
    }

    private static boolean keepsRunning(String list, JsonNode container) {
        return list.equals("containers")
                || container.path("restartPolicy").asText().equals("Always");
    }

    private static boolean isGuaranteed(JsonNode container) {
        JsonNode limits = container.path("resources").path("limits");
        return Stream.of("cpu", "memory")
                .allMatch(resource -> {
                    BigDecimal limit = Quantity.parse(limits.path(resource).asText("0"));
                    JsonNode request = container.path("resources").path("requests").path(resource);
                    return limit.signum() > 0
                            && (request.isMissingNode()
                                    || Quantity.parse(request.asText("0")).compareTo(limit) == 0);
                });
    }

    /**
     * Applies pod-level resources (KEP-2837). A limit counts if nothing requests its resource, and
     * always for huge pages.
     */
    private static ResourceVector withPodLevel(ResourceVector containers, JsonNode resources) {
        if (resources.isEmpty()) {
            return containers;
        }
        Map<String, String> requests = ObjectFields.stringMap(resources.path("limits"));
        requests.keySet()
                .removeIf(name -> containers.amount(name) > 0 && !name.startsWith("hugepages-"));
        requests.putAll(ObjectFields.stringMap(resources.path("requests")));
        return containers.max(parseAmounts("resources", requests));
    }

    private static void checkSize(JsonNode spec) {
        List<JsonNode> containers =
                Stream.concat(
                                spec.path("containers").valueStream(),
                                spec.path("initContainers").valueStream())
                        .toList();
        SizeLimit.require("containers", containers.size(), MAX_CONTAINERS, "entries");
        Set<String> names = new HashSet<>();
        Consumer<JsonNode> addNames = list -> list.fieldNames().forEachRemaining(names::add);
        spec.path("resources").forEach(addNames);
        addNames.accept(spec.path("overhead"));
        for (JsonNode container : containers) {
            container.path("resources").forEach(addNames);
        }
        SizeLimit.require("resources", names.size(), MAX_RESOURCE_NAMES, "resource names");
    }

    private static ResourceVector requestOf(JsonNode container) {
        Map<String, String> requests =
                ObjectFields.stringMap(container.path("resources").path("limits"));
        requests.putAll(ObjectFields.stringMap(container.path("resources").path("requests")));
        return parseAmounts(
                "container " + container.path("name").asText() + ": resources", requests);
    }

    private static ResourceVector parseAmounts(String field, Map<String, String> resourceList) {
        try {
            ResourceVector amounts = ResourceVector.parse(resourceList);
            for (String resource : resourceList.keySet()) {
                long amount = amounts.amount(resource);
                if (amount < 0 || amount > MAX_AMOUNT) {
                    throw new IllegalArgumentException(
                            resource
                                    + " must be between 0 and 32Ti, but is "
                                    + resourceList.get(resource));
                }
            }
            return amounts;
        } catch (IllegalArgumentException e) {
            throw new DocumentException(field, String.valueOf(e.getMessage()));
        }
    }
}
