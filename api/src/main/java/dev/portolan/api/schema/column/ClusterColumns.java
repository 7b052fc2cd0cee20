package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.AGE;
import static dev.portolan.api.schema.column.TableCells.NAME;
import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.number;
import static dev.portolan.api.schema.column.TableCells.orNone;
import static dev.portolan.api.schema.column.TableCells.since;
import static dev.portolan.api.schema.column.TableCells.text;
import static dev.portolan.api.schema.column.TableCells.wide;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/**
 * The printer columns of namespaces, configuration, RBAC, quotas, events and other built-in kinds
 * that are not workloads, networking or storage.
 */
public final class ClusterColumns {
    private ClusterColumns() {}

    /** Returns the default columns. */
    public static List<PrinterColumn> nameAndAge() {
        return List.of(NAME, AGE);
    }

    public static List<PrinterColumn> namespaces() {
        return List.of(
                NAME,
                text(
                        "Status",
                        "Active or Terminating.",
                        o -> o.optionalText("status", "phase").orElse("Active")),
                AGE);
    }

    public static List<PrinterColumn> configMaps() {
        return List.of(
                NAME,
                number(
                        "Data",
                        "Number of data entries.",
                        o -> o.at("data").size() + o.at("binaryData").size()),
                AGE);
    }

    public static List<PrinterColumn> secrets() {
        return List.of(
                NAME,
                text("Type", "Type of the Secret.", o -> o.optionalText("type").orElse("Opaque")),
                number("Data", "Number of data entries.", o -> o.at("data").size()),
                AGE);
    }

    public static List<PrinterColumn> serviceAccounts() {
        return List.of(
                NAME,
                number("Secrets", "Number of referenced Secrets.", o -> o.at("secrets").size()),
                AGE);
    }

    public static List<PrinterColumn> events() {
        return List.of(
                since("Last Seen", 0, "Time since the last occurrence.", ClusterColumns::lastSeen),
                text("Type", "Normal or Warning.", o -> o.text("type")),
                text("Reason", "Machine-readable reason for the event.", o -> o.text("reason")),
                text("Object", "Object that the event is about.", ClusterColumns::involvedObject),
                wide(
                        "Subobject",
                        "Field path within the object.",
                        o -> o.text("involvedObject", "fieldPath")),
                wide("Source", "Component that reported the event.", ClusterColumns::source),
                text("Message", "Description of the event.", o -> o.text("message").strip()),
                since(
                        "First Seen",
                        1,
                        "Time since the first occurrence.",
                        ClusterColumns::firstSeen),
                wide("Count", "Number of occurrences.", o -> Long.toString(count(o))),
                wide("Name", "Name of the event.", Document::name));
    }

    public static List<PrinterColumn> resourceQuotas() {
        return List.of(
                NAME,
                text("Request", "Used and allowed resource requests.", o -> quotaUsage(o, false)),
                text("Limit", "Used and allowed resource limits.", o -> quotaUsage(o, true)),
                AGE);
    }

    public static List<PrinterColumn> controllerRevisions() {
        return List.of(
                NAME,
                text(
                        "Controller",
                        "Owner of the revision.",
                        o ->
                                orNone(
                                        join(
                                                o.at("metadata", "ownerReferences"),
                                                owner ->
                                                        owner.path("kind")
                                                                        .asText()
                                                                        .toLowerCase(Locale.ROOT)
                                                                + "/"
                                                                + owner.path("name").asText()))),
                number("Revision", "Revision number.", o -> o.at("revision").asLong()),
                AGE);
    }

    public static List<PrinterColumn> createdAt() {
        return List.of(
                NAME,
                text(
                        "Created At",
                        "Creation timestamp.",
                        o -> o.text("metadata", "creationTimestamp")));
    }

    public static List<PrinterColumn> roleBindings() {
        return List.of(
                NAME,
                text(
                        "Role",
                        "Role that the binding grants.",
                        o -> o.text("roleRef", "kind") + "/" + o.text("roleRef", "name")),
                AGE,
                wide("Users", "Users in the binding.", o -> subjects(o, "User")),
                wide("Groups", "Groups in the binding.", o -> subjects(o, "Group")),
                wide(
                        "ServiceAccounts",
                        "Service accounts in the binding.",
                        o -> subjects(o, "ServiceAccount")));
    }

    public static List<PrinterColumn> disruptionBudgets() {
        return List.of(
                NAME,
                text(
                        "Min Available",
                        "Minimum number of available pods.",
                        o -> orNotApplicable(o.text("spec", "minAvailable"))),
                text(
                        "Max Unavailable",
                        "Maximum number of unavailable pods.",
                        o -> orNotApplicable(o.text("spec", "maxUnavailable"))),
                number(
                        "Allowed Disruptions",
                        "Pods that may be evicted now.",
                        o -> o.at("status", "disruptionsAllowed").asLong()),
                AGE);
    }

