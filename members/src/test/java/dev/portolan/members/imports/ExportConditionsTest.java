package dev.portolan.members.imports;

import static dev.portolan.members.Objects.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

class ExportConditionsTest {
    private static final Document EXPORT =
            json("{'metadata': {'namespace': 'shop', 'name': 'web'}}");
    private static final ExportConditions.Place EVERYWHERE =
            new ExportConditions.Place(
                    Optional.empty(), ExportConditions.ServiceState.EXTERNAL_NAME);

    private final ExportFixture fleet = new ExportFixture();

    @Test
    void whatIsExportedIsValidAndReady() {
        fleet.serves("lon", 1).serves("dublin", 1);

        assertThat(conditions(EVERYWHERE))
                .containsExactly(
                        "Valid=True Valid: there is a Service to export",
                        "Ready=True Exported: exported by dublin, lon",
                        "Conflict=False NoConflicts: all exports of this name agree");
        Document written = next(EXPORT, EVERYWHERE).orElseThrow();
        assertThat(next(written, EVERYWHERE)).as("the conditions are unchanged").isEmpty();
    }

    @Test
    void anExportWithoutAServiceIsInvalid() {
        assertThat(
                        conditions(
                                new ExportConditions.Place(
                                        Optional.empty(), ExportConditions.ServiceState.MISSING)))
                .startsWith(
                        "Valid=False NoService: no member has a Service of this name",
                        "Ready=False Pending: there is nothing to export yet");
        assertThat(conditions(EVERYWHERE))
                .contains(
                        "Valid=False InvalidServiceType: a Service of type ExternalName cannot be"
                                + " exported");
        fleet.serves("lon", 1);
        assertThat(conditions(in("dublin", false)))
                .contains("Valid=False NoService: there is no Service of this name in dublin");
    }

    @Test
    void everyExportOfANameSaysWhatTheyDifferIn() {
        fleet.serves("lon", 1, false, Optional.of(60), ExportFixture.HTTP)
                .serves("tokyo", 1, false, Optional.empty(), ExportFixture.HTTP)
                .serves("dublin", 1, true, Optional.empty(), ExportFixture.HTTP);
        String conflict =
                "Conflict=True SessionAffinityConflict,TypeConflict: the session affinity is None"
                    + " in tokyo but ClientIP for 60 s in the older export of lon, which is served;"
                    + " the service is Headless in dublin but ClusterSetIP in the older export of"
                    + " lon: the endpoints of dublin are left out";

        assertThat(conditions(EVERYWHERE))
                .contains("Ready=True Exported: exported by lon, tokyo", conflict);
        assertThat(conditions(in("lon", true))).contains(conflict);
        assertThat(conditions(in("dublin", true)))
                .contains(
                        "Ready=False Failed: this export is excluded because an older export has a different type",
                        conflict);
    }

    @Test
    void saysWhichLabelsAndAnnotationsDifferAndWhichNoImportCanHave() {
        fleet.labelled("gold", "a").serves("lon", 1).labelled("tin", "a").serves("dublin", 1);
        Document export =
                EXPORT.edit(root ->
                        root.withObject("/spec/exportedLabels")
                                .put("example.org/tier", "gold")
                                .put("tier", "not a value")
                                .put("portolan.dev/derived", "import"));

        assertThat(conditions(export, EVERYWHERE))
                .contains(
                        "Valid=True Valid: there is a Service to export; its imports cannot have"
                                + " label portolan.dev/derived=import, label tier=not a value",
                        "Conflict=True LabelsConflict: the exported labels are"
                                + " {example.org/tier=tin} in dublin but {example.org/tier=gold} in"
                                + " the older export of lon, which is served");
    }

    @Test
    void anExportThatTheFederationHasNotStoredYetIsValidAndPending() {
        assertThat(conditions(in("lon", true)))
                .startsWith(
                        "Valid=True Valid: there is a Service to export",
                        "Ready=False Pending: there is nothing to export yet");
    }

    @Test
    void routingFieldsConflictWithTheirOwnReasons() {
        fleet.serves("lon", 1).routed("Local", "PreferClose", "IPv4", "IPv6").serves("dublin", 1);

        assertThat(conditions(EVERYWHERE).getLast())
                .contains(
                        "InternalTrafficPolicyConflict,TrafficDistributionConflict,IPFamilyConflict");
    }

    @Test
    void conditionsFollowTheGenerationOfTheExport() {
        fleet.serves("lon", 1);
        Document edited =
                next(EXPORT, EVERYWHERE)
                        .orElseThrow()
                        .edit(root -> root.withObject("/metadata").put("generation", 2));

        Document written = next(edited, EVERYWHERE).orElseThrow();
        assertThat(written.node().findValuesAsText("observedGeneration"))
                .containsExactly("2", "2", "2");
        assertThat(next(written, EVERYWHERE)).isEmpty();
    }

    @Test
    void anExportInASystemNamespaceIsInvalid() {
        assertThat(
                        conditions(
                                        json(
                                                "{'metadata': {'namespace': 'kube-system', 'name':"
                                                        + " 'dns'}}"),
                                        in("lon", true))
                                .getFirst())
                .startsWith("Valid=False SystemNamespace");
    }

    private static ExportConditions.Place in(String member, boolean hasService) {
        return new ExportConditions.Place(
                Optional.of(new ClusterName(member)),
                hasService
                        ? ExportConditions.ServiceState.EXPORTABLE
                        : ExportConditions.ServiceState.MISSING);
    }

    private Optional<Document> next(Document export, ExportConditions.Place place) {
        return ExportConditions.next(
                export, place, fleet.exported().stream().findFirst(), Instant.EPOCH);
    }

    private List<String> conditions(ExportConditions.Place place) {
        return conditions(EXPORT, place);
    }

    private List<String> conditions(Document export, ExportConditions.Place place) {
        return next(export, place).orElseThrow().items("status", "conditions").stream()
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
