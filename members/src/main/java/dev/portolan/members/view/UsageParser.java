package dev.portolan.members.view;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.view.ResourceMetricsSource.NodeUsage;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Parses the objects of {@code metrics.k8s.io/v1beta1} and of the kubelet's summary API. Pure. */
public final class UsageParser {

    /** The usual interval between a kubelet's samples. */
    private static final Duration KUBELET_WINDOW = Duration.ofSeconds(15);

    private UsageParser() {}

    static NodeUsage nodeMetrics(JsonNode item) {
        return new NodeUsage(
                item.at("/metadata/name").asText(),
                time(item.path("timestamp").asText()),
                quantities(item.path("usage")));
    }

    public static PodUsage podMetrics(JsonNode item) {
        Map<String, Usage> containers = new TreeMap<>();
        for (JsonNode container : item.path("containers")) {
            containers.put(container.path("name").asText(), quantities(container.path("usage")));
        }
        return new PodUsage(
                Namespace.of(item.at("/metadata/namespace").asText()),
                item.at("/metadata/name").asText(),
                time(item.path("timestamp").asText()),
                window(item.path("window").asText()),
                containers);
    }

    /** Returns empty until the kubelet has a sample. */
    static Optional<NodeUsage> nodeSummary(String name, JsonNode node) {
        return sampleTime(node).map(time -> new NodeUsage(name, time, sample(node)));
    }

    /** Returns empty until the kubelet has a sample of a container. */
    static Optional<PodUsage> podSummary(JsonNode pod) {
        Map<String, Usage> containers = new TreeMap<>();
        pod.path("containers")
                .valueStream()
                .filter(container -> container.path("cpu").has("usageNanoCores"))
                .forEach(container ->
                        containers.put(container.path("name").asText(), sample(container)));
        return sampleTime(pod.path("containers").path(0))
                .map(time ->
                        new PodUsage(
                                Namespace.of(pod.at("/podRef/namespace").asText()),
                                pod.at("/podRef/name").asText(),
                                time,
                                KUBELET_WINDOW,
                                containers));
    }

    private static Duration window(String text) {
        try {
            return DurationParser.parse(text);
        } catch (IllegalArgumentException absentOrBelowAMillisecond) {
            return KUBELET_WINDOW;
        }
    }

    private static Optional<Instant> sampleTime(JsonNode stats) {
        return Optional.ofNullable(stats.at("/cpu/time").textValue()).map(UsageParser::time);
    }

    /** Go clients parse only years of four digits, and others begin with a sign. */
    private static Instant time(String text) {
        Instant time = Instant.parse(text);
        checkArgument(Character.isDigit(time.toString().charAt(0)), "%s is out of range", time);
        return time;
    }

    private static Usage sample(JsonNode stats) {
        return new Usage(
                stats.at("/cpu/usageNanoCores").asLong(),
                stats.at("/memory/workingSetBytes").asLong());
    }

    private static Usage quantities(JsonNode usage) {
        return new Usage(
                Quantity.parse(usage.path("cpu").asText("0"))
                        .movePointRight(Quantity.NANO_SCALE)
                        .longValue(),
                Quantity.parse(usage.path("memory").asText("0")).longValue());
    }
}
