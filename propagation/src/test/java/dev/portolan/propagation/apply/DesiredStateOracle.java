package dev.portolan.propagation.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.OverridePolicies;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RecoveryOperation;
import dev.portolan.propagation.desired.FederationSnapshot;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Compares the snapshots of an index with what full passes over the store derive. */
public final class DesiredStateOracle {
    private final ResourceStore store;
    private final FullControlsReader controls;

    public DesiredStateOracle(ResourceStore store) {
        this.store = store;
        controls = new FullControlsReader(store);
    }

    /** Checks a snapshot of the current store, which must have no staged workloads. */
    public void check(FederationSnapshot snapshot) {
        Function<ResourceKey, Optional<StoredObject>> objects =
                key -> store.get(key, ReadConsistency.LOCAL);
        List<Placement> placements = list(ResourceType.PLACEMENTS).map(Placement::read).toList();
        List<ProtectedApplication> applications =
                list(ResourceType.PROTECTED_APPLICATIONS).map(ProtectedApplication::read).toList();
        FullDesiredState state =
                FullDesiredState.of(placements, List.of(), objects)
                        .withProtection(applications, _ -> Map.of());
        for (RecoveryOperation drill :
                list(ResourceType.RECOVERY_OPERATIONS).map(RecoveryOperation::read).toList()) {
            Optional<Placement> drilled =
                    objects.apply(drill.applicationKey())
                            .flatMap(application ->
                                    objects.apply(
                                            Placement.key(
                                                    ProtectedApplication.read(application.content())
                                                            .workloadRef())))
                            .map(placement -> Placement.read(placement.content()));
            if (drilled.isPresent()) {
                state = state.withDrill(drilled.get(), drill.drillMember().orElseThrow());
            }
        }
        Map<ResourceKey, DesiredObject> marked = new TreeMap<>(state.byKey());
        for (Placement placement : placements) {
            if (placement.policyKey().filter(key -> objects.apply(key).isEmpty()).isPresent()) {
                Stream.concat(
                                Stream.of(FullDesiredState.workloadKey(placement, List.of())),
                                placement.spec().dependencies().stream()
                                        .map(dependency -> dependency.key(placement.namespace())))
                        .forEach(key ->
                                marked.computeIfPresent(
                                        key, (_, desired) -> desired.withLacksPolicy(true)));
            }
            placement
                    .policyKey()
                    .flatMap(objects)
                    .flatMap(
                            stored -> ObjectFields.tryRead(stored.content(), PlacementPolicy::read))
                    .filter(policy -> !policy.isFormer())
                    .ifPresent(policy ->
                            marked.computeIfPresent(
                                    FullDesiredState.workloadKey(placement, List.of()),
                                    (_, desired) ->
                                            policy.selects(desired.template().content())
                                                    ? desired
                                                    : desired.withLacksPolicy(true)));
        }
        marked.replaceAll((key, desired) ->
                desired.withOverrides(
                        OverridePolicies.in(key.namespace(), store)
                                .rulesFor(desired.template().content())));
        state = state.withObjects(marked);
        PropagationControls expected =
                controls.read(
                        Maps.uniqueIndex(
                                placements,
                                placement -> FullDesiredState.workloadKey(placement, List.of())),
                        state,
                        list(ResourceType.MEMBER_CLUSTERS).map(MemberCluster::read));

        assertThat(snapshot.intents().byKey()).containsExactlyInAnyOrderEntriesOf(state.byKey());
        assertThat(snapshot.controls().uses()).containsExactlyInAnyOrderEntriesOf(expected.uses());
        assertThat(snapshot.controls().awaitingStart()).isEqualTo(expected.awaitingStart());
        assertThat(snapshot.controls().suspendedMembers()).isEqualTo(expected.suspendedMembers());
        assertThat(snapshot.objects().keySet())
                .allSatisfy(key ->
                        assertThat(snapshot.controls().isAbandoned().test(key))
                                .as("%s", key)
                                .isEqualTo(expected.isAbandoned().test(key)));
    }

    private Stream<Document> list(ResourceType type) {
        return store.list(type, Namespace.NONE, ReadConsistency.LOCAL).items().stream()
                .map(StoredObject::content);
    }
}
