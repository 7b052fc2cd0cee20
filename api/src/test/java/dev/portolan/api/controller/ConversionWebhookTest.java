package dev.portolan.api.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.api.admission.dynamic.TestWebhookServer;
import dev.portolan.api.crd.GadgetConversion;
import dev.portolan.api.kube.InProcessApiClient;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.schema.KindCatalog;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.WorkloadInterpreter;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tests a webhook behind the Service {@code ops/hook}, for a kind that is stored in v1. */
class ConversionWebhookTest {
    private static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    private static final String CRD = CRDS + "/" + GadgetConversion.TYPE;
    private static final String SERVICE = "{'service': {'namespace': 'ops', 'name': 'hook'}}";

    private final InProcessApiClient api = new InProcessApiClient(false, TranslationAdmission.NONE);
    private final List<String> called = new ArrayList<>();
    private final KindCatalog kinds =
            new KindCatalog(
                    KindRegistry.federation(),
                    api.store(),
                    (member, _, _, review) -> {
                        called.add(member.value());
                        if (member.value().equals("broken")) {
                            throw MemberException.refused(member, "no endpoints");
                        }
                        return member.value().equals("outdated")
                                ? Document.empty()
                                : GadgetConversion.answer(review);
                    });

    @BeforeEach
    void defineKindAndMembers() {
        api.expect(201, "root", "POST", CRDS, GadgetConversion.definition("v1", SERVICE));
        for (String name : List.of("alien", "broken", "down", "good", "outdated")) {
            put(
                    MemberCluster.key(new ClusterName(name)),
                    "{'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}"
                            .formatted(name.equals("down") ? "False" : "True"));
        }
        put(
                new ResourceKey(
                        ResourceType.PLACEMENTS, Namespace.of("ops"), "operator-deployment"),
                """
                {'metadata': {'namespace': 'ops', 'name': 'operator-deployment'},
                 'spec': {'workload': {'apiVersion': 'apps/v1', 'kind': 'Deployment', 'name': 'operator'},
                   'dependencies': [{'plural': 'services', 'name': 'hook'}],
                   'clusters': [{'cluster': 'broken'}, {'cluster': 'down'}, {'cluster': 'good'}]}}
                """);
    }

    @Test
    void callsOnlyReadyMembersThatWereGivenTheService() {
        assertThat(countsInV2(gadget(1), gadget(2))).containsExactly(1, 2);
        assertThat(countsInV2(gadget(3))).containsExactly(3);

        assertThat(called).containsExactly("broken", "good", "good");
    }

    @Test
    void theAnnotationReplacesThePlacedMembers() {
        api.expect(
                200,
                "root",
                "PATCH",
                CRD,
                "{'metadata': {'annotations': {'portolan.dev/conversion-members': 'down,"
                        + " alien'}}}");

        assertThat(countsInV2(gadget(1))).containsExactly(1);
        assertThat(called).containsExactly("alien");
    }

    @Test
    void aWorkloadIsNotInterpretedUntilItIsConvertedToANewStorageVersion() {
        StoredObject old = gadget(4);
        var migrator = new StorageVersionMigrator(api.store(), kinds::current);
        api.expect(200, "root", "PATCH", CRD, GadgetConversion.definition("v2", SERVICE));
        assertThatThrownBy(() -> interpreter("").podTemplate(old.content()))
                .hasMessageContaining("not yet converted");

        StoredObject crd =
                api.store()
                        .get(CustomKind.definitionKey(GadgetConversion.TYPE), ReadConsistency.LOCAL)
                        .orElseThrow();
        migrator.observe(
                new WatchEvent(WatchEvent.Type.ADDED, crd.revision(), crd, Optional.empty()),
                key -> api.store().write(migrator.reconcile(key).writes()));

        Document converted =
                api.store().get(old.key(), ReadConsistency.LOCAL).orElseThrow().content();
        assertThat(interpreter("").podTemplate(converted)).isEmpty();
        assertThat(interpreter("").replicas(converted).asInt()).isEqualTo(4);
        assertThatThrownBy(() ->
                        interpreter("\"replicasPath\": \".spec.size\"").podTemplate(converted))
                .hasMessageContaining("has no field .spec.size");
    }

