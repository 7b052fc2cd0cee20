package dev.portolan.replication.csi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup;
import dev.portolan.model.volume.VolumeGroup.ClaimStorage;
import dev.portolan.replication.agent.StorageSnapshots;
import dev.portolan.replication.node.HolderPod;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Tests which storage a trial restore uses. The API binds every new claim at once. */
class TrialClaimsTest implements SnapshotApi, StorageSnapshots.Deadline {
    private static final GroupName GROUP = GroupName.parse("shop/orders/data");
    private static final ResourceKey CLAIM =
            new ResourceKey(ResourceType.VOLUME_CLAIMS, GROUP.namespace(), "data");

    private final Map<ResourceKey, Document> objects = new HashMap<>();
    private final TrialClaims trials =
            new TrialClaims(this, this::mounted, new HolderPod("node-1", "image"));

    @BeforeEach
    void createGroup() {
        put(new ResourceKey(ResourceType.VOLUME_GROUPS, GROUP.namespace(), "orders-data"), "{}");
    }

    @Test
    void mountsABoundClaimItself() {
        put(CLAIM, "{'status': {'phase': 'Bound'}}");

        assertThat(mount()).containsEntry("data", Path.of("data"));
        assertThat(claims()).hasSize(1);
    }

    @Test
    void createsNoPodForAClaimThatIsBeingDeleted() {
        put(CLAIM, "{'metadata': {'deletionTimestamp': 'now'}, 'status': {'phase': 'Bound'}}");

        assertThatThrownBy(this::mount).hasMessageContaining("was deleted");
        assertThat(list(ResourceType.PODS, GROUP.namespace(), "")).isEmpty();
    }

    @Test
    void usesASmallClaimInPlaceOfAPendingOneAndCleansUp() {
        put(CLAIM, "{'status': {'phase': 'Pending'}}");
        putClass("efs", "Delete", "Immediate");
        Set<ResourceKey> before = Set.copyOf(objects.keySet());

        assertThat(mount().get("data")).asString().startsWith("portolan-trial-");
        assertThat(claims())
                .anyMatch(claim ->
                        claim.text("spec", "storageClassName").equals("standard")
                                && claim.text("spec", "resources", "requests", "storage")
                                        .equals("1073741824"));

        trials.cleanUp(GROUP);
        assertThat(objects.keySet()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "kubernetes.io/no-provisioner, Delete, WaitForFirstConsumer, standard, 0",
        "efs, Retain, WaitForFirstConsumer, other, 0",
        "efs, Delete, Immediate, standard, 0",
        "efs, Delete, Immediate, other, 1",
        "efs, Delete, WaitForFirstConsumer, standard, 1"
    })
    void neitherTakesAStaticVolumeNorLeavesOneBehind(
            String provisioner,
            String reclaimPolicy,
            String bindingMode,
            String classOfFreeVolume,
            int created) {
        putClass(provisioner, reclaimPolicy, bindingMode);
        put(
                ResourceKey.of(ResourceType.VOLUMES, "static"),
                "{'spec': {'storageClassName': '" + classOfFreeVolume + "'}}");

        assertThat(mount()).hasSize(created);
        assertThat(claims()).hasSize(created);
    }

    private Map<String, Path> mount() {
        return trials.mount(
                        GROUP,
                        List.of(
                                new ClaimStorage(
                                        "data",
                                        "",
                                        "50Gi",
                                        List.of(),
                                        Map.of(),
                                        "Filesystem",
                                        VolumeGroup.ClaimSource.Template)),
                        this)
                .get();
    }

    private List<Document> claims() {
        return list(ResourceType.VOLUME_CLAIMS, GROUP.namespace(), "");
    }

    private Optional<Path> mounted(Namespace namespace, String claim) {
        return list(ResourceType.PODS, namespace, "").stream()
                .filter(pod ->
                        pod.at("spec", "volumes").findValuesAsText("claimName").contains(claim))
                .findFirst()
                .map(_ -> Path.of(claim));
    }

    private void putClass(String provisioner, String reclaimPolicy, String bindingMode) {
        put(
                ResourceKey.of(ResourceType.STORAGE_CLASSES, "standard"),
                """
                {'metadata': {'annotations': {'storageclass.kubernetes.io/is-default-class': 'true'}},
                 'provisioner': '%s', 'reclaimPolicy': '%s', 'volumeBindingMode': '%s'}
                """
                        .formatted(provisioner, reclaimPolicy, bindingMode));
    }

    private void put(ResourceKey key, String json) {
        objects.put(
                key,
                Document.parse(json.replace('\'', '"'))
                        .edit(root -> root.withObject("/metadata").put("name", key.name())));
    }

    @Override
    public Optional<Document> get(ResourceKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    @Override
    public List<Document> list(ResourceType type, Namespace namespace, String labelSelector) {
        return objects.entrySet().stream()
                .filter(entry -> entry.getKey().type().equals(type))
                .map(Map.Entry::getValue)
                .filter(object ->
                        labelSelector.isEmpty()
                                || object.labels().entrySet().stream()
                                        .anyMatch(label ->
                                                labelSelector.equals(
                                                        label.getKey() + "=" + label.getValue())))
                .toList();
    }

    @Override
    public Document create(ResourceKey key, Document object) {
        objects.put(key, object.edit(root -> root.withObject("/status").put("phase", "Bound")));
        return object;
    }

    @Override
    public void patch(ResourceKey key, Document patch) {
        throw new AssertionError("a trial changed " + key);
    }

    @Override
    public void delete(ResourceKey key, String uid) {
        objects.remove(key);
    }

    @Override
    public void check(String waitingFor) {}

    @Override
    public void await(Supplier<Optional<String>> step) {
        assertThat(step.get()).isEmpty();
    }
}
