package dev.portolan.cli.recovery;

import dev.portolan.cli.report.ExplainReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.Recovery;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The output of {@code portolan dr status}: a table, and then what needs attention. Pure. */
public record ProtectionReport(List<ProtectedApplication> applications) {
    public ProtectionReport {
        applications = List.copyOf(applications);
    }

    public String text(Instant now) {
        if (applications.isEmpty()) {
            return "no protected applications found";
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("APPLICATION", "PHASE", "PRIMARY", "EPOCH", "REPLICAS (AGE OF THE COPY)"));
        StringBuilder details = new StringBuilder();
        for (ProtectedApplication application : applications) {
            ProtectedApplication.Status status = application.status();
            rows.add(
                    List.of(
                            application.qualifiedName(),
                            status.phase().isEmpty() ? "-" : status.phase(),
                            primary(status),
                            status.epoch().toString(),
                            replicas(status, now)));
            List<String> notes = notes(application);
            if (!notes.isEmpty()) {
                details.append('\n').append(application.qualifiedName()).append(":\n");
                notes.forEach(note -> details.append("  ").append(note).append('\n'));
            }
        }
        return ExplainReport.table(rows) + details;
    }

    /** During a move, the replicas are already those of the new primary. */
    private static String primary(ProtectedApplication.Status status) {
        return status.recovery()
                .filter(move -> !move.from().equals(move.to()))
                .map(move -> move.from() + " -> " + move.to())
                .or(() -> status.primary().map(ClusterName::value))
                .orElse("-");
    }

    private static String replicas(ProtectedApplication.Status status, Instant now) {
        if (status.replicas().isEmpty()) {
            return "-";
        }
        return status.replicas().stream()
                .map(replica ->
                        replica.member()
                                + replica.cutTime()
                                        .map(time ->
                                                " ("
                                                        + Math.max(
                                                                0,
                                                                Duration.between(time, now)
                                                                        .toSeconds())
                                                        + " s)")
                                        .orElse(" (no copy yet)"))
                .collect(Collectors.joining(", "));
    }

    private static List<String> notes(ProtectedApplication application) {
        ProtectedApplication.Status status = application.status();
        List<String> notes = new ArrayList<>();
        for (Condition condition : status.conditions()) {
            if (!condition.isTrue()) {
                notes.add(
                        "%s=%s (%s): %s"
                                .formatted(
                                        condition.type(),
                                        condition.status(),
                                        condition.reason(),
                                        condition.message()));
            }
        }
        status.recovery().ifPresent(move -> notes.add("Now: " + move.describe()));
        status.lastRecovery().ifPresent(move -> notes.add("Last recovery: " + move.describe()));
        status.lastRecovery()
                .flatMap(Recovery::describeOutage)
                .ifPresent(outage -> notes.add("Whole outage: " + outage));
        status.lastBackup()
                .ifPresent(time ->
                        notes.add(
                                "Last backup: "
                                        + time
                                        + status.lastBackupVerification()
                                                .map(verified ->
                                                        "; one was last read back at "
                                                                + verified.truncatedTo(
                                                                        ChronoUnit.SECONDS))
                                                .orElse("")));
        status.lastDrill()
                .ifPresent(drill ->
                        notes.add(
                                "Last drill (%s): %s"
                                        .formatted(
                                                drill.time().truncatedTo(ChronoUnit.SECONDS),
                                                drill.describe())));
        status.failbackSuspended()
                .ifPresent(member ->
                        notes.add(
                                "Automatic failback to %s is suspended. To return: portolan dr failback %s -n %s"
                                        .formatted(
                                                member,
                                                application.name(),
                                                application.namespace())));
        for (Divergence.Located kept : status.divergences()) {
            notes.add("Unreplicated writes: " + describe(kept));
            if (!kept.node().isEmpty() && !kept.isInClaims()) {
                notes.add(
                        "  fetch:   portolan dr fetch %s -n %s --epoch %s --member-kubeconfig KUBECONFIG_OF_%s"
                                .formatted(
                                        application.name(),
                                        application.namespace(),
                                        kept.epoch(),
                                        kept.member()));
            }
            notes.add(
                    "  discard: portolan dr discard %s -n %s --epoch %s"
                            .formatted(application.name(), application.namespace(), kept.epoch()));
        }
        return notes;
    }

    public static String describe(Divergence.Located kept) {
        if (kept.isInClaims()) {
            return "%s kept them from epoch %s in its claims, which are not mirrored until you discard them"
                    .formatted(kept.member(), kept.epoch());
        }
        return "%s kept %d bytes from epoch %s in %s%s"
                .formatted(
                        kept.member(),
                        kept.bytes(),
                        kept.epoch(),
                        kept.node().isEmpty() ? "" : MessageText.printable(kept.node()) + ":",
                        MessageText.printable(kept.path()));
    }
}