    public static List<PrinterColumn> autoscalers() {
        return List.of(
                NAME,
                text(
                        "Reference",
                        "Workload that is scaled.",
                        o ->
                                o.text("spec", "scaleTargetRef", "kind")
                                        + "/"
                                        + o.text("spec", "scaleTargetRef", "name")),
                text("Targets", "Current and target metric values.", ClusterColumns::targets),
                text(
                        "MinPods",
                        "Minimum number of replicas.",
                        o -> o.optionalText("spec", "minReplicas").orElse("1")),
                number(
                        "MaxPods",
                        "Maximum number of replicas.",
                        o -> o.at("spec", "maxReplicas").asLong()),
                number(
                        "Replicas",
                        "Current number of replicas.",
                        o -> o.at("status", "currentReplicas").asLong()),
                AGE);
    }

    public static List<PrinterColumn> leases() {
        return List.of(
                NAME,
                text(
                        "Holder",
                        "Identity of the lease holder.",
                        o -> o.text("spec", "holderIdentity")),
                AGE);
    }

    public static List<PrinterColumn> priorityClasses() {
        return List.of(
                NAME,
                number("Value", "The priority.", o -> o.at("value").asLong()),
                text(
                        "Global-Default",
                        "Whether this is the default for pods without a class.",
                        o -> Boolean.toString(o.at("globalDefault").asBoolean())),
                AGE,
                text(
                        "PreemptionPolicy",
                        "Whether pods may preempt lower-priority pods.",
                        o -> o.optionalText("preemptionPolicy").orElse("PreemptLowerPriority")));
    }

    private static String orNotApplicable(String text) {
        return text.isEmpty() ? "N/A" : text;
    }

    private static JsonNode lastSeen(Document event) {
        JsonNode series = event.at("series", "lastObservedTime");
        if (series.isTextual()) {
            return series;
        }
        JsonNode last = event.at("lastTimestamp");
        return last.isTextual() ? last : firstSeen(event);
    }

    private static JsonNode firstSeen(Document event) {
        JsonNode first = event.at("firstTimestamp");
        if (first.isTextual()) {
            return first;
        }
        JsonNode time = event.at("eventTime");
        return time.isTextual() ? time : event.at("metadata", "creationTimestamp");
    }

    private static long count(Document event) {
        return event.at("series", "count").asLong(event.at("count").asLong(1));
    }

    private static String involvedObject(Document event) {
        return event.text("involvedObject", "kind").toLowerCase(Locale.ROOT)
                + "/"
                + event.text("involvedObject", "name");
    }

    private static String source(Document event) {
        String component = event.text("source", "component");
        String host = event.text("source", "host");
        if (component.isEmpty()) {
            return event.text("reportingComponent");
        }
        return host.isEmpty() ? component : component + ", " + host;
    }

    /**
     * Formats {@code resource: used/hard} for the quota's {@code limits.*} entries if {@code
     * limits} is true, or else for all other entries.
     */
    static String quotaUsage(Document quota, boolean limits) {
        List<String> parts = new ArrayList<>();
        TreeMap<String, String> hard = new TreeMap<>(quota.textMap("status", "hard"));
        if (hard.isEmpty()) {
            hard.putAll(quota.textMap("spec", "hard"));
        }
        hard.forEach((name, amount) -> {
            if (name.startsWith("limits.") == limits) {
                String used = quota.at("status", "used", name).asText("0");
                parts.add(name + ": " + used + "/" + amount);
            }
        });
        return String.join(", ", parts);
    }

    private static String subjects(Document binding, String kind) {
        List<String> names = new ArrayList<>();
        for (JsonNode subject : binding.at("subjects")) {
            if (subject.path("kind").asText().equals(kind)) {
                String name = subject.path("name").asText();
                names.add(
                        kind.equals("ServiceAccount")
                                ? subject.path("namespace").asText() + "/" + name
                                : name);
            }
        }
        return String.join(", ", names);
    }

    private static String targets(Document autoscaler) {
        return orNone(
                join(
                        autoscaler.at("spec", "metrics"),
                        metric -> {
                            JsonNode resource = metric.path("resource");
                            JsonNode target = resource.path("target");
                            String name =
                                    resource.path("name").asText(metric.path("type").asText());
                            return target.has("averageUtilization")
                                    ? name
                                            + ": "
                                            + currentUtilization(autoscaler, name)
                                            + "/"
                                            + target.path("averageUtilization").asText()
                                            + "%"
                                    : name
                                            + ": <unknown>/"
                                            + target.path("averageValue")
                                                    .asText(target.path("value").asText("<unset>"));
                        }));
    }

    private static String currentUtilization(Document autoscaler, String resource) {
        for (JsonNode metric : autoscaler.at("status", "currentMetrics")) {
            JsonNode utilization =
                    metric.path("resource").path("current").path("averageUtilization");
            if (metric.path("resource").path("name").asText().equals(resource)
                    && utilization.isNumber()) {
                return utilization.asText() + "%";
            }
        }
        return "<unknown>";
    }
}
