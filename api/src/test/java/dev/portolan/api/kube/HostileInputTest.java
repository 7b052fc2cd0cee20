package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Requests that could exhaust a node, fail with 500, or store what Go clients cannot decode. */
class HostileInputTest {
    private static final String CORE = "/api/v1/namespaces/default/";
    private static final String CONFIG_MAPS = CORE + "configmaps";
    private static final String CONFIG_MAP = CONFIG_MAPS + "/a";
    private static final String STRATEGIC = "application/strategic-merge-patch+json";

    private final InProcessApiClient api = new InProcessApiClient();

    @BeforeEach
    void createConfigMap() {
        assertThat(api.post(CONFIG_MAPS, json("{'metadata':{'name':'a'},'data':{'k':'v'}}")).code())
                .isEqualTo(201);
    }

    @Test
    void boundsJsonPatches() {
        assertRejected(
                jsonPatch(repeat(24, "{'op':'copy','from':'/data','path':'/data/#'}")),
                422,
                "sum of all copies");
        assertRejected(jsonPatch(repeat(10_001, "{}")), 400, "at most 10000 operations");
        assertRejected(
                jsonPatch("{'op':'add','value':1,'path':'" + "/a".repeat(100_000) + "'}"),
                400,
                "100 steps");
        assertRejected(
                jsonPatch(
                        repeat(
                                3000,
                                "{'op':'add','path':'/x','value':{}},{'op':'move','from':'/data','path':'/x/y'},{'op':'move','from':'/x','path':'/data'}")),
                422,
                "levels of nesting");
    }

    @Test
    void boundsBodies() {
        assertRejected(api.post(CONFIG_MAPS, "[".repeat(100_000)), 400, "levels of nesting");
        assertRejected(
                api.post(CONFIG_MAPS, "[" + repeat(100_001, "{}") + "]"), 400, "100000 values");
        assertRejected(
                api.mergePatch(CONFIG_MAP, json("{'data':{'" + "k".repeat(3000) + "':''}}")),
                400,
                "field name");
        assertRejected(postYaml(CONFIG_MAPS, "a: &a [x, x]\nb: [*a, *a]"), 400, "YAML alias");
        assertRejected(postYaml(CONFIG_MAPS, "a: " + "x".repeat(2_000_000)), 400, "YAML line");
        assertRejected(postYaml(CONFIG_MAPS, "a: " + "[".repeat(5000)), 400, "levels of nesting");
    }

    @Test
    void boundsProtobufBodies() {
        // A ConfigMap with 131,105 empty entries. The two bytes of U+0080 start the varint of its
        // length.
        String type = "\n\017\n\002v1\022\011ConfigMap";
        int length = 0x42 + (16 << 14);
        String body = "k8s\0" + type + "\022\u0080\020" + "\022\0".repeat(length / 2);
        assertRejected(
                api.call("POST", CONFIG_MAPS, "application/vnd.kubernetes.protobuf", body),
                400,
                "100000 values");
    }

    @Test
    void boundsNumbersAndQuantities() {
        assertRejected(
                api.mergePatch(CONFIG_MAP, json("{'x':1e999999999}")), 400, "beyond the range");
        assertRejected(postYaml(CONFIG_MAPS, "x: " + "9".repeat(500)), 400, "100 characters");
        assertRejected(
                api.post(
                        CORE + "resourcequotas",
                        json(
                                "{'metadata':{'name':'q'},'spec':{'hard':{'cpu':'"
                                        + "9".repeat(1_000_000)
                                        + "'}}}")),
                400,
                "must be a quantity");
    }

    @Test
    void boundsMetadataAndSelectors() {
        assertRejected(
                patchMetadata("'labels':{'" + "a.".repeat(1000) + "a':''}"), 422, "label's key");
        assertRejected(
                patchMetadata("'labels':{" + repeat(1001, "'k#':''") + "}"), 422, "1000 entries");
        assertRejected(
                patchMetadata("'managedFields':[" + repeat(129, "{'manager':'m#'}") + "]"),
                413,
                "128 entries");
        // The value becomes a field name in managedFields, which the store could not parse again.
        assertRejected(
                patchMetadata(
                        "'ownerReferences':[{'apiVersion':'v1','kind':'Secret','name':'a','uid':'"
                                + "f".repeat(60_000)
                                + "'}]"),
                413,
                "list key");
        assertRejected(
                api.get(CONFIG_MAPS + "?labelSelector=" + repeat(101, "a")), 400, "100 terms");
        assertRejected(
                api.get(CONFIG_MAPS + "?fieldSelector=" + repeat(101, "metadata.name=a")),
                400,
                "100 terms");
    }

    @Test
    void boundsErrorsAndWarnings() {
        InProcessApiClient.Response invalid =
                api.mergePatch(CONFIG_MAP, json("{'data':{" + repeat(5000, "'k #':''") + "}}"));
        assertThat(invalid.json().items("details", "causes")).hasSize(100);
        assertThat(
                        api.mergePatch(CONFIG_MAP, json("{" + repeat(5000, "'\\u0000#':1") + "}"))
                                .warnings())
                .hasSize(32)
                .allMatch(warning -> warning.matches("[ -~]+"));
    }

