package dev.portolan.model.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.groups.Tuple.tuple;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ExportConflicts.Conflict;
import dev.portolan.model.service.ExportConflicts.Export;
import dev.portolan.model.service.ExportConflicts.Field;
import dev.portolan.model.service.ExportConflicts.Resolution;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tests the merging of several clusters' exports of one Service (KEP-1645): ports are combined, and
 * the oldest export wins every conflict. An exported port "backs" an imported one if it receives
 * that port's traffic.
 */
class ExportConflictsTest {
    private static final ServicePort HTTP = new ServicePort("http", "TCP", 80);
    private static final ServicePort HTTP_8080 = new ServicePort("http", "TCP", 8080);
    private static final ServicePort METRICS = new ServicePort("metrics", "TCP", 9090);
    private static final Optional<Integer> NO_AFFINITY = Optional.empty();

    @Test
    void exportsThatAgreeDoNotConflict() {
        Resolution resolution =
                resolve(export("fra", 1, false, HTTP), export("dub", 2, false, HTTP));

        assertThat(resolution)
                .isEqualTo(
                        new Resolution(
                                false,
                                List.of(HTTP),
                                NO_AFFINITY,
                                ExportedMetadata.NONE,
                                TrafficSettings.DEFAULT,
                                List.of()));
    }

    @Test
    void portsAreTheUnionAndTheOldestExportDecidesEachOne() {
        Resolution resolution =
                resolve(export("dub", 2, false, HTTP_8080, METRICS), export("fra", 1, false, HTTP));

        assertThat(resolution.ports()).containsExactly(HTTP, METRICS);
        assertThat(resolution.conflicts())
                .containsExactly(
                        new Conflict(
                                new ClusterName("dub"),
                                new ClusterName("fra"),
                                Field.PORTS,
                                "the ports are http 8080/TCP and metrics 9090/TCP in dub but http"
                                    + " 80/TCP in the older export of fra, which wins where they"
                                    + " clash"));
        assertThat(resolution.excludes(new ClusterName("dub"))).isFalse();
        assertThat(resolution.backingPort(HTTP, List.of(HTTP_8080, METRICS))).isEmpty();
        assertThat(resolution.lostEveryPort(List.of(HTTP_8080, METRICS))).isFalse();
        assertThat(resolution.lostEveryPort(List.of(HTTP_8080))).isTrue();
    }

    @Test
    void anyDifferenceInPortsExceptTheirOrderIsAConflict() {
        Export withBothPorts = export("fra", 2, false, HTTP, METRICS);
        var h2c = new ServicePort("http", "TCP", 80, "kubernetes.io/h2c");

        assertThat(resolve(withBothPorts, export("dub", 3, false, METRICS, HTTP)).conflicts())
                .isEmpty();
        for (Export other :
                List.of(
                        export("dub", 1, false, HTTP),
                        export("dub", 3, false, HTTP),
                        export("dub", 3, false, h2c, METRICS))) {
            assertThat(resolve(withBothPorts, other).conflicts())
                    .extracting(Conflict::field)
                    .containsExactly(Field.PORTS);
        }
    }

    @Test
    void aPortWithAConflictingNameDoesNotBackAnotherPortWithTheSameNumber() {
        var misplaced = new ServicePort("metrics", "TCP", 80);
        Resolution resolution =
                resolve(export("fra", 1, false, HTTP, METRICS), export("dub", 2, false, misplaced));

        assertThat(resolution.lostEveryPort(List.of(misplaced))).isTrue();
    }

    @Test
    void aPortNumberIsNotImportedUnderTwoNames() {
        ServicePort web = new ServicePort("web", "TCP", 80);
        ServicePort sameNumberOverUdp = new ServicePort("quic", "UDP", 80);
        Resolution resolution =
                resolve(
                        export("fra", 1, false, HTTP),
                        export("dub", 2, false, web, sameNumberOverUdp));

        assertThat(resolution.ports()).containsExactly(HTTP, sameNumberOverUdp);
        assertThat(resolution.conflicts()).extracting(Conflict::field).containsExactly(Field.PORTS);
        assertThat(resolution.backingPort(HTTP, List.of(web))).contains(web);
    }

    @Test
    void anExportWhoseTypeDiffersFromTheOldestIsExcluded() {
        Resolution resolution =
                resolve(export("fra", 5, true, HTTP), export("dub", 7, false, METRICS));

        assertThat(resolution.headless()).isTrue();
        assertThat(resolution.ports()).containsExactly(HTTP);
        assertThat(resolution.excludes(new ClusterName("dub"))).isTrue();
        assertThat(resolution.conflicts()).extracting(Conflict::field).containsExactly(Field.TYPE);
        assertThat(resolution.conflicts().getFirst().message())
                .isEqualTo(
                        "the service is ClusterSetIP in dub but Headless in the older export of"
                                + " fra: the endpoints of dub are left out");
    }

