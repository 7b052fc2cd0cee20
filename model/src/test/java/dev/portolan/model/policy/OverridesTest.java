package dev.portolan.model.policy;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;
import static dev.portolan.model.fixture.PolicyFixture.aPolicy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class OverridesTest {
    private static final MemberCluster FRA = aCluster("fra").withLabel("area", "eu").build();
    private static final MemberCluster AMS = aCluster("ams").withLabel("area", "eu").build();
    private static final MemberCluster NYC = aCluster("nyc").withLabel("area", "us").build();
    private static final String PODS =
            """
            {'initContainers':[{'name':'init','image':'busybox'}],
             'containers':[{'name':'web','image':'nginx:1','args':['-a','-b'],
                            'env':[{'name':'A','valueFrom':{}},{'name':'B','value':'b'}]}]}\
            """;
    private static final Document WEB =
            json(
                    "{'apiVersion':'apps/v1','kind':'Deployment','metadata':{'name':'web','uid':'u'},"
                        + "'spec':{'replicas':2,'template':{'spec':"
                            + PODS
                            + "}},'status':{}}");
    private static final String CONTAINER = "/spec/template/spec/containers/0";

    /** Splits a table whose columns are separated by bars. */
    private static Stream<String[]> table(String rows) {
        return rows.lines().map(row -> row.split(" +\\| +", -1));
    }

    static Stream<String[]> images() {
        return table(
                """
                nginx                  | 'registry':'m.io/hub'  | m.io/hub/nginx
                team/app:1             | 'registry':'m.io'      | m.io/team/app:1
                r.io:5000/team/app     | 'tag':'2'              | r.io:5000/team/app:2
                localhost/app:1        | 'registry':''          | app:1
                r.io/app:1@sha256:0a   | 'repository':'new/app' | r.io/new/app:1@sha256:0a
                r.io/app:1@sha256:0a   | 'tag':'2'              | r.io/app:2
                r.io/app:1@sha256:0a   | 'tag':''               | r.io/app@sha256:0a
                r.io/app:1@sha256:0a   | 'digest':''            | r.io/app:1
                """);
    }

    @ParameterizedTest
    @MethodSource
    void images(String before, String change, String after) {
        Document template = json(WEB.toJson().replace("nginx:1", before));

        Document copy = applied(rule("'images':[{" + change + "}]"), template, FRA);

        assertThat(copy.node().at(CONTAINER + "/image").asText()).isEqualTo(after);
    }

    static Stream<String[]> changes() {
        return table(
                """
                'env':[{'name':'A','value':''}]                   | C/env | [{'name':'A','value':''},{'name':'B','value':'b'}]
                'env':[{'name':'A','remove':true}]                | C/env | [{'name':'B','value':'b'}]
                'env':[{'name':'C','valueExpression':'cluster.labels.area + object.metadata.name'}] | C/env/2/value | 'euweb'
                'env':[{'container':'init','name':'B','value':'x'}] | C/env/1/value | 'b'
                'args':[{'add':['-a'],'remove':['-a']}]           | C/args | ['-b','-a']
                'labels':{'set':{'a':'b'}}                        | /metadata | {'name':'web','labels':{'a':'b'}}
                'jsonPatch':[{'op':'add','path':'/metadata/annotations/a~1b','value':'c'}] | /metadata/annotations | {'a/b':'c'}
                'jsonPatch':[{'op':'add','path':'/spec/x','value':{}}] | /spec/x | {}
                'jsonPatch':[{'op':'replace','path':'/spec/replicas','valueExpression':'object.spec.replicas * 2'}] | /spec/replicas | 4
                'jsonPatch':[{'op':'replace','path':'C/image','value':'z'}],'images':[{'tag':'2'}] | C/image | 'z'
                'images':[{'tag':'2'}]},{'name':'later','images':[{'tag':'3'}] | C/image | 'nginx:3'
                """
                        .replace("C/", CONTAINER + "/"));
    }

    @ParameterizedTest
    @MethodSource
    void changes(String change, String path, String expected) {
        Overrides overrides = rule(change);
        Overrides stored = Json.document(overrides).read(Overrides.class);

        assertThat(stored).isEqualTo(overrides);
        assertThat(applied(stored, WEB, FRA).node().at(path).toString())
                .isEqualTo(expected.replace('\'', '"'));
    }

    static Stream<String[]> reachesTheInitContainersOfEveryKind() {
        return table(
                """
                'apiVersion':'v1','kind':'Pod','spec':%s | /spec
                'apiVersion':'batch/v1','kind':'Job','spec':{'template':{'spec':%s}} | /spec/template/spec
                'apiVersion':'batch/v1','kind':'CronJob','spec':{'jobTemplate':{'spec':{'template':{'spec':%s}}}} | /spec/jobTemplate/spec/template/spec
                """);
    }

    @ParameterizedTest
    @MethodSource
    void reachesTheInitContainersOfEveryKind(String object, String podSpec) {
        Document template = json("{" + object.replace("%s", PODS) + "}");

        Document copy = applied(rule("'images':[{'registry':'m.io'}]"), template, FRA);

        assertThat(copy.node().at(podSpec + "/initContainers/0/image").asText())
                .isEqualTo("m.io/busybox");
    }

    static Stream<String[]> refusesWhenRead() {
        return table(
                """
                'jsonPatch':[{'op':'replace','path':'/metadata/name','value':'x'}] | cannot change /metadata/name
                'jsonPatch':[{'op':'add','path':'/metadata','value':{}}]   | cannot change /metadata
                'jsonPatch':[{'op':'add','path':'','value':{}}]            | cannot change the whole object
                'jsonPatch':[{'op':'move','from':'/kind','path':'/x'}]     | cannot change /kind
                'jsonPatch':[{'op':'remove','path':'/metadata/labels/portolan.dev~1federation'}] | belongs to Portolan
                'jsonPatch':[{'op':'add','path':'/spec/x'}]                | spec.overrides[0].jsonPatch[0]: add needs either
                'jsonPatch':[{'op':'remove','path':'spec'}]                | must begin with /
                'annotations':{'set':{'portolan.dev/adopt':'true'}}        | belongs to Portolan
                'labels':{'set':{'a':'b c'}}                               | not a valid label value
                'env':[{'name':'A','value':'a','remove':true}]             | exactly one of
                'env':[{'name':'A','valueExpression':'cluster.nmae'}]       | env[0].valueExpression: is not a valid CEL
                'env':[{'name':'A','valueExpression':'1'}]                 | must evaluate to string
                'images':[{'tag':'a b'}]                                   | not a valid tag
                'args':[]},{'name':'r'                                     | spec.overrides[1].name: another override
                """);
    }

    @ParameterizedTest
    @MethodSource
    void refusesWhenRead(String change, String message) {
        assertThatThrownBy(() -> rule(change))
                .isInstanceOf(DocumentException.class)
                .hasMessageContaining(message);
    }

    static Stream<String[]> failsWithRuleAndMember() {
        return table(
                """
                {'op':'replace','path':'/spec/x','value':1}                 | replace /spec/x failed: no value exists at /spec/x
                {'op':'add','path':'/x','valueExpression':'cluster.labels.x'} | valueExpression failed with
                {'op':'add','path':'/metadata/labels','value':{'portolan.dev/derived':'import'}} | belongs to Portolan
                {'op':'add','path':'/metadata/labels','value':1}            | metadata.labels must be a map
                {'op':'add','path':'/x','valueExpression':'lists.range(999).map(a, lists.range(999))'} | exceed the cost limit
                """);
    }

    @ParameterizedTest
    @MethodSource
    void failsWithRuleAndMember(String operation, String message) {
        assertThat(failure(rule("'jsonPatch':[" + operation + "]"), WEB))
                .startsWith("override \"OverridePolicy/p/r\" fails for member fra: ")
                .contains(message);
    }

    @Test
    void boundsGrowthDepthAndRuleCount() {
        String doubling = repeat(40, "{'op':'copy','from':'/spec','path':'/spec/c%d'}");
        String nesting =
                String.join(
                        ",",
                        Collections.nCopies(
                                150,
                                "{'op':'add','path':'/a','value':{}},{'op':'move','from':'/spec','path':'/a/a'},"
                                    + "{'op':'move','from':'/a','path':'/spec'}"));
        String large = "{'name':'V%d','value':'" + "x".repeat(30_000) + "'}";
        Document crowded =
                json(
                        "{'spec':{'template':{'spec':{'containers':["
                                + repeat(99, "{'name':'c%d'}")
                                + "]}}}}");

        assertThat(failure(rule("'jsonPatch':[" + doubling + "]"), WEB)).contains("cost limit");
        assertThat(failure(rule("'jsonPatch':[" + nesting + "]"), WEB))
                .contains("levels of nesting");
        assertThat(failure(rule("'env':[" + repeat(1, large) + "]"), crowded))
                .contains("cost limit");
        assertThatThrownBy(() -> rule("'env':[" + repeat(5, large) + "]"))
                .hasMessageContaining("at most 131072");
        assertThatThrownBy(
                        () -> rule("'args':[]}," + repeat(256, "{'name':'r%d'}") + ",{'name':'z'"))
                .hasMessageContaining("at most 256");
    }

    @Test
    void aFailureNeverQuotesASecret() {
        Document secret = json("{'apiVersion':'v1','kind':'Secret','data':{'key':'c2VjcmV0'}}");

        assertThat(
                        failure(
                                rule("'jsonPatch':[{'op':'test','path':'/data/key','value':'x'}]"),
                                secret))
                .doesNotContain("c2VjcmV0");
        assertThat(
                        failure(
                                rule(
                                        "'jsonPatch':[{'op':'add','path':'/x','valueExpression':'cluster.labels[object.data.key]'}]"),
                                secret))
                .doesNotContain("c2VjcmV0");
    }

    @Test
    void membersShareAVariantUnlessAnExpressionReadsThem() {
        String europe = "'clusters':{'labelSelector':{'matchLabels':{'area':'eu'}}},";
        Overrides fixed = rule(europe + "'env':[{'name':'A','value':'a'}]");
        Overrides computed = rule(europe + "'env':[{'name':'A','valueExpression':'cluster.name'}]");

        assertThat(fixed.variantFor(FRA)).isEqualTo(fixed.variantFor(AMS));
        assertThat(computed.variantFor(FRA)).isNotEqualTo(computed.variantFor(AMS));
        assertThat(computed.variantFor(NYC)).isEqualTo(Overrides.Variant.UNCHANGED);
        assertThat(applied(computed, WEB, NYC)).isSameAs(WEB);
    }

    @Test
    void rulesApplyByPriorityWithinTheirSelectorsAndKeepTheirAuthors() {
        OverridePolicy late = policy("a", "'priority':1,", "ann");
        OverridePolicy early = policy("b", "", "bob");

        Overrides found = new OverridePolicies(List.of(late, early)).rulesFor(WEB);

        assertThat(found.rules())
                .map(rule -> rule.name() + " by " + found.authors().get(rule.name()).user())
                .containsExactly(
                        "ClusterOverridePolicy/b/r by bob", "ClusterOverridePolicy/a/r by ann");
    }

    private static OverridePolicy policy(String name, String fields, String author) {
        return OverridePolicy.read(
                json(
                        """
                        {'metadata':{'name':'%s'},'status':{'author':{'user':'%s'}},'spec':{%s
                         'resourceSelectors':[{'apiVersion':'apps/v1','kind':'Deployment'}],
                         'overrides':[{'name':'r'},{'name':'config','resourceSelectors':[{'apiVersion':'v1','kind':'ConfigMap'}]}]}}
                        """
                                .formatted(name, author, fields)));
    }

    static Stream<String[]> tellsWhatTheRulesMayChange() {
        return table(
                """
                'images':[{'tag':'2'}],'env':[{'name':'A','value':'a'}] | false | false
                'jsonPatch':[{'op':'remove','path':'C/args/0'}]         | false | false
                'jsonPatch':[{'op':'remove','path':'C/resources'}]      | true  | false
                'env':[{'name':'A','valueFrom':{'secretKeyRef':{}}}]    | true  | false
                'jsonPatch':[{'op':'move','from':'/spec/replicas','path':'/data'}] | true | true
                """
                        .replace("C/", CONTAINER + "/"));
    }

    @ParameterizedTest
    @MethodSource
    void tellsWhatTheRulesMayChange(String change, boolean scheduling, boolean replicas) {
        assertThat(rule(change).mayChangeScheduling(WEB)).isEqualTo(scheduling);
        assertThat(rule(change).mayChangeReplicas(WEB)).isEqualTo(replicas);
    }

    private static String repeat(int count, String pattern) {
        return IntStream.range(0, count)
                .mapToObj(i -> pattern.replace("%d", "" + i))
                .collect(Collectors.joining(","));
    }

    private static Overrides rule(String fields) {
        Document rules = json("{'list':[{'name':'r'," + fields + "}]}");
        Document policy =
                aPolicy("p")
                        .overridePolicy()
                        .edit(root -> root.withObject("/spec").set("overrides", rules.at("list")));
        return new Overrides(OverridePolicy.read(policy).spec().overrides());
    }

    private static Document applied(Overrides overrides, Document template, MemberCluster member) {
        String before = template.toJson();
        OverrideResult result = overrides.apply(template, member);
        assertThat(template.toJson()).isEqualTo(before);
        assertThat(result).isInstanceOf(OverrideResult.Applied.class);
        return ((OverrideResult.Applied) result).object();
    }

    private static String failure(Overrides overrides, Document template) {
        return ((OverrideResult.Failed) overrides.apply(template, FRA)).message();
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}
