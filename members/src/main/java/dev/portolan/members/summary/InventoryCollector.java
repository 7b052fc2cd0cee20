package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.cluster.MemberStorageClass;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Computes a member cluster's {@link MemberInventory}, its capacity for scheduling, from its {@link
 * MemberSummary}, storage and admission rules. An impossible value, such as a negative quantity,
 * quarantines the whole result: the last valid inventory stays in effect. No I/O; not thread-safe.
 */
public final class InventoryCollector {
    public static final ResourceType STORAGE_CAPACITIES =
            new ResourceType("storage.k8s.io", "csistoragecapacities");
    private static final String DEFAULT_CLASS_ANNOTATION =
            "storageclass.kubernetes.io/is-default-class";

    /** The capacity assumed for a storage class whose CSI driver publishes none. */
    private static final Bytes UNLIMITED = new Bytes(Long.MAX_VALUE);

    /** The types to watch if the member allows it, beside storage classes. */
    public static final List<ResourceType> OPTIONAL_TYPES =
            List.of(
                    STORAGE_CAPACITIES,
                    ResourceType.PRIORITY_CLASSES,
                    AdmissionSummary.RUNTIME_CLASSES,
                    AdmissionSummary.LIMIT_RANGES);

    private final Map<ResourceKey, PodGroup> foreignGroups = new HashMap<>();
    private ResourceVector foreign = ResourceVector.ZERO;
    private Set<ResourceType> listedTypes = Set.of();

    // Each part stays outdated until it has been computed without an error.
    private @Nullable List<MemberStorageClass> storage;
    private @Nullable PodAdmission admission;

    /** Notes that an object has changed. */
    public void onChanged(ResourceKey key) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.STORAGE_CLASSES) || type.equals(STORAGE_CAPACITIES)) {
            storage = null;
        } else if (OPTIONAL_TYPES.contains(type)) {
            admission = null;
        }
    }

    /**
     * Notes that a group of pods has changed.
     *
     * @param group empty if it is gone, or belongs to a Placement of this federation
     */
    public void onForeignChanged(ResourceKey key, Optional<PodGroup> group) {
        PodGroup before = foreignGroups.get(key);
        PodGroup after = foreignGroups.compute(key, (_, _) -> group.orElse(null));
        foreign = foreign.replaceTerm(usageOf(before), usageOf(after));
    }

    private static ResourceVector usageOf(@Nullable PodGroup pods) {
        return pods == null || pods.traits().binding() == PodGroup.Binding.LOST
                ? ResourceVector.ZERO
                : pods.usage().times(pods.count());
    }

    /**
     * @param rootOwners gives the top-level owner of a group of pods
     */
    public MemberInventory.Validation collect(
            MemberSnapshot snapshot,
            NodeSummary nodes,
            UnaryOperator<ResourceKey> rootOwners,
            String version,
            Set<String> apis) {
        if (!nodes.problem().isEmpty()) {
            return new MemberInventory.Quarantined(MessageText.abbreviate(nodes.problem()));
        }
        if (admission == null || !listedTypes.equals(snapshot.types())) {
            listedTypes = Set.copyOf(snapshot.types());
            admission = AdmissionSummary.of(snapshot);
        }
        try {
            storage = storage == null ? storage(snapshot) : storage;
        } catch (IllegalArgumentException | ArithmeticException e) {
            return new MemberInventory.Quarantined(String.valueOf(e.getMessage()));
        }
        return new MemberInventory.Valid(
                new MemberInventory(
                        version,
                        apis,
                        nodes.shapes(),
                        nodes.pools(),
                        nodes.allocatable(),
                        foreign,
                        storage,
                        admission,
                        nodes.devices(),
                        nodes.releases().stream()
                                .map(node ->
                                        new MemberInventory.Release(
                                                node.free(),
                                                node.afterwards(),
                                                node.owners().stream()
                                                        .map(rootOwners)
                                                        .collect(Collectors.toSet())))
                                .toList()));
    }

    private static List<MemberStorageClass> storage(MemberSnapshot snapshot) {
        Map<String, Bytes> free = new TreeMap<>();
        for (Document capacity : snapshot.all(STORAGE_CAPACITIES)) {
            Bytes amount = Bytes.parse(capacity.optionalText("capacity").orElse("0"));
            if (amount.value() < 0) {
                throw new IllegalArgumentException(
                        "CSIStorageCapacity "
                                + capacity.name()
                                + " reports a negative capacity: "
                                + amount);
            }
            free.merge(
                    capacity.text("storageClassName"),
                    amount,
                    (a, b) -> new Bytes(Math.addExact(a.value(), b.value())));
        }
        List<MemberStorageClass> offers = new ArrayList<>();
        for (Document storageClass : snapshot.all(ResourceType.STORAGE_CLASSES)) {
            JsonNode isDefault =
                    storageClass.at("metadata", "annotations").path(DEFAULT_CLASS_ANNOTATION);
            offers.add(
                    new MemberStorageClass(
                            storageClass.name(),
                            storageClass.text("provisioner"),
                            isDefault.asText().equals("true"),
                            free.getOrDefault(storageClass.name(), UNLIMITED)));
        }
        offers.sort(Comparator.comparing(MemberStorageClass::name));
        return offers;
    }
}