    @Test
    void theOldestExportDecidesSessionAffinity() {
        Resolution resolution =
                resolve(
                        exportWithAffinity("fra", 1, 600),
                        exportWithAffinity("dub", 2, 60),
                        exportWithAffinity("ams", 3, 0));

        assertThat(resolution.sessionAffinitySeconds()).contains(600);
        assertThat(resolution.conflicts())
                .extracting(conflict -> conflict.field().reason(), Conflict::message)
                .containsExactly(
                        tuple(
                                "SessionAffinityConfigConflict",
                                "the session affinity is ClientIP for 60 s in dub but ClientIP for"
                                        + " 600 s in the older export of fra, which is served"),
                        tuple(
                                "SessionAffinityConflict",
                                "the session affinity is None in ams but ClientIP for 600 s in the"
                                        + " older export of fra, which is served"));
    }

    @Test
    void tiesInAgeAreBrokenByRevisionThenByClusterName() {
        Export fra = new Export(Instant.EPOCH, new Revision(4), spec("fra", false, 0, HTTP));
        Export dub = new Export(Instant.EPOCH, new Revision(5), spec("dub", true, 0, HTTP));
        Export ams = new Export(Instant.EPOCH, new Revision(4), spec("ams", true, 0, HTTP));

        assertThat(resolve(dub, fra).headless()).isFalse();
        assertThat(resolve(dub, fra, ams).headless()).isTrue();
    }

    @Test
    void usesTheEarlierOfTheMemberAndFederationExports() {
        Instant early = Instant.ofEpochSecond(1);
        Instant late = Instant.ofEpochSecond(2);
        MemberService.Spec notExported = spec("fra", false, 0, HTTP);
        MemberService.Spec locallyExported = exportedAt(notExported, Optional.of(late));
        Revision firstSeen = new Revision(1);

        assertThat(Export.of(Optional.empty(), firstSeen, notExported)).isEmpty();
        assertThat(Export.of(Optional.of(early), firstSeen, notExported))
                .map(Export::since)
                .contains(early);
        assertThat(Export.of(Optional.empty(), firstSeen, locallyExported))
                .map(Export::since)
                .contains(late);
        assertThat(Export.of(Optional.of(early), firstSeen, locallyExported))
                .map(Export::since)
                .contains(early);
    }

    @Test
    void aServiceWithoutAddressesIsNotExported() {
        MemberService.Spec importedOnly =
                MemberService.Spec.empty("web", new ClusterName("fra"))
                        .withImportIps(List.of("10.40.0.9"));

        assertThat(Export.of(Optional.of(Instant.EPOCH), new Revision(1), importedOnly)).isEmpty();
    }

    @Test
    void rejectsAnEmptyListOfExports() {
        assertThatThrownBy(() -> ExportConflicts.resolve(List.of()))
                .hasMessageContaining("without exports");
    }

    private static Resolution resolve(Export... exports) {
        return ExportConflicts.resolve(List.of(exports));
    }

    private static Export export(
            String cluster, long epochSecond, boolean headless, ServicePort... ports) {
        return new Export(
                Instant.ofEpochSecond(epochSecond),
                new Revision(1),
                spec(cluster, headless, 0, ports));
    }

    private static Export exportWithAffinity(String cluster, long epochSecond, int seconds) {
        return new Export(
                Instant.ofEpochSecond(epochSecond),
                new Revision(1),
                spec(cluster, false, seconds, HTTP));
    }

    private static MemberService.Spec spec(
            String cluster, boolean headless, int affinitySeconds, ServicePort... ports) {
        return new MemberService.Spec(
                "web",
                new ClusterName(cluster),
                headless,
                List.of(ports),
                headless ? List.of() : List.of("10.40.0.1"),
                List.of(),
                List.of(),
                List.of(),
                "",
                Map.of(),
                List.of(),
                Optional.of(affinitySeconds).filter(seconds -> seconds > 0),
                Optional.empty(),
                Optional.empty(),
                false,
                ExportedMetadata.NONE,
                TrafficSettings.DEFAULT,
                false,
                AllowedCallers.ALL,
                List.of(),
                /* placed= */ false);
    }

    private static MemberService.Spec exportedAt(
            MemberService.Spec spec, Optional<Instant> exportTime) {
        return spec.withExportedAt(exportTime);
    }
}
