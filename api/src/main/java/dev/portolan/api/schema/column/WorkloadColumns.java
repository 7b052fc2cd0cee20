package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.AGE;
import static dev.portolan.api.schema.column.TableCells.NAME;
import static dev.portolan.api.schema.column.TableCells.formatSelector;
import static dev.portolan.api.schema.column.TableCells.join;
import static dev.portolan.api.schema.column.TableCells.number;
import static dev.portolan.api.schema.column.TableCells.since;
import static dev.portolan.api.schema.column.TableCells.text;
import static dev.portolan.api.schema.column.TableCells.wide;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.resource.Document;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;

/** The printer columns of Deployments, StatefulSets, Jobs and the other workload kinds. */
public final class WorkloadColumns {
    private static final PrinterColumn CONTAINERS =
            wide(
                    "Containers",
                    "Names of each container in the template.",
                    o -> containers(o, "name"));
    private static final PrinterColumn IMAGES =
            wide(
                    "Images",
                    "Images referenced by each container in the template.",
                    o -> containers(o, "image"));
    private static final PrinterColumn SELECTOR =
            wide(
                    "Selector",
                    "Labels that select the pods.",
                    o -> formatSelector(o.at("spec", "selector")));

    private WorkloadColumns() {}

    public static List<PrinterColumn> deployments() {
        return List.of(
                NAME,
                text("Ready", "Ready pods out of the desired number.", o -> ready(o, "replicas")),
                number(
                        "Up-to-date",
                        "Pods that have the newest template.",
                        o -> statusCount(o, "updatedReplicas")),
                number(
                        "Available",
                        "Pods that have been ready for minReadySeconds.",
                        o -> statusCount(o, "availableReplicas")),
                AGE,
                CONTAINERS,
                IMAGES,
                SELECTOR);
    }

    public static List<PrinterColumn> statefulSets() {
        return List.of(
                NAME,
                text("Ready", "Ready pods out of the desired number.", o -> ready(o, "replicas")),
                AGE,
                CONTAINERS,
                IMAGES);
    }

    public static List<PrinterColumn> replicaSets() {
        return List.of(
                NAME,
                number("Desired", "Desired number of pods.", WorkloadColumns::replicas),
                number("Current", "Pods that exist.", o -> statusCount(o, "replicas")),
                number("Ready", "Pods that are ready.", o -> statusCount(o, "readyReplicas")),
                AGE,
                CONTAINERS,
                IMAGES,
                SELECTOR);
    }

    public static List<PrinterColumn> replicationControllers() {
        return List.of(
                NAME,
                number("Desired", "Desired number of pods.", WorkloadColumns::replicas),
                number("Current", "Pods that exist.", o -> statusCount(o, "replicas")),
                number("Ready", "Pods that are ready.", o -> statusCount(o, "readyReplicas")),
                AGE,
                CONTAINERS,
                IMAGES,
                wide(
                        "Selector",
                        "Labels that select the pods.",
                        o -> TableCells.formatMap(o.at("spec", "selector"))));
    }

    public static List<PrinterColumn> daemonSets() {
        return List.of(
                NAME,
                number(
                        "Desired",
                        "Nodes that should run a pod.",
                        o -> statusCount(o, "desiredNumberScheduled")),
                number(
                        "Current",
                        "Nodes that run a pod.",
                        o -> statusCount(o, "currentNumberScheduled")),
                number("Ready", "Pods that are ready.", o -> statusCount(o, "numberReady")),
                number(
                        "Up-to-date",
                        "Pods that have the newest template.",
                        o -> statusCount(o, "updatedNumberScheduled")),
                number(
                        "Available",
                        "Pods that have been ready for minReadySeconds.",
                        o -> statusCount(o, "numberAvailable")),
                text(
                        "Node Selector",
                        "Labels that nodes must have.",
                        o ->
                                TableCells.formatMap(
                                        o.at("spec", "template", "spec", "nodeSelector"))),
                AGE,
                CONTAINERS,
                IMAGES,
                SELECTOR);
    }

    public static List<PrinterColumn> jobs() {
        return List.of(
                NAME,
                text("Status", "Status of the job.", WorkloadColumns::jobStatus),
                text(
                        "Completions",
                        "Succeeded pods out of the desired completions.",
                        WorkloadColumns::completions),
                new PrinterColumn(
                        "Duration",
                        "string",
                        "",
                        0,
                        "Run time of the job.",
                        WorkloadColumns::jobDuration),
                AGE,
                CONTAINERS,
                IMAGES,
                SELECTOR);
    }

    public static List<PrinterColumn> cronJobs() {
        return List.of(
                NAME,
                text("Schedule", "Schedule in cron format.", o -> o.text("spec", "schedule")),
                text(
                        "Timezone",
                        "The time zone of the schedule.",
                        o -> TableCells.orNone(o.text("spec", "timeZone"))),
                text(
                        "Suspend",
                        "Whether new jobs are suspended.",
                        o -> o.at("spec", "suspend").asBoolean() ? "True" : "False"),
                number(
                        "Active",
                        "Number of running jobs.",
                        o -> o.items("status", "active").size()),
                since(
                        "Last Schedule",
                        0,
                        "Time since the last start.",
                        o -> o.at("status", "lastScheduleTime")),
                AGE,
                wide(
                        "Containers",
                        "Names of each container in the template.",
                        o -> join(cronContainers(o), container -> container.path("name").asText())),
                wide(
                        "Images",
                        "Images referenced by each container.",
                        o ->
                                join(
                                        cronContainers(o),
                                        container -> container.path("image").asText())));
    }

    private static JsonNode cronContainers(Document object) {
        return object.at("spec", "jobTemplate", "spec", "template", "spec", "containers");
    }

    private static String containers(Document object, String field) {
        return join(
                object.at("spec", "template", "spec", "containers"),
                container -> container.path(field).asText());
    }

    private static long replicas(Document object) {
        return object.at("spec", "replicas").asLong(1);
    }

    private static long statusCount(Document object, String field) {
        return object.at("status", field).asLong();
    }

    private static String ready(Document object, String desiredField) {
        return statusCount(object, "readyReplicas")
                + "/"
                + object.at("spec", desiredField).asLong(1);
    }

    private static String completions(Document job) {
        long succeeded = statusCount(job, "succeeded");
        JsonNode desired = job.at("spec", "completions");
        if (desired.isNumber()) {
            return succeeded + "/" + desired.asLong();
        }
        long parallelism = job.at("spec", "parallelism").asLong(1);
        return parallelism > 1 ? succeeded + "/1 of " + parallelism : succeeded + "/1";
    }

    private static String jobStatus(Document job) {
        if (TableCells.conditionStatus(job, "Complete").equals("True")) {
            return "Complete";
        }
        if (TableCells.conditionStatus(job, "Failed").equals("True")) {
            return "Failed";
        }
        if (job.has("metadata", "deletionTimestamp")) {
            return "Terminating";
        }
        return TableCells.conditionStatus(job, "Suspended").equals("True")
                ? "Suspended"
                : "Running";
    }

    private static JsonNode jobDuration(Document job, Instant now) {
        return parseTime(job.at("status", "startTime"))
                .map(start ->
                        Duration.between(
                                start, parseTime(job.at("status", "completionTime")).orElse(now)))
                .map(duration -> TextNode.valueOf(TableCells.formatDuration(duration)))
                .orElse(TextNode.valueOf(""));
    }

    private static Optional<Instant> parseTime(JsonNode time) {
        try {
            return time.isTextual()
                    ? Optional.of(OffsetDateTime.parse(time.asText()).toInstant())
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
