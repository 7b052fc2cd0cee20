package dev.portolan.telemetry;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;

/**
 * The content of a {@code place} span. The workload, policy, clusters and reason are attributes.
 * Each verdict in the Placement becomes a {@code cluster} event with its filter result or scores.
 */
final class PlacementSpans {
    private PlacementSpans() {}

    static Attributes attributes(Placement placement) {
        return Attributes.builder()
                .put("k8s.namespace.name", placement.namespace().name())
                .put("portolan.workload", placement.workload().toString())
                .put("portolan.policy", placement.spec().policy())
                .put("portolan.replicas", placement.spec().replicas())
                .put("portolan.unplaced", placement.status().unplaced())
                .put("portolan.based_on", placement.spec().basedOn().value())
                .put("portolan.reason", placement.status().reason())
                .put("portolan.clusters", shares(placement))
                .build();
    }

    static void addVerdictEvent(Span span, PlacementVerdict verdict) {
        AttributesBuilder attributes =
                Attributes.builder()
                        .put("portolan.cluster", verdict.cluster().value())
                        .put("portolan.replicas", verdict.replicas())
                        .put("portolan.reason", verdict.reason());
        verdict.fits().ifPresent(fits -> attributes.put("portolan.fits", fits));
        if (verdict.refusedBy().isEmpty()) {
            attributes.put("portolan.total", verdict.total());
            verdict.scores()
                    .forEach(score ->
                            attributes.put("portolan.score." + score.name(), score.value()));
        } else {
            attributes.put("portolan.refused_by", verdict.refusedBy());
        }
        span.addEvent("cluster", attributes.build());
    }

    static String[] shares(Placement placement) {
        return placement.spec().clusters().stream()
                .map(share -> share.cluster() + "=" + share.replicas())
                .toArray(String[]::new);
    }
}
