package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.api.schema.column.PrinterColumn.CellFunction;
import dev.portolan.model.resource.Document;

import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * The reader of the printer columns in {@code built-in-kinds.yaml}. A column has the fields of a
 * CRD's {@code additionalPrinterColumns}. Its type defaults to {@code string}, and the matches of
 * its {@code jsonPath} are joined with commas. These further fields are optional:
 *
 * <ul>
 *   <li>{@code ifAbsent}: the value of a missing field
 *   <li>{@code ifEmpty}: the text that replaces an empty cell
 *   <li>{@code as}: a formatter for the first match, such as {@code count} or {@code selector}
 *   <li>{@code function}: the name of a cell that JSONPath cannot express
 * </ul>
 */
public final class BuiltInColumns {
    private BuiltInColumns() {}

    /**
     * Reads one column.
     *
     * @throws IllegalArgumentException for a malformed path, or an unknown formatter or function
     */
    public static PrinterColumn read(JsonNode column) {
        String type = column.path("type").asText("string");
        return new PrinterColumn(
                column.required("name").asText(),
                type,
                column.path("format").asText(),
                column.path("priority").asInt(),
                column.required("description").asText(),
                column.has("function")
                        ? function(column.get("function").asText())
                        : pathCell(column, type));
    }

    private static CellFunction pathCell(JsonNode column, String type) {
        JsonPath path = JsonPath.parse(column.required("jsonPath").asText());
        Function<Document, JsonNode> first =
                o -> path.first(o.node()).orElse(MissingNode.getInstance());
        JsonNode ifAbsent = column.path("ifAbsent");
        String formatter = column.path("as").asText(type);
        return switch (formatter) {
            case "string" -> joined(path, ifAbsent.asText(), column.path("ifEmpty").asText());
            case "integer" -> number(o -> first.apply(o).asLong(ifAbsent.asLong()));
            case "first" -> text(o -> first.apply(o).asText(ifAbsent.asText()));
            case "count" -> number(o -> first.apply(o).size());
            case "age" -> since(first);
            case "map" -> text(first.andThen(TableCells::formatMap));
            case "selector" -> text(first.andThen(TableCells::formatSelector));
            case "accessModes" -> text(first.andThen(StorageColumns::formatAccessModes));
            default -> throw new IllegalArgumentException("unknown column formatter " + formatter);
        };
    }

    private static CellFunction function(String name) {
        return switch (name) {
            case "apiServiceAvailable" -> text(ClusterColumns::availability);
            case "apiServiceBackend" -> text(ClusterColumns::backend);
            case "autoscalerTargets" -> text(AutoscalerColumns::targets);
            case "boundGroups" -> text(o -> ClusterColumns.subjects(o, "Group"));
            case "boundRole" -> text(o -> kindAndName(o.at("roleRef")));
            case "boundServiceAccounts" -> text(o -> ClusterColumns.subjects(o, "ServiceAccount"));
            case "boundUsers" -> text(o -> ClusterColumns.subjects(o, "User"));
            case "configMapSize" -> number(o -> o.at("data").size() + o.at("binaryData").size());
            case "cronJobSuspended" ->
                    text(o -> o.at("spec", "suspend").asBoolean() ? "True" : "False");
            case "endpoints" -> text(NetworkColumns::formatEndpoints);
            case "eventCount" -> text(o -> Long.toString(ClusterColumns.count(o)));
            case "eventFirstSeen" -> since(ClusterColumns::firstSeen);
            case "eventLastSeen" -> since(ClusterColumns::lastSeen);
            case "eventMessage" -> text(o -> o.text("message").strip());
            case "eventObject" -> text(o -> ClusterColumns.objectReference(o.at("involvedObject")));
            case "eventSource" -> text(ClusterColumns::source);
            case "ingressAddresses" -> text(NetworkColumns::ingressAddresses);
            case "ingressPorts" -> text(o -> o.has("spec", "tls") ? "80, 443" : "80");
            case "jobCompletions" -> text(WorkloadColumns::completions);
            case "jobDuration" -> WorkloadColumns::jobDuration;
            case "jobStatus" -> text(WorkloadColumns::jobStatus);
            case "nodeRoles" -> text(PodColumns::roles);
            case "nodeStatus" -> text(PodColumns::nodeStatus);
            case "owners" -> text(ClusterColumns::owners);
            case "podReadinessGates" -> text(PodColumns::readinessGates);
            case "podReady" -> text(PodColumns::ready);
            case "podRestarts" -> PodColumns::restarts;
            case "podStatus" -> text(PodColumns::status);
            case "policyParamKind" -> text(AdmissionColumns::paramKind);
            case "policyParamRef" -> text(AdmissionColumns::paramRef);
            case "quotaLimits" -> text(o -> ClusterColumns.quotaUsage(o, true));
            case "quotaRequests" -> text(o -> ClusterColumns.quotaUsage(o, false));
            case "readyReplicas" -> text(WorkloadColumns::readyReplicas);
            case "scaleTarget" -> text(o -> kindAndName(o.at("spec", "scaleTargetRef")));
            case "serviceExternalIp" -> text(NetworkColumns::externalIp);
            case "servicePorts" -> text(NetworkColumns::ports);
            case "storageClassName" -> text(StorageColumns::className);
            case "volumeClaim" -> text(StorageColumns::claim);
            case "volumePhase" -> text(StorageColumns::phase);
            default -> throw new IllegalArgumentException("unknown column function " + name);
        };
    }

    private static String kindAndName(JsonNode reference) {
        return reference.path("kind").asText("") + "/" + reference.path("name").asText("");
    }

    private static CellFunction joined(JsonPath path, String ifAbsent, String ifEmpty) {
        return (object, _) -> {
            String text =
                    TableCells.join(path.select(object.node()), match -> match.asText(ifAbsent));
            return TextNode.valueOf(text.isEmpty() ? ifEmpty : text);
        };
    }

    private static CellFunction text(Function<Document, String> value) {
        return (object, _) -> TextNode.valueOf(value.apply(object));
    }

    private static CellFunction number(ToLongFunction<Document> value) {
        return (object, _) -> LongNode.valueOf(value.applyAsLong(object));
    }

    private static CellFunction since(Function<Document, JsonNode> time) {
        return (object, now) -> {
            JsonNode value = time.apply(object);
            return value.isTextual()
                    ? TableCells.age(value, now)
                    : TextNode.valueOf(TableCells.NONE);
        };
    }
}
