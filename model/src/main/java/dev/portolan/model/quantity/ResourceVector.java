package dev.portolan.model.quantity;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.schema.OpenApi;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongBinaryOperator;

/**
 * Amounts of several resources, such as a pod's requests or a node's free capacity. Its JSON form
 * is a Kubernetes resource list, such as {@code {cpu: 500m, memory: 1Gi}}.
 *
 * <p>The amounts in a difference may be negative.
 *
 * @param pods a number of pods
 * @param extended other resources by name (GPUs, huge pages), in whole units; zero amounts are
 *     dropped
 */
@OpenApi(format = "quantity", atomic = true)
public record ResourceVector(
        Millicores cpu,
        Bytes memory,
        Bytes ephemeralStorage,
        long pods,
        Map<String, Long> extended) {
    public static final ResourceVector ZERO =
            new ResourceVector(Millicores.ZERO, Bytes.ZERO, Bytes.ZERO, 0, Map.of());

    public ResourceVector {
        Map<String, Long> nonZero = new TreeMap<>(extended);
        nonZero.values().removeIf(amount -> amount == 0);
        extended = ImmutableCopy.of(nonZero);
    }

    /** Returns the requests of one pod, which include one unit of {@code pods}. */
    public static ResourceVector ofPod(Millicores cpu, Bytes memory) {
        return new ResourceVector(cpu, memory, Bytes.ZERO, 1, Map.of());
    }

    /**
     * Parses a Kubernetes resource list. Missing resources are zero.
     *
     * @throws IllegalArgumentException if an amount is not a quantity; the message names the
     *     resource
     */
    @JsonCreator
    public static ResourceVector parse(Map<String, String> resourceList) {
        Millicores cpu = Millicores.ZERO;
        Bytes memory = Bytes.ZERO;
        Bytes ephemeral = Bytes.ZERO;
        long pods = 0;
        Map<String, Long> extended = new TreeMap<>();
        for (Map.Entry<String, String> entry : resourceList.entrySet()) {
            try {
                switch (entry.getKey()) {
                    case "cpu" -> cpu = Millicores.parse(entry.getValue());
                    case "memory" -> memory = Bytes.parse(entry.getValue());
                    case "ephemeral-storage" -> ephemeral = Bytes.parse(entry.getValue());
                    case "pods" -> pods = Quantity.parseWhole(entry.getValue());
                    default -> extended.put(entry.getKey(), Quantity.parseWhole(entry.getValue()));
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(entry.getKey() + ": " + e.getMessage(), e);
            }
        }
        return new ResourceVector(cpu, memory, ephemeral, pods, extended);
    }

    /** Returns the Kubernetes resource list, without zero amounts. */
    @JsonValue
    public Map<String, String> toResourceList() {
        Map<String, String> resourceList = new LinkedHashMap<>();
        if (cpu.value() != 0) {
            resourceList.put("cpu", cpu.toString());
        }
        if (memory.value() != 0) {
            resourceList.put("memory", memory.toString());
        }
        if (ephemeralStorage.value() != 0) {
            resourceList.put("ephemeral-storage", ephemeralStorage.toString());
        }
        if (pods != 0) {
            resourceList.put("pods", Long.toString(pods));
        }
        new TreeMap<>(extended)
                .forEach((name, amount) -> resourceList.put(name, Long.toString(amount)));
        return resourceList;
    }

    public ResourceVector plus(ResourceVector other) {
        return combine(other, Math::addExact);
    }

    public ResourceVector minus(ResourceVector other) {
        return combine(other, Math::subtractExact);
    }

    /**
     * Replaces one term of a running sum. Wraps on overflow instead of throwing, so the sum is
     * independent of the order of changes, and exact whenever it fits a long.
     */
    public ResourceVector replaceTerm(ResourceVector removed, ResourceVector added) {
        return combine(removed, (sum, term) -> sum - term).combine(added, Long::sum);
    }

    /** Returns the larger amount of each resource. */
    public ResourceVector max(ResourceVector other) {
        return combine(other, Math::max);
    }

    /** Returns the smaller amount of each resource. */
    public ResourceVector min(ResourceVector other) {
        return combine(other, Math::min);
    }

    /** Lowers every amount to at most {@code max}. */
    public ResourceVector atMost(long max) {
        return combine(ZERO, (amount, _) -> Math.min(amount, max));
    }

    /** Divides each amount, rounding toward zero. */
    public ResourceVector dividedBy(long divisor) {
        return combine(ZERO, (amount, _) -> amount / divisor);
    }

    public ResourceVector times(long count) {
        Map<String, Long> scaled = new TreeMap<>();
        extended.forEach((name, amount) -> scaled.put(name, Math.multiplyExact(amount, count)));
        return new ResourceVector(
                new Millicores(Math.multiplyExact(cpu.value(), count)),
                new Bytes(Math.multiplyExact(memory.value(), count)),
                new Bytes(Math.multiplyExact(ephemeralStorage.value(), count)),
                Math.multiplyExact(pods, count),
                scaled);
    }

    /** Returns true if this vector has enough of every resource that {@code request} needs. */
    public boolean covers(ResourceVector request) {
        return request.firstInsufficientResource(this).isEmpty();
    }

    /**
     * Returns the name of the first resource of which this request needs more than is available; an
     * empty string if it fits.
     */
    public String firstInsufficientResource(ResourceVector available) {
        if (cpu.value() > 0 && cpu.value() > available.cpu.value()) {
            return "cpu";
        }
        if (memory.value() > 0 && memory.value() > available.memory.value()) {
            return "memory";
        }
        if (pods > 0 && pods > available.pods) {
            return "pods";
        }
        if (ephemeralStorage.value() > 0
                && ephemeralStorage.value() > available.ephemeralStorage.value()) {
            return "ephemeral-storage";
        }
        for (Map.Entry<String, Long> entry : new TreeMap<>(extended).entrySet()) {
            if (entry.getValue() > 0
                    && entry.getValue() > available.extended.getOrDefault(entry.getKey(), 0L)) {
                return entry.getKey();
            }
        }
        return "";
    }

    /**
     * Returns the number of times that {@code request} fits, up to {@link Integer#MAX_VALUE}.
     * Resources that are not requested are ignored.
     */
    public int fitCount(ResourceVector request) {
        long count = Integer.MAX_VALUE;
        count = Math.min(count, quotient(cpu.value(), request.cpu.value()));
        count = Math.min(count, quotient(memory.value(), request.memory.value()));
        count =
                Math.min(
                        count,
                        quotient(ephemeralStorage.value(), request.ephemeralStorage.value()));
        count = Math.min(count, quotient(pods, request.pods));
        for (Map.Entry<String, Long> entry : request.extended.entrySet()) {
            count =
                    Math.min(
                            count,
                            quotient(extended.getOrDefault(entry.getKey(), 0L), entry.getValue()));
        }
        return (int) count;
    }

    /** Returns the amount of a resource by its Kubernetes name. CPU is in millicores. */
    public long amount(String resource) {
        return switch (resource) {
            case "cpu" -> cpu.value();
            case "memory" -> memory.value();
            case "ephemeral-storage" -> ephemeralStorage.value();
            case "pods" -> pods;
            default -> extended.getOrDefault(resource, 0L);
        };
    }

    /** Formats the amount of a resource as a quantity, such as {@code 250m} or {@code 4Gi}. */
    public String display(String resource) {
        return switch (resource) {
            case "cpu" -> cpu.toString();
            case "memory" -> memory.toString();
            case "ephemeral-storage" -> ephemeralStorage.toString();
            default -> Long.toString(amount(resource));
        };
    }

    /** Formats each of a pod's requests, such as {@code 250m cpu}. */
    public List<String> displayRequests() {
        return toResourceList().entrySet().stream()
                .filter(amount -> !amount.getKey().equals("pods"))
                .map(amount -> amount.getValue() + " " + amount.getKey())
                .toList();
    }

    private static long quotient(long available, long requested) {
        if (requested <= 0) {
            return Integer.MAX_VALUE;
        }
        return Math.max(0, available / requested);
    }

    private ResourceVector combine(ResourceVector other, LongBinaryOperator operator) {
        Map<String, Long> combined = new TreeMap<>();
        TreeSet<String> names = new TreeSet<>(extended.keySet());
        names.addAll(other.extended.keySet());
        for (String name : names) {
            combined.put(
                    name,
                    operator.applyAsLong(
                            extended.getOrDefault(name, 0L),
                            other.extended.getOrDefault(name, 0L)));
        }
        return new ResourceVector(
                new Millicores(operator.applyAsLong(cpu.value(), other.cpu.value())),
                new Bytes(operator.applyAsLong(memory.value(), other.memory.value())),
                new Bytes(
                        operator.applyAsLong(
                                ephemeralStorage.value(), other.ephemeralStorage.value())),
                operator.applyAsLong(pods, other.pods),
                combined);
    }
}
