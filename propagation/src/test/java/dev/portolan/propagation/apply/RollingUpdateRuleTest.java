package dev.portolan.propagation.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tests the limits of alpha, which shares a Deployment equally with beta. */
class RollingUpdateRuleTest {
    private static final ClusterName ALPHA = new ClusterName("alpha");
    private static final ClusterName BETA = new ClusterName("beta");

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # case                          | share | unavailable | surge | alpha  | beta: available | allowance | limits
                    percentages need no limits      | 4     | 25%         | 25%   | fine   | 3               | 1         | ''
                    the first takes the turn        | 2     | 1           | 0     | fine   | 2               | 0         | ''
                    the second waits                | 2     | 1           | 0     | fine   | 2               | 1         | paused=true()
                    or only surges                  | 2     | 1           | 1     | fine   | 2               | 1         | maxUnavailable=0(1)
                    the rest of the allowance       | 2     | 3           | 0     | fine   | 2               | 2         | maxUnavailable=1(3)
                    an unready pod counts           | 2     | 1           | 0     | fine   | 1               | 0         | paused=true()
                    so does an unplaced replica     | 2     | 1           | 0     | short  | 2               | 0         | paused=true()
                    but not against a repair        | 2     | 1           | 0     | broken | 1               | 0         | ''
                    a surplus pod needs no repair   | 2     | 1           | 0     | extra  | 1               | 0         | paused=true()
                    beta has yet to see its pause   | 2     | 1           | 0     | early  | 2               | 0         | paused=true()
                    rounding up happens only once   | 2     | 10%         | 0     | fine   | 2               | 1         | paused=true()
                    a full member borrows           | 2     | 25%         | 25%   | full   | 2               | 0         | maxUnavailable=1(25%)
                    one after the other             | 2     | 25%         | 25%   | full   | 2               | 1         | paused=true()
                    and only what the whole allows  | 1     | 25%         | 25%   | full   | 1               | 0         | ''
                    the surge is divided            | 4     | 0           | 4     | fine   | 4               | 0         | maxSurge=2(4)
                    """)
    void keepsTheSumWithinTheStrategy(
            String name,
            int share,
            String unavailable,
            String surge,
            String alpha,
            int available,
            int allowance,
            String limits) {
        Document manifest =
                Document.parse(
                        """
                        {"spec": {"replicas": %d, "strategy": {"rollingUpdate": {"maxUnavailable": %s, "maxSurge": %s}}}}
                        """
                                .formatted(share, unavailable, surge)
                                .replaceAll("\\d+%", "\"$0\""));
        var key = new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "web");
        var desired =
                new DesiredObject(
                                StoredObject.derived(key, new Revision(1), manifest),
                                2 * share,
                                Map.of(ALPHA, share, BETA, share))
                        .withLimits(
                                new PodLimits(
                                        false,
                                        Optional.empty(),
                                        Optional.empty(),
                                        true,
                                        alpha.equals("short") ? 1 : 0,
                                        Set.of(),
                                        Set.of()));
        int broken = alpha.equals("broken") ? 1 : 0;
        var progress =
                Map.of(
                        ALPHA,
                                new UpdateProgress(
                                        share - broken,
                                        0,
                                        alpha.equals("extra") ? 1 : broken,
                                        alpha.equals("full"),
                                        false,
                                        false,
                                        Optional.empty()),
                        BETA,
                                new UpdateProgress(
                                        available,
                                        allowance,
                                        0,
                                        false,
                                        false,
                                        alpha.equals("early"),
                                        Optional.empty()));

        Document limited =
                new RollingUpdateRule(desired, ALPHA, Map.of(), progress).limit(manifest, manifest);

        assertThat(UpdateLimits.recordedOn(limited)).isEqualTo(limits);
        assertThat(UpdateLimits.lift(limited).at("spec", "strategy"))
                .isEqualTo(manifest.at("spec", "strategy"));
    }
}
