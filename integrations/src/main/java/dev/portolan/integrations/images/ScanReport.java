package dev.portolan.integrations.images;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Enums;
import com.google.common.collect.Comparators;

import dev.portolan.model.policy.ImagePolicy;
import dev.portolan.model.policy.ImagePolicy.Severity;
import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.MessageText;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The output of {@code trivy image --format cosign-vuln}. Pure.
 *
 * @param findings the severity of each vulnerability, by its ID
 */
record ScanReport(Instant finished, Map<String, Severity> findings) {
    private static final int SCHEMA_VERSION = 2;
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

    /** Returns empty for another format, in which no findings would be recognized. */
    static Optional<ScanReport> read(JsonNode predicate) {
        JsonNode report = predicate.at("/scanner/result");
        if (report.path("SchemaVersion").asInt() != SCHEMA_VERSION) {
            return Optional.empty();
        }
        Map<String, Severity> findings = new TreeMap<>();
        for (JsonNode target : report.path("Results")) {
            for (JsonNode finding : target.path("Vulnerabilities")) {
                findings.merge(
                        finding.path("VulnerabilityID").asText(),
                        Enums.getIfPresent(Severity.class, finding.path("Severity").asText())
                                .or(Severity.CRITICAL),
                        Comparators::max);
            }
        }
        return Optional.of(
                new ScanReport(
                        Instant.parse(predicate.at("/metadata/scanFinishedOn").asText()),
                        findings));
    }

    /**
     * Returns true if the scan certainly ended after a time that another machine's clock has shown.
     */
    boolean finishedAfter(Instant time) {
        return finished.minus(MAX_CLOCK_SKEW).isAfter(time);
    }

    Optional<String> violation(ImagePolicy.ScanRule rule, Instant now) {
        if (finishedAfter(now)) {
            return Optional.of(
                    "its newest scan is from "
                            + finished
                            + ", in the future; delete it, and correct the scanner's clock");
        }
        if (Duration.between(finished, now).compareTo(DurationParser.parse(rule.maxAge())) > 0) {
            return Optional.of(
                    "its newest scan is from "
                            + finished
                            + ", more than "
                            + rule.maxAge()
                            + " ago; scan it again");
        }
        List<String> severe =
                findings.entrySet().stream()
                        .filter(finding -> finding.getValue().compareTo(rule.maxSeverity()) > 0)
                        .map(finding -> finding.getKey() + " (" + finding.getValue() + ")")
                        .toList();
        return severe.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "its newest scan has findings above "
                                + rule.maxSeverity()
                                + ": "
                                + MessageText.list(severe));
    }
}
