package dev.portolan.api.schema.column;

import static dev.portolan.api.schema.column.TableCells.parseTime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.time.Duration;
import java.time.Instant;

/** The computed table cells of Deployments, StatefulSets, Jobs and the other workload kinds. */
final class WorkloadColumns {
    private WorkloadColumns() {}

    private static long statusCount(Document object, String field) {
        return object.at("status", field).asLong();
    }

    static String readyReplicas(Document object) {
        return statusCount(object, "readyReplicas") + "/" + object.at("spec", "replicas").asLong(1);
    }

    static String completions(Document job) {
        long succeeded = statusCount(job, "succeeded");
        JsonNode desired = job.at("spec", "completions");
        if (desired.isNumber()) {
            return succeeded + "/" + desired.asLong();
        }
        long parallelism = job.at("spec", "parallelism").asLong(1);
        return parallelism > 1 ? succeeded + "/1 of " + parallelism : succeeded + "/1";
    }

    static String jobStatus(Document job) {
        if (ObjectFields.conditionStatus(job, "Complete").equals("True")) {
            return "Complete";
        }
        if (ObjectFields.conditionStatus(job, "Failed").equals("True")) {
            return "Failed";
        }
        if (ObjectFields.isTerminating(job)) {
            return "Terminating";
        }
        return ObjectFields.conditionStatus(job, "Suspended").equals("True")
                ? "Suspended"
                : "Running";
    }

    static JsonNode jobDuration(Document job, Instant now) {
        return parseTime(job.at("status", "startTime"))
                .map(start ->
                        Duration.between(
                                start, parseTime(job.at("status", "completionTime")).orElse(now)))
                .map(duration -> TextNode.valueOf(TableCells.formatDuration(duration)))
                .orElse(TextNode.valueOf(""));
    }
}
