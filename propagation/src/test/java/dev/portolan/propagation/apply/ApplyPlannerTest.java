package dev.portolan.propagation.apply;

import static dev.portolan.members.MemberTestManifests.FEDERATION;
import static dev.portolan.members.MemberTestManifests.configMap;
import static dev.portolan.members.MemberTestManifests.deployment;
import static dev.portolan.members.MemberTestManifests.json;
import static dev.portolan.members.MemberTestManifests.statefulSet;
import static dev.portolan.members.MemberTestManifests.stored;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

/**
 * Tests the applies and deletes that are planned for the member {@code fra}. A template is an
 * object in the control cluster, a copy is its counterpart in a member, and a share is the number
 * of replicas assigned to a member. A copy that is no longer placed on {@code fra} is deleted,
 * unless that could lose data, a Job's result or ready replicas.
 */
class ApplyPlannerTest extends ApplyPlannerFixture {
    @Test
    void renderFailureKeepsCopyAndDoesNotBlockOtherObjects() {
        Document broken =
                json(
                        "{'kind': 'Secret', 'metadata': {'namespace': 'shop', 'name': 'bad'},"
                                + " 'data': 1, 'stringData': {'a': 'b'}}");
        place(ResourceType.SECRETS, broken, 0, FRA);
        liveObjects.put(key(ResourceType.SECRETS, "bad"), broken);
        place(ResourceType.DEPLOYMENTS, deployment("web", 1), 1, FRA);

        assertThat(plan().applies()).extracting(CopyPlan.Apply::key).containsExactly(WEB);
        assertThat(plan().deletes()).isEmpty();
        assertThat(plan().waiting().get(key(ResourceType.SECRETS, "bad")))
                .startsWith("is set aside");
    }

    /** An unreadable Placement may still assign the object to this member. */
    @Test
    void unreadablePlacementSuspendsDeletes() {
        liveObjects.put(WEB, deployment("web", 1));
        assertThat(plan().deletes()).containsExactly(WEB);

        holds = new NamespaceHolds(Set.of(WEB.namespace()), Set.of());
        assertThat(plan().deletes()).isEmpty();
    }