    @Test
    void mergesLongLists() {
        String patch = json("{'metadata':{'finalizers':[" + repeat(20_000, "'a.b/f#'") + "]}}");
        api.mergePatch(CONFIG_MAP, patch);
        assertThat(
                        api.call("PATCH", CONFIG_MAP, STRATEGIC, patch)
                                .json()
                                .items("metadata", "finalizers"))
                .hasSize(20_000);
    }

    @Test
    void rejectsTooManyRepetitionsOfAMergeKey() {
        patchMetadata("'ownerReferences':[{'uid':'u','name':'n','kind':'K','apiVersion':'v1'}]");
        assertRejected(
                api.call(
                        "PATCH",
                        CONFIG_MAP,
                        STRATEGIC,
                        json(
                                "{'metadata':{'ownerReferences':["
                                        + repeat(9, "{'uid':'u'}")
                                        + "]}}")),
                400,
                "more than 8 times");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    secrets    | data: {password: "hunter2!"}                            | base64
                    secrets    | data: {password: "YQ"}                                  | base64
                    secrets    | data: {password: "YW Jj"}                               | base64
                    configmaps | binaryData: {a: "-_-_"}                                 | base64
                    services   | spec: {ports: [{port: 1, targetPort: 2147483648}]}      | 32 bits
                    services   | spec: {ports: [{port: 2147483648}]}                     | 32 bits
                    events     | lastTimestamp: "2026-01-01T00:00Z"                      | must be a time
                    events     | lastTimestamp: "2026-01-01t00:00:00z"                   | must be a time
                    events     | lastTimestamp: "+12026-01-01T00:00:00Z"                 | must be a time
                    events     | lastTimestamp: "9999-12-31T23:59:59-01:00"              | must be a time
                    events     | lastTimestamp: "0000-01-01T00:00:00+01:00"              | must be a time
                    """)
    void refusesValuesThatGoCannotDecode(String plural, String field, String message) {
        InProcessApiClient.Response response =
                postYaml(CORE + plural, "metadata: {name: b}\n" + field);
        assertRejected(response, 400, message);
        assertThat(response.text("message")).doesNotContain("hunter2");
    }

    @Test
    void storesNumbersAndTimesAsGoWritesThem() {
        InProcessApiClient.Response event =
                postYaml(
                        CORE + "events",
                        "{metadata: {name: e}, involvedObject: {namespace: a}, action: A, reason:"
                                + " R, reportingComponent: c, reportingInstance: i, count: 2.0,"
                                + " eventTime: '2026-01-01T00:00:00.5Z'}");
        assertThat(event.text("count")).isEqualTo("2");
        assertThat(event.text("eventTime")).isEqualTo("2026-01-01T00:00:00.500000Z");
    }

    @Test
    void rejectedDeleteCollectionDeletesNothing() {
        postYaml("/api/v1/namespaces", "metadata: {name: a}");
        assertRejected(api.delete("/api/v1/namespaces", ""), 405, "does not allow");
        assertThat(api.get("/api/v1/namespaces/a").code()).isEqualTo(200);

        postYaml(CONFIG_MAPS, "metadata: {name: b}");
        String uid = api.get(CONFIG_MAP).text("metadata", "uid");
        assertRejected(
                api.delete(CONFIG_MAPS, json("{'preconditions':{'uid':'" + uid + "'}}")),
                409,
                "Precondition");
        assertThat(api.get(CONFIG_MAP).code()).isEqualTo(200);
    }

    @Test
    void refusesAnAggregationRuleWithAnUnknownOperator() {
        assertRejected(
                postYaml(
                        "/apis/rbac.authorization.k8s.io/v1/clusterroles",
                        "{metadata: {name: a}, aggregationRule: {clusterRoleSelectors:"
                                + " [{matchExpressions: [{key: a, operator: a}]}]}}"),
                422,
                "operator");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\"\\UFFFFFFFF\"",
                "\"\\U00110000\"",
                "!!int -",
                "!!float x",
                "0x_",
                "!!binary ?",
                ".inf"
            })
    void refusesMalformedYamlScalars(String scalar) {
        assertThat(postYaml(CONFIG_MAPS, "metadata: {name: b}\nimmutable: " + scalar).code())
                .isIn(400, 422);
    }

    private InProcessApiClient.Response patchMetadata(String field) {
        return api.mergePatch(CONFIG_MAP, json("{'metadata':{" + field + "}}"));
    }

    private InProcessApiClient.Response jsonPatch(String operations) {
        return api.call(
                "PATCH", CONFIG_MAP, "application/json-patch+json", json("[" + operations + "]"));
    }

    private InProcessApiClient.Response postYaml(String path, String text) {
        return api.call("POST", path, "application/yaml", text);
    }

    private static void assertRejected(
            InProcessApiClient.Response response, int code, String message) {
        assertThat(response.text("message")).contains(message).hasSizeLessThan(40_000);
        assertThat(response.code()).isEqualTo(code);
    }

    /** Joins copies of an item with commas; {@code #} stands for the copy's number. */
    private static String repeat(int count, String item) {
        return IntStream.range(0, count)
                .mapToObj(i -> item.replace("#", Integer.toString(i)))
                .collect(Collectors.joining(","));
    }

    private static String json(String singleQuoted) {
        return singleQuoted.replace('\'', '"');
    }
}
