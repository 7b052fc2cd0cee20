package dev.portolan.daemon.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.report.AppliedTypes;
import dev.portolan.propagation.runtime.MembersRuntime;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tests which objects and values Portolan keeps or deletes in a member. A template is an object
 * stored in the control cluster, and a copy is its counterpart in the member.
 */
class OwnershipIT {
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(40);
    private static final String CLAIM_SPEC =
            "'accessModes': ['ReadWriteOnce'], 'resources': {'requests': {'storage': '1Gi'}}";

    private final InMemoryStore federation = new InMemoryStore();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final ApiOnlyMember fra = new ApiOnlyMember("fra");
    private MembersRuntime runtime = startLeader();

    @BeforeEach
    void join() {
        fra.join(federation);
    }

    @AfterEach
    void stop() {
        runtime.close();
        fra.close();
        federation.close();
    }

    /**
     * The last Ingress is deleted while no leader runs. The new leader must still find its copy,
     * through the list of applied types in the MemberCluster's status.
     */
    @Test
    void aNewLeaderDeletesTheLastCopyOfAType() {
        ResourceType type = ResourceType.INGRESSES;
        place(type, "networking.k8s.io/v1", "Ingress", "'spec': {'rules': [{'host': 'a.test'}]}");
        ResourceKey member = MemberCluster.key(new ClusterName("fra"));
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        AppliedTypes.read(
                                        MemberCluster.read(
                                                        federation
                                                                .get(member, ReadConsistency.LOCAL)
                                                                .orElseThrow()
                                                                .content())
                                                .status())
                                .contains(type));
        runtime.close();
        delete(type);
        runtime = startLeader();
        await().atMost(AWAIT_TIMEOUT).until(() -> fra.find(type, "shop", "web").isEmpty());
    }

    /**
     * With {@code whenDeleted: Delete}, deleting the copy destroys its volumes. Losing only the
     * Placement must not cause that.
     */
    @Test
    void statefulSetThatOwnsClaimsIsScaledToZeroUntilItsTemplateIsDeleted() {
        ResourceType type = ResourceType.STATEFUL_SETS;
        place(
                type,
                "apps/v1",
                "StatefulSet",
                """
                'spec': {'persistentVolumeClaimRetentionPolicy': {'whenDeleted': 'Delete'},
                  'serviceName': 'web', 'selector': {'matchLabels': {'app': 'web'}},
                  'template': {'metadata': {'labels': {'app': 'web'}},
                    'spec': {'containers': [{'name': 'main', 'image': 'db'}]}}}
                """);
        moveAway();
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fra.find(type, "shop", "web").orElseThrow().at("spec", "replicas").asInt(1)
                                == 0);
        delete(type);
        await().atMost(AWAIT_TIMEOUT).until(() -> fra.find(type, "shop", "web").isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCopyThatHasMissedTheChangeToRetainLeavesItsClaims(boolean isDeletedAtOnce) {
        ResourceType type = ResourceType.STATEFUL_SETS;
        place(
                type,
                "apps/v1",
                "StatefulSet",
                """
                'spec': {'persistentVolumeClaimRetentionPolicy': {'whenDeleted': 'Delete'},
                  'serviceName': 'web', 'selector': {'matchLabels': {'app': 'web'}},
                  'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {%s}}],
                  'template': {'metadata': {'labels': {'app': 'web'}},
                    'spec': {'containers': [{'name': 'main', 'image': 'db'}]}}}
                """
                        .formatted(CLAIM_SPEC));
        fra.put(
                ResourceType.VOLUME_CLAIMS,
                json(
                        """
                        {'apiVersion': 'v1', 'kind': 'PersistentVolumeClaim', 'spec': {%s}, 'metadata': {'namespace': 'shop', 'name': 'data-web-0',
                         'ownerReferences': [{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'name': 'web', 'uid': '%s'}]}}
                        """
                                .formatted(
                                        CLAIM_SPEC,
                                        fra.find(type, "shop", "web").orElseThrow().uid())));
        moveAway();

        edit(
                type,
                root ->
                        root.withObject("/spec/persistentVolumeClaimRetentionPolicy")
                                .put("whenDeleted", "Retain"));
        if (isDeletedAtOnce) {
            delete(type);
        }

        await().atMost(AWAIT_TIMEOUT).until(() -> hasGoneOrObserve(type));
        assertThat(
                        fra.find(ResourceType.VOLUME_CLAIMS, "shop", "data-web-0")
                                .orElseThrow()
                                .items("metadata", "ownerReferences"))
                .isEmpty();
    }

    /** Plays the member's controller until the copy is gone. */
    private boolean hasGoneOrObserve(ResourceType type) {
        Optional<StoredObject> copy =
                fra.store()
                        .get(
                                new ResourceKey(type, Namespace.of("shop"), "web"),
                                ReadConsistency.LOCAL);
        copy.ifPresent(stored ->
                fra.store()
                        .write(
                                Write.update(
                                        stored.key(),
                                        stored.content()
                                                .edit(root ->
                                                        root.withObject("/status")
                                                                .set(
                                                                        "observedGeneration",
                                                                        root.at(
                                                                                "/metadata/generation"))),
                                        stored.revision())));
        return copy.isEmpty();
    }

    @Test
    void aValueFromTheMemberGoesOnlyWithItsTemplate() {
        ResourceType type = ResourceType.CONFIG_MAPS;
        place(type, "v1", "ConfigMap", "'data': {'a': 'b'}");
        fra.put(
                type,
                fra.find(type, "shop", "web")
                        .orElseThrow()
                        .edit(root -> {
                            root.withObject("/data").put("generated", "c");
                            root.withArray("/metadata/managedFields")
                                    .addObject()
                                    .put("manager", "operator")
                                    .withObject("/fieldsV1/f:data/f:generated");
                        }));

        moveAway();

        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fra.find(type, "shop", "web").isEmpty()
                                || events.stream()
                                        .anyMatch(
                                                event -> event.contains("written in the member")));
        assertThat(fra.find(type, "shop", "web")).isPresent();
        delete(type);
        await().atMost(AWAIT_TIMEOUT).until(() -> fra.find(type, "shop", "web").isEmpty());
    }

    /** The label would let the former tool delete the copy, and its fields could never go. */
    @Test
    void anAdoptionByLabelEndsTheOwnershipOfTheToolThatSetTheLabel() {
        ResourceType type = ResourceType.CONFIG_MAPS;
        fra.put(ResourceType.NAMESPACES, namespace(""));
        fra.put(
                type,
                json(
                        """
                        {'apiVersion': 'v1', 'kind': 'ConfigMap', 'data': {'a': '1', 'old': '2', 'extra': '3', 'local': '4'},
                         'metadata': {'namespace': 'shop', 'name': 'web', 'labels': {'tool': 'true'}, 'managedFields': [
                           {'manager': 'tool', 'operation': 'Update', 'apiVersion': 'v1', 'fieldsType': 'FieldsV1', 'fieldsV1': {
                             'f:metadata': {'f:labels': {'f:tool': {}}}, 'f:data': {'f:a': {}, 'f:old': {}, 'f:extra': {}}}},
                           {'manager': 'operator', 'operation': 'Update', 'apiVersion': 'v1', 'fieldsType': 'FieldsV1',
                            'fieldsV1': {'f:data': {'f:local': {}}}}]}}
                        """));
        ResourceKey member = MemberCluster.key(new ClusterName("fra"));
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> {
                    StoredObject stored =
                            federation.get(member, ReadConsistency.LOCAL).orElseThrow();
                    Document adopting =
                            stored.content()
                                    .edit(root ->
                                            root.withObject("/metadata/annotations")
                                                    .put(
                                                            WorkloadAdoption.LABEL_ANNOTATION,
                                                            "tool=true"));
                    federation.write(Write.update(member, adopting, stored.revision()));
                    return adopting.equals(stored.content());
                });
        place(type, "v1", "ConfigMap", "'data': {'a': '1', 'old': '2'}");
        await().atMost(AWAIT_TIMEOUT)
                .until(() -> fra.find(type, "shop", "web").orElseThrow().annotations().size() > 0);

        edit(type, root -> root.withObject("/data").put("a", "5").remove("old"));

        Document copy =
                await().atMost(AWAIT_TIMEOUT)
                        .until(
                                () -> fra.find(type, "shop", "web").orElseThrow(),
                                found -> found.text("data", "a").equals("5"));
        assertThat(copy.at("data").fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("a", "extra", "local");
        assertThat(copy.labels()).doesNotContainKey("tool");
        assertThat(copy.items("metadata", "managedFields"))
                .map(entry -> entry.path("manager").asText())
                .contains("operator")
                .doesNotContain("tool");
    }

    @Test
    void warnsThatAClaimIsAboutToLoseItsData() {
        ResourceType type = ResourceType.VOLUME_CLAIMS;
        place(type, "v1", "PersistentVolumeClaim", "'spec': {%s}".formatted(CLAIM_SPEC));

        fra.put(
                type,
                fra.find(type, "shop", "web")
                        .orElseThrow()
                        .edit(root ->
                                root.withObject("/metadata")
                                        .put("deletionTimestamp", "2026-01-01T00:00:00Z")
                                        .withArray("/finalizers")
                                        .add("kubernetes.io/pvc-protection")));

        await().atMost(AWAIT_TIMEOUT)
                .until(() -> events.stream().anyMatch(event -> event.contains("loses its data")));
    }

    @Test
    void onlyAScaleDownOfTheTemplateLetsTheMemberDeleteClaims() {
        ResourceType type = ResourceType.STATEFUL_SETS;
        place(
                type,
                "apps/v1",
                "StatefulSet",
                """
                'spec': {'replicas': 4, 'persistentVolumeClaimRetentionPolicy': {'whenScaled': 'Delete'},
                  'serviceName': 'web', 'selector': {'matchLabels': {'app': 'web'}},
                  'volumeClaimTemplates': [{'metadata': {'name': 'data'}, 'spec': {%s}}],
                  'template': {'metadata': {'labels': {'app': 'web'}},
                    'spec': {'containers': [{'name': 'main', 'image': 'db'}]}}}
                """
                        .formatted(CLAIM_SPEC));
        assertThat(whenScaledAtShare(4)).isEqualTo("Delete");

        assertThat(whenScaledAtShare(2)).isEqualTo("Retain");

        edit(type, root -> root.withObject("/spec").put("replicas", 1));
        assertThat(whenScaledAtShare(1)).isEqualTo("Delete");
    }

    private String whenScaledAtShare(int share) {
        edit(
                ResourceType.PLACEMENTS,
                root -> root.withObject("/spec/clusters/0").put("replicas", share));
        return await().atMost(AWAIT_TIMEOUT)
                .until(
                        () -> fra.find(ResourceType.STATEFUL_SETS, "shop", "web").orElseThrow(),
                        copy -> copy.at("spec", "replicas").asInt() == share)
                .text("spec", "persistentVolumeClaimRetentionPolicy", "whenScaled");
    }

    @Test
    void anObjectWithTheMetadataOfACopyIsNotDeleted() {
        ResourceType type = ResourceType.CONFIG_MAPS;
        place(type, "v1", "ConfigMap", "'data': {'a': 'b'}");

        fra.put(
                type,
                fra.find(type, "shop", "web")
                        .orElseThrow()
                        .edit(root -> {
                            root.withObject("/metadata").put("name", "theirs").put("uid", "theirs");
                            root.withObject("/metadata/managedFields/0").put("manager", "operator");
                        }));

        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fra.find(type, "shop", "theirs").isEmpty()
                                || events.stream()
                                        .anyMatch(event ->
                                                event.contains("another client wrote it")));
        assertThat(fra.find(type, "shop", "theirs")).isPresent();
    }

    @Test
    void reportsConflictWithNamespaceLabelSetInMember() {
        fra.put(ResourceType.NAMESPACES, namespace("'enforce': 'restricted'"));
        ApiOnlyMember.put(federation, ResourceType.NAMESPACES, namespace("'team': 'a'"));
        place(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "'data': {'a': 'b'}");
        ApiOnlyMember.put(
                federation, ResourceType.NAMESPACES, namespace("'enforce': 'privileged'"));
        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(events)
                                .anySatisfy(event ->
                                        assertThat(event)
                                                .contains(
                                                        ".metadata.labels.enforce",
                                                        "portolan.dev/adopt")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'team': 'a'"})
    void aDeletedNamespaceGoesOnceItHoldsNothingOfOthers(String labels) {
        fra.put(
                ResourceType.NAMESPACES,
                namespace("").edit(root -> root.withObject("/metadata").put("name", "theirs")));
        ApiOnlyMember.put(federation, ResourceType.NAMESPACES, namespace(labels));
        place(ResourceType.CONFIG_MAPS, "v1", "ConfigMap", "'data': {'a': 'b'}");
        var lease =
                new ResourceKey(
                        new ResourceType("coordination.k8s.io", "leases"),
                        Namespace.of("shop"),
                        "lock");
        fra.put(
                lease.type(),
                json(
                        "{'apiVersion': 'coordination.k8s.io/v1', 'kind': 'Lease', 'metadata':"
                                + " {'namespace': 'shop', 'name': 'lock'}}"));

        delete(ResourceType.PLACEMENTS);
        delete(ResourceType.CONFIG_MAPS);
        federation.write(
                new Write.Delete(
                        ResourceKey.of(ResourceType.NAMESPACES, "shop"), Optional.empty()));

        await().atMost(AWAIT_TIMEOUT)
                .untilAsserted(() ->
                        assertThat(memberConditions())
                                .contains(
                                        "shop stays, because it holds"
                                                + " leases.coordination.k8s.io/lock"));
        fra.store().write(new Write.Delete(lease, Optional.empty()));
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        fra.find(ResourceType.NAMESPACES, "", "shop").isEmpty()
                                && !memberConditions().contains("NamespacesRetained"));
        assertThat(fra.find(ResourceType.NAMESPACES, "", "theirs")).isPresent();
    }

    private String memberConditions() {
        return federation
                .get(MemberCluster.key(new ClusterName("fra")), ReadConsistency.LOCAL)
                .orElseThrow()
                .content()
                .at("status", "conditions")
                .toString();
    }

    private MembersRuntime startLeader() {
        return MembersRuntime.start(
                new ControllerRuntime.Ports(
                        federation,
                        Leadership.always(new Term(3)),
                        (_, _, _, message) -> events.add(message)),
                federation,
                MemberWriteObserver.NONE,
                MembersRuntime.Extensions.NONE,
                MembersOptions.DEMO,
                new FederationUid("f"),
                InstantSource.system());
    }

    private void place(ResourceType type, String apiVersion, String kind, String fields) {
        String typeMeta = "'apiVersion': '%s', 'kind': '%s'".formatted(apiVersion, kind);
        String metadata = "'metadata': {'namespace': 'shop', 'name': 'web'}";
        ApiOnlyMember.put(
                federation, type, json("{%s, %s, %s}".formatted(typeMeta, metadata, fields)));
        ApiOnlyMember.put(
                federation,
                ResourceType.PLACEMENTS,
                json(
                        """
                        {'apiVersion': 'portolan.dev/v1alpha1', 'kind': 'Placement', %s,
                         'spec': {'workload': {%s, 'name': 'web'}, 'replicas': 1, 'request': {'pods': '1'},
                                  'clusters': [{'cluster': 'fra', 'replicas': 1}]}}
                        """
                                .formatted(metadata, typeMeta)));
        await().atMost(AWAIT_TIMEOUT).until(() -> fra.find(type, "shop", "web").isPresent());
    }

    private void edit(ResourceType type, Consumer<ObjectNode> change) {
        write(
                type,
                stored ->
                        Write.update(
                                stored.key(), stored.content().edit(change), stored.revision()));
    }

    private void moveAway() {
        edit(
                ResourceType.PLACEMENTS,
                root -> root.withObject("/spec").put("replicas", 0).putArray("clusters"));
    }

    private void delete(ResourceType type) {
        write(type, stored -> Write.delete(stored.key(), stored.revision()));
    }

    private void write(ResourceType type, Function<StoredObject, Write> write) {
        var key = new ResourceKey(type, Namespace.of("shop"), "web");
        await().atMost(AWAIT_TIMEOUT)
                .until(() ->
                        federation.write(
                                        write.apply(
                                                federation
                                                        .get(key, ReadConsistency.LOCAL)
                                                        .orElseThrow()))
                                instanceof WriteOutcome.Written);
    }

    private static Document namespace(String labels) {
        return json(
                """
                {'apiVersion': 'v1', 'kind': 'Namespace', 'metadata': {'name': 'shop', 'uid': 'n', 'labels': {%s}}}
                """
                        .formatted(labels));
    }

    private static Document json(String text) {
        return Document.parse(text.replace('\'', '"'));
    }
}
