package dev.portolan.api.patch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.patch.FieldOwnership.Outcome;
import dev.portolan.api.schema.CrdParser;
import dev.portolan.api.schema.Schema;
import dev.portolan.interpreters.patch.JsonEquality;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.model.fixture.ConformanceData;
import dev.portolan.model.resource.Document;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Runs server-side apply cases recorded from kube-apiserver or extracted from the tests of
 * structured-merge-diff. A case checks an object's field set, a diff, a merge, or a sequence of
 * writes by several managers. The extracted cases come from an optional file outside the
 * repository.
 */
class ServerSideApplyCasesTest {
    private static final String SUITE = "smd";

    /**
     * A schema that the case file refers to but does not contain, reconstructed from the expected
     * results.
     */
    private static final JsonNode OVERRIDES =
            EmbeddedJson.parse(
                    """
                    {"types": [
                      {"name": "type", "map": {"fields": [
                        {"name": "associativeListReference", "type":
                          {"namedType": "list", "elementRelationship": "atomic"}},
                        {"name": "atomicMapReference", "type":
                          {"namedType": "struct", "elementRelationship": "atomic"}}]}},
                      {"name": "list", "list": {"elementType": {"namedType": "struct"},
                        "elementRelationship": "associative", "keys": ["name"]}},
                      {"name": "struct", "map": {"fields": [
                        {"name": "name", "type": {"scalar": "string"}},
                        {"name": "value", "type": {"scalar": "numeric"}}]}}]}
                    """);

    private final List<String> mismatches = new ArrayList<>();

    @Test
    void tracksFieldsAsStructuredMergeDiffDoes() {
        JsonNode file = ConformanceData.sharedSuite(SUITE);

        List<String> failed = new ArrayList<>();
        List<JsonNode> cases = ConformanceData.cases(SUITE);
        for (JsonNode testCase : cases) {
            mismatches.clear();
            run(file, testCase);
            if (!mismatches.isEmpty()) {
                failed.add(testCase.path("id").asText() + ": " + mismatches);
            }
        }
        System.out.printf(
                "conformance %s ran=%d passed=%d excluded=0%n",
                SUITE, cases.size(), cases.size() - failed.size());
        assertThat(failed).isEmpty();
    }

    private void run(JsonNode file, JsonNode testCase) {
        switch (testCase.path("kind").asText()) {
            case "toset" ->
                    expect(
                            "set",
                            FieldSetCollector.collect(
                                    schema(file, testCase), testCase.get("object")),
                            testCase.get("set"));
            case "symdiff" -> {
                FieldDiff diff =
                        FieldDiffer.compare(
                                schema(file, testCase), testCase.get("lhs"), testCase.get("rhs"));
                expect("removed", diff.removed(), testCase.get("removed"));
                expect("modified", diff.modified(), testCase.get("modified"));
                expect("added", diff.added(), testCase.get("added"));
            }
            case "mergeTriplet" -> {
                JsonNode out =
                        ApplyMerger.merge(
                                schema(file, testCase), testCase.get("lhs"), testCase.get("rhs"));
                if (!JsonEquality.equal(out, testCase.get("out"))) {
                    mismatches.add("merged to " + out + ", expected " + testCase.get("out"));
                }
            }
            case "ops" -> runOperations(file, testCase);
            default -> mismatches.add("unknown kind");
        }
    }

    private static Schema schema(JsonNode file, JsonNode testCase) {
        JsonNode schema = file.path("schemas").path(testCase.path("schemaRef").asText());
        return new MergeDiffSchemaParser(schema).namedType(testCase.path("rootType").asText());
    }

    private static Schema parserSchema(JsonNode file, String name) {
        if (name.equals("DeducedParser")) {
            return new Schema.Any(false);
        }
        JsonNode schema =
                name.equals("overrideStructTypeParser")
                        ? OVERRIDES
                        : file.path("parsers").path(name).path("schema");
        return new MergeDiffSchemaParser(schema).firstType();
    }