    @Test
    void skipsNamespaceThatExceedsMemoryBudget() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 1), 1, FRA);

        assertThat(plan().applies()).hasSize(1);

        holds = new NamespaceHolds(Set.of(), Set.of(WEB.namespace()));
        assertThat(plan().applies()).isEmpty();
        assertThat(plan().waiting()).containsEntry(WEB, NamespaceHolds.OVERSIZED_MESSAGE);
    }

    @Test
    void increasedShareScalesAutoscaledWorkloadUpOnce() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 6), 6, FRA);
        autoscalers.put(WEB, "web");
        liveObjects.put(WEB, render(WEB, 3));
        CopyPlan.Apply grown = plan().applies().getFirst();
        var guard = new ApplyGuard(grown, AdoptionScope.NONE);
        assertThat(guard.retainMemberFields(grown.body(), render(WEB, 3)))
                .isEqualTo(render(WEB, 6));
        Document scaledDown =
                render(WEB, 6).edit(root -> root.withObject("/spec").put("replicas", 4));
        assertThat(guard.retainMemberFields(grown.body(), scaledDown)).isEqualTo(scaledDown);
    }

    @Test
    void statefulSetThatOwnsClaimsIsScaledToZeroUntilTemplateIsDeleted() {
        ResourceKey db = key(ResourceType.STATEFUL_SETS, "db");
        String policy = "persistentVolumeClaimRetentionPolicy";
        Document template =
                statefulSet("db")
                        .edit(root ->
                                root.withObject("/spec/" + policy)
                                        .put("whenDeleted", "Delete")
                                        .put("whenScaled", "Delete"));
        templatesExist = true;
        templateContent = template;
        place(ResourceType.STATEFUL_SETS, template, 1, LON);
        liveObjects.put(db, render(db, 1));
        assertThat(plan().deletes()).isEmpty();
        Document stopped = plan().applies().getFirst().body();
        assertThat(stopped.at("spec", "replicas").asInt(1)).isZero();
        assertThat(stopped.text("spec", policy, "whenScaled")).isEqualTo("Retain");
        liveObjects.put(db, stopped);
        assertThat(plan().applies()).isEmpty();

        place(ResourceType.STATEFUL_SETS, template, 1, FRA);
        replicaCounts.put(db, Map.of(LON, new MemberReplicaCounts(1, 1)));
        assertThat(plan().applies()).as("while another writer runs").isEmpty();
        replicaCounts.clear();
        assertThat(plan().applies().getFirst().body()).isEqualTo(render(db, 1));

        desiredObjects.clear();
        assertThat(plan().deletes()).as("without a policy").isEmpty();
        templatesExist = false;
        deletedWithClaims = true;
        assertThat(plan().deletes()).containsExactly(db);
    }

    @Test
    void aCopyKeepsItsClaimsIfItsDeletedTemplateIsForgotten() {
        ResourceKey db = key(ResourceType.STATEFUL_SETS, "db");
        String policy = "persistentVolumeClaimRetentionPolicy";
        liveObjects.put(
                db,
                statefulSet("db")
                        .edit(root ->
                                root.withObject("/spec/" + policy).put("whenDeleted", "Delete")));

        assertThat(plan().deletes()).isEmpty();
        Document corrected = plan().applies().getFirst().body();
        assertThat(corrected.text("spec", policy, "whenDeleted")).isEqualTo("Retain");

        liveObjects.put(db, corrected);
        assertThat(plan().deletes()).containsExactly(db);
    }

    @Test
    void appliesConfigurationBeforeWorkloads() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 5), 2, FRA);
        place(ResourceType.CONFIG_MAPS, configMap("settings"), 0, FRA);
        ApplyPlan plan = plan();
        assertThat(plan.applies()).extracting(CopyPlan.Apply::key).containsExactly(SETTINGS, WEB);
        Document body = plan.applies().getLast().body();
        assertThat(body.at("spec", "replicas").asInt()).isEqualTo(2);
        assertThat(ManagedMetadata.isManagedBy(body, FEDERATION)).isTrue();
        assertThat(ManagedMetadata.revision(body).orElseThrow().value()).isEqualTo(5);
    }

    @Test
    void plansNothingWhenMemberIsUpToDate() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 5), 2, FRA);
        liveObjects.put(WEB, plan().applies().getFirst().body());
        assertThat(plan()).isEqualTo(ApplyPlan.EMPTY);
    }

    @Test
    void differentApiVersionIsNotDrift() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 5), 2, FRA);
        Document applied = plan().applies().getFirst().body();
        liveObjects.put(WEB, applied.edit(root -> root.put("apiVersion", "apps/v2")));
        assertThat(plan()).isEqualTo(ApplyPlan.EMPTY);
    }

    @Test
    void statusOnlyUpdateCausesNoApply() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 5), 2, FRA);
        liveObjects.put(WEB, plan().applies().getFirst().body());
        Document reported =
                deployment("web", 5).edit(root -> root.withObject("/status").put("replicas", 2));
        desiredObjects.put(
                WEB,
                new DesiredObject(
                        stored(ResourceType.DEPLOYMENTS, reported, 9), 2, Map.of(FRA, 2)));
        assertThat(plan()).isEqualTo(ApplyPlan.EMPTY);
    }

    @Test
    void repairsDriftButIgnoresServerNormalization() {
        place(ResourceType.CONFIG_MAPS, configMap("settings"), 0, FRA);
        Document applied = plan().applies().getFirst().body();
        liveObjects.put(
                SETTINGS, applied.edit(root -> root.withObject("/data").put("colour", "red")));
        assertThat(plan().applies().getFirst().reason())
                .isEqualTo("was changed in the member at data.colour");
        assertThat(ApplyPlan.of(context(), Map.of(SETTINGS, Set.of("data.colour"))))
                .isEqualTo(ApplyPlan.EMPTY);
    }

    @Test
    void neverWritesALowerRevisionOverAHigherOne() {
        place(ResourceType.CONFIG_MAPS, configMap("settings"), 0, FRA);
        liveObjects.put(
                SETTINGS,
                configMap("settings")
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(ManagedMetadata.REVISION, "8")));
        assertThat(plan().applies()).isEmpty();
        assertThat(plan().waiting())
                .containsEntry(SETTINGS, "the member has revision 8, which is newer than 5");
    }

    @Test
    void deletesOrphanedWorkloadsBeforeConfiguration() {
        liveObjects.put(SETTINGS, configMap("settings"));
        liveObjects.put(WEB, deployment("web", 1));
        assertThat(plan().deletes()).containsExactly(WEB, SETTINGS);
    }

    @Test
    void keepsClaimWhileTemplateExistsAndNeverDeletesNamespace() {
        ResourceKey claim = key(ResourceType.VOLUME_CLAIMS, "data");
        ResourceKey namespace = ResourceKey.of(ResourceType.NAMESPACES, "shop");
        liveObjects.put(claim, json("{'kind':'PersistentVolumeClaim'}"));
        liveObjects.put(namespace, json("{'kind':'Namespace'}"));
        templatesExist = true;
        assertThat(plan().deletes()).isEmpty();
        templatesExist = false;
        assertThat(plan().deletes()).containsExactly(claim);
    }

    @Test
    void aMovedWorkloadAndItsConfigurationStayUntilTheNewCopiesAreReady() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 2), 2, LON);
        place(ResourceType.CONFIG_MAPS, configMap("settings"), 0, LON);
        liveObjects.put(SETTINGS, configMap("settings"));
        liveObjects.put(WEB, render(WEB, 2));
        replicaCounts.put(
                WEB,
                Map.of(FRA, new MemberReplicaCounts(2, 2), LON, new MemberReplicaCounts(2, 0)));
        assertThat(plan().deletes()).isEmpty();
        assertThat(plan().applies()).isEmpty();
        assertThat(plan().waiting()).containsOnlyKeys(WEB, SETTINGS);
        replicaCounts.put(
                WEB,
                Map.of(FRA, new MemberReplicaCounts(2, 2), LON, new MemberReplicaCounts(2, 1)));
        assertThat(plan().applies().getFirst().body().at("spec", "replicas").asInt()).isEqualTo(1);
        replicaCounts.put(
                WEB,
                Map.of(FRA, new MemberReplicaCounts(1, 1), LON, new MemberReplicaCounts(2, 2)));
        assertThat(plan().deletes()).containsExactly(WEB, SETTINGS);
    }

    @Test
    void singleWriterWaitsForPreviousCopyToStop() {
        ResourceKey db = key(ResourceType.STATEFUL_SETS, "db");
        place(ResourceType.STATEFUL_SETS, statefulSet("db"), 1, FRA);
        replicaCounts.put(db, Map.of(LON, new MemberReplicaCounts(1, 1)));
        assertThat(plan().applies()).isEmpty();
        assertThat(plan().waiting().get(db)).contains("until the copy in lon has stopped");
        replicaCounts.clear();
        assertThat(plan().applies()).hasSize(1);
    }

    @Test
    void appliesAndDeletesDerivedObjects() {
        ResourceKey peers =
                new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, "portolan-peers");
        Document content = ManagedMetadata.stamp(configMap("portolan-peers"), FEDERATION);
        derived.put(peers, content);
        assertThat(plan().applies()).extracting(CopyPlan.Apply::key).containsExactly(peers);
        liveObjects.put(peers, content);
        assertThat(plan()).isEqualTo(ApplyPlan.EMPTY);
        derived.clear();
        assertThat(plan().deletes()).containsExactly(peers);
    }

    @Test
    void updatePreservesAutoscaledReplicaCount() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 2), 2, FRA);
        liveObjects.put(
                WEB, render(WEB, 2).edit(root -> root.withObject("/spec").put("replicas", 3)));
        assertThat(plan().applies()).hasSize(1);
        autoscalers.put(WEB, "web");
        assertThat(plan().applies()).isEmpty();

        place(
                ResourceType.DEPLOYMENTS,
                deployment("web", 2).edit(root -> root.withObject("/spec").put("paused", true)),
                2,
                FRA);
        CopyPlan.Apply update = plan().applies().getFirst();
        assertThat(
                        new ApplyGuard(update, AdoptionScope.NONE)
                                .retainMemberFields(update.body(), liveObjects.get(WEB))
                                .at("spec", "replicas")
                                .asInt())
                .isEqualTo(3);
    }

    @Test
    void aMoveEndsEvenIfAnAutoscalerKeepsTheNewCopyBelowItsShare() {
        place(ResourceType.DEPLOYMENTS, deployment("web", 4), 4, LON);
        liveObjects.put(WEB, render(WEB, 4));
        replicaCounts.put(
                WEB,
                Map.of(
                        FRA,
                        new MemberReplicaCounts(4, 4),
                        LON,
                        new MemberReplicaCounts(2, 1).adjustedForAutoscaler(4)));
        assertThat(plan().deletes()).isEmpty();
        replicaCounts.put(
                WEB,
                Map.of(
                        FRA,
                        new MemberReplicaCounts(4, 4),
                        LON,
                        new MemberReplicaCounts(2, 2).adjustedForAutoscaler(4)));
        assertThat(plan().deletes()).containsExactly(WEB);
    }

    @Test
    void newLeaderDoesNotTreatDroppedZeroValueAsDrift() {
        place(
                ResourceType.CONFIG_MAPS,
                configMap("settings").edit(root -> root.put("immutable", false)),
                0,
                FRA);
        liveObjects.put(SETTINGS, render(SETTINGS, 0).edit(root -> root.remove("immutable")));
        assertThat(plan().applies()).isEmpty();
        assertThat(ApplyPlan.of(context(), Map.of(SETTINGS, Set.of())).applies()).hasSize(1);
    }

    @Test
    void appliesLabelledNamespaceBeforeItsObjects() {
        StoredObject shop =
                stored(
                        ResourceType.NAMESPACES,
                        json("{'metadata': {'name': 'shop', 'labels': {'a': 'b'}}}"),
                        1);
        namespaces.put(WEB.namespace(), shop);
        assertThat(plan().applies()).isEmpty();
        place(ResourceType.DEPLOYMENTS, deployment("web", 2), 2, FRA);
        assertThat(plan().applies())
                .extracting(CopyPlan.Apply::key)
                .containsExactly(shop.key(), WEB);
    }

    @Test
    void jobDoesNotStartWhileRunningElsewhereOrAfterFinishing() {
        place(ResourceType.JOBS, job("False"), 1, FRA);
        assertThat(plan().applies()).hasSize(1);
        replicaCounts.put(
                key(ResourceType.JOBS, "sum"), Map.of(LON, new MemberReplicaCounts(1, 1)));
        assertThat(plan().applies()).isEmpty();
        replicaCounts.clear();
        place(ResourceType.JOBS, job("True"), 1, FRA);
        assertThat(plan().applies()).isEmpty();
    }

    @Test
    void aFinishedCopyStaysUntilItsJobIsDeletedOrRecreated() {
        ResourceKey jobKey = key(ResourceType.JOBS, "sum");
        liveObjects.put(
                jobKey,
                job("True")
                        .edit(root ->
                                root.withObject("/metadata/annotations")
                                        .put(ManagedMetadata.REVISION, "4")));
        assertThat(plan().deletes()).containsExactly(jobKey);
        templatesExist = true;
        assertThat(plan().deletes()).isEmpty();
        place(ResourceType.JOBS, job("False"), 1, FRA);
        assertThat(plan().deletes()).containsExactly(jobKey);
    }
}
