package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.service.AllowedCallers;
import dev.portolan.model.service.ExportConflicts.Conflict;
import dev.portolan.model.service.ExportedMetadata;
import dev.portolan.model.service.MemberService;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Computes the conditions of a ServiceExport, with the reasons of the Multi-Cluster Services API:
 * Valid (an exportable Service exists), Ready (it is exported) and Conflict (exports of the same
 * name disagree). A conflict is reported on every export of the name. Pure.
 */
public final class ExportConditions {
    /** The upstream CRD rejects a message of more than 32,768 characters. */
    private static final int MAX_MESSAGE_CHARS = 4_096;

    private ExportConditions() {}

    /** The state of the Service that an export names. */
    public enum ServiceState {
        MISSING,
        EXTERNAL_NAME,
        /** The control cluster manages the service, and has not given it to this member. */
        REFUSED,
        EXPORTABLE;

        public static ServiceState of(MemberService.Spec report) {
            if (report.externalName()) {
                return EXTERNAL_NAME;
            }
            return report.hasAddresses() ? EXPORTABLE : MISSING;
        }
    }

    /**
     * The location of a ServiceExport and the state of its Service there.
     *
     * @param member the member that holds the export; empty for a federation-wide export in the
     *     control cluster
     */
    public record ExportSource(Optional<ClusterName> member, ServiceState service) {}

    /** Returns the export with updated conditions, or empty if they are unchanged. */
    public static Optional<Document> next(
            Document export, ExportSource source, Optional<MergedExport> merged, Instant now) {
        List<Condition> before = new ArrayList<>();
        export.items("status", "conditions")
                .forEach(node -> before.add(Json.read(node, Condition.class)));
        List<Condition> after = before;
        for (Condition condition : conditions(export, source, merged, now)) {
            after = condition.mergeInto(after);
        }
        JsonNode conditionsJson = Json.array(after);
        if (export.has("metadata", "generation")) {
            for (JsonNode condition : conditionsJson) {
                ((ObjectNode) condition)
                        .set("observedGeneration", export.at("metadata", "generation"));
            }
        }
        Document changed =
                export.edit(root -> root.withObject("/status").set("conditions", conditionsJson));
        return isCurrent(export, before, after) ? Optional.empty() : Optional.of(changed);
    }

    private static boolean isCurrent(
            Document export, List<Condition> before, List<Condition> after) {
        long generation = export.at("metadata", "generation").asLong();
        return Set.copyOf(after).equals(Set.copyOf(before))
                && export.items("status", "conditions").stream()
                        .allMatch(condition ->
                                condition.path("observedGeneration").asLong() == generation);
    }

    private static List<Condition> conditions(
            Document export, ExportSource source, Optional<MergedExport> merged, Instant now) {
        Optional<MergedExport> contributedTo =
                merged.filter(service -> contributesTo(source, service));
        List<Conflict> conflicts =
                merged.map(service -> service.resolution().conflicts()).orElse(List.of());
        return List.of(
                validCondition(export, source, contributedTo, now),
                readyCondition(source, contributedTo, now),
                conflictCondition(conflicts, now));
    }

    private static Condition validCondition(
            Document export,
            ExportSource source,
            Optional<MergedExport> contributedTo,
            Instant now) {
        if (export.namespace().isSystem()) {
            String message =
                    "services in "
                            + export.namespace()
                            + " cannot be exported; use another namespace";
            return Condition.of("Valid", false, "SystemNamespace", message, now);
        }
        Optional<String> invalidCallers = AllowedCallers.problemIn(export);
        if (invalidCallers.isPresent()) {
            return Condition.of("Valid", false, "InvalidCallers", invalidCallers.get(), now);
        }
        if (source.service() == ServiceState.REFUSED) {
            String message =
                    "the control cluster manages this service; place it in this member, or name the"
                        + " member in the annotation portolan.dev/exporters of the ServiceExport"
                        + " there";
            return Condition.of("Valid", false, "NotAnExporter", message, now);
        }
        if (contributedTo.isPresent() || source.service() == ServiceState.EXPORTABLE) {
            List<String> ignoredMetadata = ExportedMetadata.rejectedEntries(export);
            String message =
                    "there is a Service to export"
                            + (ignoredMetadata.isEmpty()
                                    ? ""
                                    : "; its imports cannot have "
                                            + String.join(", ", ignoredMetadata));
            return Condition.of("Valid", true, "Valid", message, now);
        }
        if (source.service() == ServiceState.EXTERNAL_NAME) {
            String message = "a Service of type ExternalName cannot be exported";
            return Condition.of("Valid", false, "InvalidServiceType", message, now);
        }
        String message =
                source.member()
                        .map(member -> "there is no Service of this name in " + member)
                        .orElse("no member has a Service of this name");
        return Condition.of("Valid", false, "NoService", message, now);
    }

    private static Condition readyCondition(
            ExportSource source, Optional<MergedExport> contributedTo, Instant now) {
        if (contributedTo.isEmpty()) {
            return Condition.of("Ready", false, "Pending", "there is nothing to export yet", now);
        }
        boolean excluded =
                source.member().filter(contributedTo.get().resolution()::excludes).isPresent();
        if (excluded) {
            String message = "this export is excluded because an older export has a different type";
            return Condition.of("Ready", false, "Failed", message, now);
        }
        String message = "exported by " + MessageText.list(contributedTo.get().clusters());
        return Condition.of("Ready", true, "Exported", message, now);
    }

    private static boolean contributesTo(ExportSource source, MergedExport service) {
        return source.member().isEmpty()
                || service.clusters().contains(source.member().get())
                || service.resolution().excludes(source.member().get());
    }

    private static String conflictMessages(List<Conflict> conflicts) {
        String joined = conflicts.stream().map(Conflict::message).collect(Collectors.joining("; "));
        return joined.length() <= MAX_MESSAGE_CHARS
                ? joined
                : joined.substring(0, MAX_MESSAGE_CHARS) + "...";
    }

    /** Joins the reasons with commas, as the MCS API specifies. */
    private static Condition conflictCondition(List<Conflict> conflicts, Instant now) {
        if (conflicts.isEmpty()) {
            return Condition.of(
                    "Conflict", false, "NoConflicts", "all exports of this name agree", now);
        }
        String reasons =
                conflicts.stream()
                        .map(conflict -> conflict.field().reason())
                        .distinct()
                        .collect(Collectors.joining(","));
        return Condition.of("Conflict", true, reasons, conflictMessages(conflicts), now);
    }
}
