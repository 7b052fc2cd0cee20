package dev.portolan.integrations.prometheus;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.metrics.PrometheusServer;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code GET /portolan/v1/trends?member=NAME}, or {@code ?namespace=NAMESPACE&application=NAME}:
 * the series that {@code deploy/prometheus/member-rules.yaml} records, from the default
 * PrometheusServer. Without that server, the list is empty. The caller must be allowed to read the
 * object.
 */
public final class TrendRoute {
    private static final Duration HISTORY = Duration.ofDays(14);

    /**
     * The history and forecast of one resource or claim, as shares of its capacity.
     *
     * @param history the highest share in each hour
     * @param growthPerDay empty until there is enough history
     * @param daysLeft the time until its peaks reach the capacity; empty unless it grows
     */
    record Trend(
            String name,
            List<Point> history,
            Optional<Double> growthPerDay,
            Optional<Double> daysLeft) {}

    record Point(long epochSeconds, double share) {}

    private final ResourceStore store;
    private final RbacAuthorizer rbac;
    private final InstantSource clock;

    private TrendRoute(ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        rbac = RbacAuthorizer.backedBy(store);
    }

    public static NonResourceRoute of(ResourceStore store, InstantSource clock) {
        return NonResourceRoute.query("/portolan/v1/trends", new TrendRoute(store, clock)::answer);
    }

    private ApiResponse answer(ApiRequest request) {
        ResourceKey key =
                request.parameter("member")
                        .map(name -> ResourceKey.of(ResourceType.MEMBER_CLUSTERS, name))
                        .orElseGet(() ->
                                new ResourceKey(
                                        ResourceType.PROTECTED_APPLICATIONS,
                                        Namespace.of(request.requiredParameter("namespace")),
                                        request.requiredParameter("application")));
        rbac.require(request.caller(), AccessRequest.Resource.of("get", key));
        Map<String, String> scope =
                key.namespace().isNone()
                        ? Map.of("member", key.name(), "namespace", "")
                        : Map.of("namespace", key.namespace().name(), "application", key.name());
        Optional<PrometheusClient> client =
                store.getLocal(key)
                        .flatMap(_ -> PrometheusClient.find(store, PrometheusServer.DEFAULT));
        try {
            List<Trend> trends = client.isPresent() ? read(client.get(), scope) : List.of();
            return ApiResponse.json(
                    200, Json.mapper().createObjectNode().set("trends", Json.array(trends)));
        } catch (IOException e) {
            throw new ApiException(
                    502, "BadGateway", "PrometheusServer default: " + e.getMessage());
        }
    }

    private List<Trend> read(PrometheusClient client, Map<String, String> scope)
            throws IOException {
        Instant now = clock.instant();
        List<JsonNode> growth = client.query(byResource("portolan:fullness:growth_per_day", scope));
        List<JsonNode> daysLeft = client.query(byResource("portolan:fullness:days_left", scope));
        List<Trend> trends = new ArrayList<>();
        for (JsonNode series :
                client.queryRange(
                        byResource("max_over_time(portolan:fullness:ratio[1h])", scope),
                        now.minus(HISTORY),
                        now,
                        Duration.ofHours(1))) {
            List<Point> history =
                    series.path("values")
                            .valueStream()
                            .map(pair ->
                                    new Point(
                                            pair.path(0).asLong(), PrometheusClient.valueOf(pair)))
                            .filter(point -> Double.isFinite(point.share()))
                            .toList();
            trends.add(
                    new Trend(
                            series.at("/metric/resource").asText(),
                            history,
                            valueFor(series, growth),
                            valueFor(series, daysLeft)));
        }
        return trends;
    }

    private static String byResource(String expression, Map<String, String> scope) {
        return ScopedPromQl.of(
                new MetricQuery(
                        "", "max by (resource) (" + expression + ")", LabelSelector.EVERYTHING),
                scope);
    }

    private static Optional<Double> valueFor(JsonNode series, List<JsonNode> vector) {
        return vector.stream()
                .filter(other -> other.path("metric").equals(series.path("metric")))
                .map(other -> PrometheusClient.valueOf(other.path("value")))
                .filter(Double::isFinite)
                .findFirst();
    }
}