    @Test
    void aMigrationKeepsTheDefaultsThatReadsShow() {
        var key = new ResourceKey(GadgetConversion.TYPE, Namespace.of("default"), "a");
        put(key, "{'apiVersion': 'convert.example.com/v1', 'kind': 'Gadget', 'spec': {}}");
        api.expect(
                200,
                "root",
                "PATCH",
                CRD,
                GadgetConversion.definition("v2", SERVICE)
                        .replace("\"size\": {", "'size': {'default': 3, "));

        api.store()
                .write(
                        new StorageVersionMigrator(api.store(), kinds::current)
                                .reconcile(key)
                                .writes());

        Document stored = api.store().get(key, ReadConsistency.LOCAL).orElseThrow().content();
        assertThat(stored.at("spec", "count").asInt()).isEqualTo(3);
    }

    @Test
    void anUnusableAnswerLeadsToTheNextMember() {
        api.expect(
                200,
                "root",
                "PATCH",
                CRD,
                "{'metadata': {'annotations': {'portolan.dev/conversion-members':"
                        + " 'outdated,good'}}}");

        assertThat(countsInV2(gadget(1))).containsExactly(1);
        assertThat(called).containsExactly("outdated", "good");
    }

    @ParameterizedTest
    @CsvSource({
        "forget, loses .spec.size",
        "control, portolan.dev/suspend",
        "syntax, is invalid",
        "annotation, is invalid",
        "bulk, more than 262144 bytes"
    })
    void aFaultyConversionDoesNotReplaceAStoredObject(String fault, String message) {
        var key = new ResourceKey(GadgetConversion.TYPE, Namespace.of("default"), "a");
        put(
                key,
                "{'apiVersion': 'convert.example.com/v1', 'kind': 'Gadget', 'spec': {'size': 5, 'note': '%s'}}"
                        .formatted(fault));
        api.expect(200, "root", "PATCH", CRD, GadgetConversion.definition("v2", SERVICE));

        assertThatThrownBy(() ->
                        new StorageVersionMigrator(api.store(), kinds::current).reconcile(key))
                .hasMessageContaining(message);
    }

    @Test
    void aWriteInAnotherVersionNeedsThePermissionsOfItsStoredForm() throws Exception {
        put(
                ResourceKey.of(ResourceType.CLUSTER_ROLES, "gadgets"),
                "{'metadata': {'name': 'gadgets'}, 'rules': [{'apiGroups': ['*'], 'resources':"
                        + " ['gadgets'], 'verbs': ['create']}]}");
        put(
                ResourceKey.of(ResourceType.CLUSTER_ROLE_BINDINGS, "gadgets"),
                "{'metadata': {'name': 'gadgets'}, 'roleRef': {'kind': 'ClusterRole', 'name':"
                        + " 'gadgets'}, 'subjects': [{'kind': 'User', 'name': 'eve'}]}");
        try (var webhook = new TestWebhookServer()) {
            String config = webhook.clientConfig("convert").putNull("service").toString();
            api.expect(
                    200,
                    "root",
                    "PATCH",
                    CRD,
                    GadgetConversion.definition("v1", config)
                            .replace(
                                    "\"note\":",
                                    "'priorityClassName': {'type': 'string'}, 'note':"));

            assertThat(
                            api.expect(
                                            403,
                                            "eve",
                                            "POST",
                                            "/apis/convert.example.com/v2/namespaces/default/gadgets",
                                            "{'apiVersion': 'convert.example.com/v2', 'kind':"
                                                + " 'Gadget', 'metadata': {'name': 'a'}, 'spec':"
                                                + " {'note': 'priority'}}")
                                    .text("message"))
                    .contains("PriorityClass high");
        }
    }

    private WorkloadInterpreter interpreter(String spec) {
        return CustomKind.of(
                        api.get(CRD).json(),
                        _ -> Optional.of(Document.parse("{\"spec\": {" + spec + "}}")))
                .interpreter()
                .orElseThrow();
    }

    private List<Integer> countsInV2(StoredObject... objects) {
        ServedKind v2 = kinds.byKind("convert.example.com/v2", "Gadget").orElseThrow();
        return VersionConversion.throughWebhook(v2, List.of(objects)).stream()
                .map(object -> object.content().at("spec", "count").asInt())
                .toList();
    }

    private StoredObject gadget(int size) {
        return put(
                new ResourceKey(GadgetConversion.TYPE, Namespace.of("default"), "g" + size),
                "{'apiVersion': 'convert.example.com/v1', 'kind': 'Gadget', 'spec': {'size': %d}}"
                        .formatted(size));
    }

    private StoredObject put(ResourceKey key, String json) {
        return ((WriteOutcome.Written)
                        api.store()
                                .write(Write.create(key, Document.parse(json.replace('\'', '"')))))
                .singleObject();
    }
}
