package dev.portolan.model.cluster;

import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.LabelSelector;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A rule by which Alertmanager's alerts act on members ({@code portolan.dev/v1alpha1 AlertPolicy}).
 */
public record AlertPolicy(String name, Spec spec, Status status) {
    private static final Duration MIN_LIFETIME = Duration.ofMinutes(2);
    private static final Duration MAX_LIFETIME = Duration.ofDays(30);

    public enum Mode {
        Enforce,
        Report
    }

    /**
     * @param selector matches the labels of an alert
     * @param memberLabel the label that names the member
     * @param expireAfter the time after its last notification at which an alert ends
     */
    public record Spec(
            LabelSelector selector,
            String memberLabel,
            AlertActions actions,
            Mode mode,
            String expireAfter) {
        public Spec {
            if (selector == null || selector.matches(Map.of())) {
                throw new IllegalArgumentException(
                        "selector must require a label, as in matchLabels: {alertname: NAME}");
            }
            if (actions == null || actions.equals(AlertActions.NONE)) {
                throw new IllegalArgumentException(
                        "actions needs scorePenalty, taint, divertTraffic or holdRollouts");
            }
            if (actions.holdRollouts()
                    && actions.taint().equals(Optional.of(Taint.Effect.NoExecute))) {
                throw new IllegalArgumentException(
                        "holdRollouts holds only the workloads in the member, which the taint"
                                + " NoExecute evicts; use NoSchedule, or remove holdRollouts");
            }
            memberLabel = memberLabel.isEmpty() ? "member" : memberLabel;
            mode = mode == null ? Mode.Enforce : mode;
            expireAfter = expireAfter.isEmpty() ? "10m" : expireAfter;
            Duration lifetime = DurationParser.parse(expireAfter);
            if (lifetime.compareTo(MIN_LIFETIME) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0) {
                throw new IllegalArgumentException(
                        "expireAfter must be between 2m and 30d, but is " + expireAfter);
            }
        }

        public Duration lifetime() {
            return DurationParser.parse(expireAfter);
        }
    }

    /** The matching alerts, oldest first. */
    public record Status(List<Firing> firing) {
        public Status {
            firing = List.copyOf(firing);
        }
    }

    /**
     * The alerts about one member in one of Alertmanager's groups.
     *
     * @param group a digest of the group's key
     * @param name the name of one of them
     */
    public record Firing(
            ClusterName member, String group, String name, Instant since, Instant lastSeen) {}

    /**
     * Decodes an AlertPolicy object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static AlertPolicy read(Document document) {
        return document.decodeCached(
                AlertPolicy.class,
                object ->
                        new AlertPolicy(
                                object.name(),
                                object.read(Spec.class, "spec"),
                                object.has("status")
                                        ? object.read(Status.class, "status")
                                        : new Status(List.of())));
    }
}