    private void runOperations(JsonNode file, JsonNode testCase) {
        Schema schema =
                testCase.get("definition") instanceof ObjectNode definition
                        ? CrdParser.parse(Document.copyOf(definition)).getFirst().schema()
                        : parserSchema(file, testCase.path("parser").asText());
        JsonNode live = JsonNodeFactory.instance.objectNode();
        FieldOwnership ownership = FieldOwnership.NONE;
        boolean expectsFailure =
                !testCase.has("expectedObject") && !testCase.has("expectedManaged");
        boolean failed = false;
        for (JsonNode op : testCase.path("ops")) {
            if (op.path("op").asText().equals("ChangeParser")) {
                schema = parserSchema(file, op.path("parser").asText());
                continue;
            }
            try {
                CaseVersions versions = CaseVersions.of(schema, testCase);
                Outcome outcome =
                        execute(
                                versions,
                                versions.convert(live, "", op.path("apiVersion").asText()),
                                ownership,
                                op);
                switch (outcome) {
                    case Outcome.Changed(var object, var changed) -> {
                        live = object;
                        ownership = changed;
                        if (op.has("conflicts")) {
                            mismatches.add("no conflict in " + op);
                        }
                    }
                    case Outcome.Conflicting(var conflicts) -> expectConflicts(conflicts, op);
                }
            } catch (PatchException e) {
                failed = true;
                if (!expectsFailure) {
                    mismatches.add(String.valueOf(e.getMessage()));
                }
            }
        }
        if (expectsFailure && !failed) {
            mismatches.add("was not refused");
        }
        expectState(
                testCase,
                CaseVersions.of(schema, testCase)
                        .convert(live, "", testCase.path("apiVersion").asText()),
                ownership);
    }

    private static Outcome execute(
            CaseVersions versions, JsonNode live, FieldOwnership ownership, JsonNode op) {
        Schema schema = versions.schema();
        String kind = op.path("op").asText();
        ManagerId id =
                new ManagerId(op.path("manager").asText(), ManagerId.Operation.Apply, "", "");
        String version = op.path("apiVersion").asText();
        JsonNode object = op.get("object");
        return switch (kind) {
            case "Update" -> ownership.update(versions, live, object, id, version);
            case "ExtractApply" -> {
                JsonNode owned = extract(schema, live, ownership.fieldsOf(id));
                JsonNode merged = ApplyMerger.merge(schema, owned, object);
                yield ownership.apply(versions, live, merged, id, version, false);
            }
            default ->
                    ownership.apply(versions, live, object, id, version, kind.equals("ForceApply"));
        };
    }

    /** Returns the part of an object that a manager owns. */
    private static JsonNode extract(Schema schema, JsonNode live, FieldSet owned) {
        FieldSet all = FieldSetCollector.collect(schema, live).withNamedFields(schema);
        return FieldRemover.remove(schema, live, all.difference(owned.withNamedFields(schema)));
    }

    private void expectConflicts(
            Map<ManagerId, FieldOwnership.VersionedSet> conflicts, JsonNode op) {
        Set<String> actual = new java.util.TreeSet<>();
        conflicts.forEach((id, managerFields) ->
                managerFields
                        .fields()
                        .paths()
                        .forEach(path -> actual.add(id.name() + encoded(path))));
        Set<String> expected = new java.util.TreeSet<>();
        op.path("conflicts")
                .forEach(conflict -> {
                    List<String> path = new ArrayList<>();
                    conflict.path("path").forEach(element -> path.add(element.asText()));
                    expected.add(conflict.path("manager").asText() + path);
                });
        if (!actual.equals(expected)) {
            mismatches.add("conflicts " + actual + ", expected " + expected);
        }
    }

    private void expectState(JsonNode testCase, JsonNode live, FieldOwnership ownership) {
        if (testCase.has("expectedObject")
                && !JsonEquality.equal(live, testCase.get("expectedObject"))) {
            mismatches.add("object " + live + ", expected " + testCase.get("expectedObject"));
        }
        if (!testCase.has("expectedManaged")) {
            return;
        }
        Map<String, String> expected = new TreeMap<>();
        testCase.path("expectedManaged")
                .properties()
                .forEach(e ->
                        expected.put(
                                e.getKey(),
                                e.getValue().path("apiVersion").asText()
                                        + sorted(e.getValue().path("set"))));
        Map<String, String> actual = new TreeMap<>();
        ownership
                .byManager()
                .forEach((id, managerFields) ->
                        actual.put(
                                id.name(),
                                managerFields.apiVersion() + sorted(managerFields.fields())));
        if (!actual.equals(expected)) {
            mismatches.add("managers " + actual + ", expected " + expected);
        }
    }

    private void expect(String label, FieldSet actual, JsonNode paths) {
        if (!sorted(actual).equals(sorted(paths))) {
            mismatches.add(label + " " + sorted(actual) + ", expected " + sorted(paths));
        }
    }

    private static List<String> sorted(FieldSet set) {
        return set.paths().stream().map(ServerSideApplyCasesTest::encoded).sorted().toList();
    }

    private static List<String> sorted(JsonNode paths) {
        List<String> all = new ArrayList<>();
        for (JsonNode path : paths) {
            List<String> elements = new ArrayList<>();
            path.forEach(element -> elements.add(element.asText()));
            all.add(elements.toString());
        }
        return all.stream().sorted().toList();
    }

    private static String encoded(List<PathElement> path) {
        return path.stream().map(PathElement::encoded).toList().toString();
    }
}
