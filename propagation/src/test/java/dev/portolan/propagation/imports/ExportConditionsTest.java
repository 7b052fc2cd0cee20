package dev.portolan.propagation.imports;

import static dev.portolan.members.MemberTestManifests.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Tests the conditions of a ServiceExport (KEP-1645). An export is created either in one member, or
 * in the control cluster, where it is federation-wide and covers all members. The exporter that is
 * added first is the oldest, and wins conflicts.
 */
class ExportConditionsTest {
    private static final Document EXPORT =
            json("{'metadata': {'namespace': 'shop', 'name': 'web'}}");

    /**
     * An export in the control cluster. Its service state matters only while no member exports the
     * service.
     */
    private static final ExportConditions.ExportSource FEDERATION_WIDE =
            new ExportConditions.ExportSource(
                    Optional.empty(), ExportConditions.ServiceState.EXTERNAL_NAME);

    private final ExportFixture fleet = new ExportFixture();

    @Test
    void exportedServiceIsValidAndReady() {
        fleet.addExporter("lon", 1).addExporter("dublin", 1);

        assertThat(conditions(FEDERATION_WIDE))
                .containsExactly(
                        "Valid=True Valid: there is a Service to export",
                        "Ready=True Exported: exported by dublin and lon",
                        "Conflict=False NoConflicts: all exports of this name agree");
        Document written = next(EXPORT, FEDERATION_WIDE).orElseThrow();
        assertThat(next(written, FEDERATION_WIDE)).as("the conditions are unchanged").isEmpty();
    }

    @Test
    void anExportWithoutAServiceIsInvalid() {
        assertThat(
                        conditions(
                                new ExportConditions.ExportSource(
                                        Optional.empty(), ExportConditions.ServiceState.MISSING)))
                .startsWith(
                        "Valid=False NoService: no member has a Service of this name",
                        "Ready=False Pending: there is nothing to export yet");
        assertThat(conditions(FEDERATION_WIDE))
                .contains(
                        "Valid=False InvalidServiceType: a Service of type ExternalName cannot be"
                                + " exported");
        fleet.addExporter("lon", 1);
        assertThat(conditions(inMember("dublin", false)))
                .contains("Valid=False NoService: there is no Service of this name in dublin");
    }

    @Test
    void reportsConflictOnEveryExportOfTheService() {
        fleet.addExporter("lon", 1, false, Optional.of(60), ExportFixture.HTTP)
                .addExporter("tokyo", 1, false, Optional.empty(), ExportFixture.HTTP)
                .addExporter("dublin", 1, true, Optional.empty(), ExportFixture.HTTP);
        String conflict =
                "Conflict=True SessionAffinityConflict,TypeConflict: the session affinity is None"
                    + " in tokyo but ClientIP for 60 s in the older export of lon, which is served;"
                    + " the service is Headless in dublin but ClusterSetIP in the older export of"
                    + " lon: the endpoints of dublin are left out";

        assertThat(conditions(FEDERATION_WIDE))
                .contains("Ready=True Exported: exported by lon and tokyo", conflict);
        assertThat(conditions(inMember("lon", true))).contains(conflict);
        assertThat(conditions(inMember("dublin", true)))
                .contains(
                        "Ready=False Failed: this export is excluded because an older export has a"
                                + " different type",
                        conflict);
    }

    @Test
    void reportsConflictingAndIgnoredLabels() {
        fleet.withExportedMetadata("gold", "a")
                .addExporter("lon", 1)
                .withExportedMetadata("tin", "a")
                .addExporter("dublin", 1);
        Document export =
                EXPORT.edit(root ->
                        root.withObject("/spec/exportedLabels")
                                .put("example.org/tier", "gold")
                                .put("tier", "not a value")
                                .put("portolan.dev/derived", "import"));

        assertThat(conditions(export, FEDERATION_WIDE))
                .contains(
                        "Valid=True Valid: there is a Service to export; its imports cannot have"
                                + " label portolan.dev/derived=import, label tier=not a value",
                        "Conflict=True LabelsConflict: the exported labels are example.org/tier=tin"
                                + " in dublin but example.org/tier=gold in the older export of lon,"
                                + " which is served");
    }

    @Test
    void anExportThatTheFederationHasNotStoredYetIsValidAndPending() {
        assertThat(conditions(inMember("lon", true)))
                .startsWith(
                        "Valid=True Valid: there is a Service to export",
                        "Ready=False Pending: there is nothing to export yet");
    }

    @Test
    void trafficSettingConflictsHaveTheirOwnReasons() {
        fleet.addExporter("lon", 1)
                .withTrafficSettings("Local", "PreferClose", "IPv4", "IPv6")
                .addExporter("dublin", 1);

        assertThat(conditions(FEDERATION_WIDE).getLast())
                .contains(
                        "InternalTrafficPolicyConflict,TrafficDistributionConflict,IPFamilyConflict");
    }

    @Test
    void updatesObservedGeneration() {
        fleet.addExporter("lon", 1);
        Document edited =
                next(EXPORT, FEDERATION_WIDE)
                        .orElseThrow()
                        .edit(root -> root.withObject("/metadata").put("generation", 2));

        Document written = next(edited, FEDERATION_WIDE).orElseThrow();
        assertThat(written.node().findValuesAsText("observedGeneration"))
                .containsExactly("2", "2", "2");
        assertThat(next(written, FEDERATION_WIDE)).isEmpty();
    }

    @Test
    void anExportInASystemNamespaceIsInvalid() {
        assertThat(
                        conditions(
                                        json(
                                                "{'metadata': {'namespace': 'kube-system', 'name':"
                                                        + " 'dns'}}"),
                                        inMember("lon", true))
                                .getFirst())
                .startsWith("Valid=False SystemNamespace");
    }

    private static ExportConditions.ExportSource inMember(String member, boolean hasService) {
        return new ExportConditions.ExportSource(
                Optional.of(new ClusterName(member)),
                hasService
                        ? ExportConditions.ServiceState.EXPORTABLE
                        : ExportConditions.ServiceState.MISSING);
    }

    private Optional<Document> next(Document export, ExportConditions.ExportSource source) {
        return ExportConditions.next(
                export, source, fleet.mergedExports().stream().findFirst(), Instant.EPOCH);
    }

    private List<String> conditions(ExportConditions.ExportSource source) {
        return conditions(EXPORT, source);
    }

    private List<String> conditions(Document export, ExportConditions.ExportSource source) {
        return next(export, source).orElseThrow().items("status", "conditions").stream()
                .map(node -> Json.read(node, Condition.class))
                .map(condition ->
                        condition.type()
                                + "="
                                + condition.status()
                                + " "
                                + condition.reason()
                                + ": "
                                + condition.message())
                .toList();
    }
}
