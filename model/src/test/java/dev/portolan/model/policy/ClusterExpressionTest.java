package dev.portolan.model.policy;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Tests the evaluation and the cost limits of CEL cluster selectors. */
final class ClusterExpressionTest {
    private static final MemberCluster FRA =
            aCluster("fra")
                    .inRegion("aws", "eu-central-1", "a", "b")
                    .withLabel("tier", "gold")
                    .withNodes(2, 16, 64)
                    .build();

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '|',
            value = {
                "true; cluster.labels['tier'] == 'gold'",
                "false; cluster.labels['tier'] == 'iron'",
                "false; cluster.labels['team'] == 'shop'",
                "true; !('team' in cluster.labels) && cluster.provider == 'aws'",
                "true; cluster.allocatable.cpu >= 32.0",
                "false; cluster.allocatable.cpu > 32.0",
                "true; cluster.name.startsWith('f') && cluster.region.matches('^eu-')",
                "true; 'b' in cluster.zones && size(cluster.taints) == 0",
                "true; cluster.allocatable.cpu > 31 && cluster.allocatable.pods > 1",
                "true; has(cluster.labels.tier) && cluster.labels.exists(k,"
                        + " k.matches('^[a-z]{1,63}$'))",
                "true; cluster.zones.all(z, !cluster.taints.exists(t, t == z))",
                "true; cluster.zones.map(z, cluster.region + z).exists(z, z == 'eu-central-1b')",
                "false; cluster.name"
            })
    void evaluatesExpressionsAgainstACluster(boolean expected, String expression) {
        assertThat(new ClusterExpression(expression).matches(FRA)).isEqualTo(expected);
    }

    static List<String> costlyExpressions() {
        String loops = "[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(9) + "true" + ")".repeat(9);
        return List.of(
                "['" + "x".repeat(1000) + "']" + ".map(a,a+a+a+a+a+a+a+a+a+a)".repeat(6) + " == []",
                loops,
                "cluster.name == 'lon' && " + loops,
                "cluster.labels.all(a, ".repeat(5) + "true" + ")".repeat(5),
                "[cluster].all(c, " + "c.labels.all(a, ".repeat(5) + "true" + ")".repeat(6),
                "[[1]]" + ".map(a,a+a+a+a+a+a+a+a+a+a)".repeat(9) + " == []",
                "[1]" + ".map(a,[a,a,a,a,a,a,a,a,a,a])".repeat(10) + " == []",
                "[]" + ".map(a,{{type(a):type(a)}:{type(a):type(a)}})".repeat(16) + " == []",
                "cluster.name.matches('((a{1000}){1000}){1000}')",
                "matches(cluster.name, '((a{1000' + '}){1000' + '})')",
                "cluster.name.matches(r'(?i)\\x{1c80}')");
    }

    @ParameterizedTest
    @MethodSource("costlyExpressions")
    void aCostlyExpressionIsNeverEvaluated(String text) {
        var expression = new ClusterExpression(text);

        assertThat(expression.cost()).isGreaterThan(ClusterExpression.MAX_COST);
        assertThatThrownBy(() -> expression.matches(FRA))
                .isInstanceOf(ExpressionCostException.class);
    }

    @Test
    void whatAMemberReportsFailsNoExpression() {
        Map<String, Long> names = new HashMap<>();
        IntStream.range(0, 256).forEach(i -> names.put("x".repeat(300) + i, 1L));
        MemberCluster member =
                new MemberCluster(
                        FRA.name(),
                        FRA.labels(),
                        FRA.spec(),
                        Json.read(
                                Json.tree(FRA.status())
                                        .set(
                                                "allocatable",
                                                Json.tree(
                                                        new ResourceVector(
                                                                Millicores.ZERO,
                                                                Bytes.ZERO,
                                                                Bytes.ZERO,
                                                                0,
                                                                names))),
                                MemberCluster.Status.class));
        String loop = "cluster.allocatable.extended.all(a, ";

        assertThat(
                        new ClusterExpression(
                                        "cluster.labels.all(a, cluster.labels.exists(b, a == b))")
                                .matches(member))
                .isTrue();
        assertThat(new ClusterExpression(loop + loop + "a + 'x' != a))").matches(member)).isFalse();
    }

    @Test
    void theCostIsCheckedAgainOnAnUnusuallyLargeCluster() {
        var expression =
                new ClusterExpression("cluster.labels.all(a, cluster.labels.exists(b, a == b))");
        var large = aCluster("large");
        for (int i = 0; i < 500; i++) {
            large = large.withLabel("label-" + i, "x");
        }
        MemberCluster member = large.build();

        assertThat(expression.matches(FRA)).isTrue();
        assertThatThrownBy(() -> expression.matches(member))
                .hasMessageContaining("cost limit on cluster large");
    }

    @Test
    void aMacroCannotDoubleItsOwnResult() {
        assertThatThrownBy(
                        () -> new ClusterExpression("[1,2].map(a, __result__ + __result__) == []"))
                .hasMessageContaining("undeclared reference");
    }

    @Test
    void deepNestingIsRefusedByTheParser() {
        for (String text :
                List.of(
                        "(".repeat(900) + "1" + ")".repeat(900),
                        "1" + "+1".repeat(900),
                        "cluster" + ".a".repeat(900))) {
            assertThatThrownBy(() -> new ClusterExpression(text))
                    .hasMessageContaining("recursion limit");
        }
    }

    @Test
    void reportsThePositionAndCauseOfCompileErrors() {
        assertThatThrownBy(() -> new ClusterExpression("cluster.labels['tier' == 'gold'"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("is not a valid CEL expression")
                .hasMessageContaining("1:");
        assertThatThrownBy(() -> new ClusterExpression("clutser.name == 'fra'"))
                .hasMessageContaining("clutser");
    }
}
