package dev.portolan.members.imports;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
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
 * Computes the conditions of a ServiceExport, with the reasons of the Multi-Cluster Services API: Valid (an exportable Service exists), Ready (it is exported) and Conflict (exports of the same name disagree). A conflict is reported on every export of the name. Pure.
 */
public final class ExportConditions {
    /** The upstream CRD rejects a message of more than 32,768 characters. */
    private static final int MAX_MESSAGE_CHARS = 4_096;

    private ExportConditions() {}

    /** The state of the Service that an export names. */
    public enum ServiceState {
        MISSING,
        EXTERNAL_NAME,
        EXPORTABLE;

        static ServiceState of(MemberService.Spec report) {
            if (report.externalName()) {
                return EXTERNAL_NAME;
            }
            return report.hasAddresses() ? EXPORTABLE : MISSING;
        }
    }

    /**
 * The location of a ServiceExport and the state of its Service there.
 * @param member the member that holds the export; empty for a federation-wide export in the control cluster
 */
    public record Place(Optional<ClusterName> member, ServiceState service) {}

    /**
 * Returns the export with updated conditions, or empty if they are unchanged.
 */
    public static Optional<Document> next(
            Document export, Place place, Optional<Exported> exported, Instant now) {
        List<Condition> before = new ArrayList<>();
        export.items("status", "conditions")
                .forEach(node -> before.add(Json.read(node, Condition.class)));
        List<Condition> after = before;
        for (Condition condition : conditions(export, place, exported, now)) {
            after = condition.mergeInto(after);
        }
        JsonNode written = Json.array(after);
        if (export.has("metadata", "generation")) {
            for (JsonNode condition : written) {
                ((ObjectNode) condition)
                        .set("observedGeneration", export.at("metadata", "generation"));
            }
        }
        Document changed =
                export.edit(root -> root.withObject("/status").set("conditions", written));
        return isCurrent(export, before, after) ? Optional.empty() : Optional.of(changed);
    }

    private static boolean isCurrent(
            Document export, List<Condition> before, List<Condition> after) {
        long generation = export.at("metadata", "generation").asLong();
        return Set.copyOf(after).equals(Set.copyOf(before))
                && export.items("status", "conditions").stream()
                        .allMatch(one -> one.path("observedGeneration").asLong() == generation);
    }

    private static List<Condition> conditions(
            Document export, Place place, Optional<Exported> exported, Instant now) {
        Optional<Exported> here = exported.filter(service -> isAmong(place, service));
        boolean conflicting = exported.isPresent() && !conflicts(exported.get()).isEmpty();
        return List.of(
                valid(export, place, here, now),
                ready(place, here, now),
                Condition.of(
                        "Conflict",
                        conflicting,
                        conflicting ? reasons(exported.get()) : "NoConflicts",
                        conflicting ? messages(exported.get()) : "all exports of this name agree",
                        now));
    }

    private static Condition valid(
            Document export, Place place, Optional<Exported> here, Instant now) {
        if (export.namespace().isSystem()) {
            return Condition.of(
                    "Valid",
                    false,
                    "SystemNamespace",
                    "services in "
                            + export.namespace()
                            + " cannot be exported; use another namespace",
                    now);
        }
        if (here.isPresent() || place.service() == ServiceState.EXPORTABLE) {
            List<String> leftOut = ExportedMetadata.leftOut(export);
            return Condition.of(
                    "Valid",
                    true,
                    "Valid",
                    "there is a Service to export"
                            + (leftOut.isEmpty()
                                    ? ""
                                    : "; its imports cannot have " + String.join(", ", leftOut)),
                    now);
        }
        return place.service() == ServiceState.EXTERNAL_NAME
                ? Condition.of(
                        "Valid",
                        false,
                        "InvalidServiceType",
                        "a Service of type ExternalName cannot be exported",
                        now)
                : Condition.of(
                        "Valid",
                        false,
                        "NoService",
                        place.member()
                                .map(member -> "there is no Service of this name in " + member)
                                .orElse("no member has a Service of this name"),
                        now);
    }

    private static Condition ready(Place place, Optional<Exported> here, Instant now) {
        if (here.isEmpty()) {
            return Condition.of("Ready", false, "Pending", "there is nothing to export yet", now);
        }
        boolean leftOut = place.member().filter(here.get().resolution()::excludes).isPresent();
        return leftOut
                ? Condition.of(
                        "Ready",
                        false,
                        "Failed",
                        "this export is excluded because an older export has a different type",
                        now)
                : Condition.of(
                        "Ready",
                        true,
                        "Exported",
                        "exported by "
                                + here.get().clusters().stream()
                                        .map(ClusterName::value)
                                        .collect(Collectors.joining(", ")),
                        now);
    }

    private static boolean isAmong(Place place, Exported service) {
        return place.member().isEmpty()
                || service.clusters().contains(place.member().get())
                || service.resolution().excludes(place.member().get());
    }

    private static List<Conflict> conflicts(Exported service) {
        return service.resolution().conflicts();
    }

    /**
 * Joins the reasons with commas, as the MCS API specifies.
 */
    private static String reasons(Exported service) {
        return conflicts(service).stream()
                .map(conflict -> conflict.field().reason())
                .distinct()
                .collect(Collectors.joining(","));
    }

    private static String messages(Exported service) {
        String all =
                conflicts(service).stream()
                        .map(Conflict::message)
                        .collect(Collectors.joining("; "));
        return all.length() <= MAX_MESSAGE_CHARS
                ? all
                : all.substring(0, MAX_MESSAGE_CHARS) + "...";
    }
}
