package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.DeviceCatalog;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.DeviceRequest;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The devices of a member's ResourceSlices, in the form that {@link DeviceCatalog} describes. Pure.
 *
 * @param catalog absent if the member does not show its devices, or has too many classes or drivers
 * @param stocks by node and resource name
 */
public record DeviceSummary(Optional<DeviceCatalog> catalog, Table<String, String, Stock> stocks) {
    private static final int MAX_DRIVERS = 8;
    private static final int MAX_MODELS = 16;
    private static final int MAX_CHARS = 16_000;

    /**
     * @param models a bit mask
     */
    public record Stock(int count, int models) {}

    /**
     * @param node empty unless the device belongs to one node, and is taken whole
     */
    private record Device(String node, Map<String, String> properties) {}

    static DeviceSummary of(MemberSnapshot snapshot) {
        List<DeviceCatalog.DeviceClass> classes =
                snapshot.all(ResourceType.DEVICE_CLASSES).stream()
                        .map(type ->
                                new DeviceCatalog.DeviceClass(
                                        type.name(), DeviceRequest.selectorsOf(type.at("spec"))))
                        .toList();
        ListMultimap<String, Device> devices =
                devicesByDriver(snapshot.all(ResourceType.RESOURCE_SLICES));
        Table<String, String, Stock> stocks = HashBasedTable.create();
        if (!snapshot.objects()
                        .keySet()
                        .containsAll(
                                List.of(
                                        ResourceType.DEVICE_CLASSES,
                                        ResourceType.RESOURCE_SLICES,
                                        ResourceType.RESOURCE_CLAIMS))
                || devices.keySet().size() > MAX_DRIVERS
                || classes.toString().length() > MAX_CHARS) {
            return new DeviceSummary(Optional.empty(), stocks);
        }
        List<DeviceCatalog.Driver> drivers =
                devices.keySet().stream().map(name -> summarize(name, devices.get(name))).toList();
        for (DeviceCatalog.Driver driver :
                Iterables.filter(drivers, DeviceCatalog.Driver::counted)) {
            for (Device device : devices.get(driver.name())) {
                stocks.row(device.node())
                        .merge(
                                DeviceCatalog.nameOf(driver.name()),
                                new Stock(
                                        1,
                                        1
                                                << driver.models()
                                                        .indexOf(
                                                                modelOf(device, driver.omitted()))),
                                (one, other) ->
                                        new Stock(
                                                one.count() + other.count(),
                                                one.models() | other.models()));
            }
        }
        return new DeviceSummary(Optional.of(new DeviceCatalog(classes, drivers)), stocks);
    }

    static boolean isWithinLimits(DeviceCatalog catalog) {
        return catalog.classes().toString().length() <= MAX_CHARS
                && catalog.drivers().size() <= MAX_DRIVERS
                && catalog.drivers().stream()
                        .map(DeviceCatalog.Driver::models)
                        .allMatch(models ->
                                models.size() <= MAX_MODELS
                                        && models.toString().length() <= MAX_CHARS);
    }

    /** Only the latest generation of a pool counts. */
    private static ListMultimap<String, Device> devicesByDriver(Collection<Document> slices) {
        Function<Document, List<String>> poolOf =
                slice -> List.of(slice.text("spec", "driver"), slice.text("spec", "pool", "name"));
        Function<Document, Long> generationOf =
                slice -> slice.at("spec", "pool", "generation").asLong();
        Map<List<String>, Long> latest =
                slices.stream().collect(Collectors.toMap(poolOf, generationOf, Math::max));
        ListMultimap<String, Device> devices = MultimapBuilder.treeKeys().arrayListValues().build();
        for (Document slice : slices) {
            if (generationOf.apply(slice).equals(latest.get(poolOf.apply(slice)))) {
                slice.items("spec", "devices")
                        .forEach(device ->
                                devices.put(
                                        slice.text("spec", "driver"),
                                        read(device, slice.text("spec", "nodeName"))));
            }
        }
        return devices;
    }

    private static Device read(JsonNode device, String node) {
        Map<String, String> properties = new TreeMap<>();
        device.path("attributes")
                .forEachEntry((name, union) ->
                        union.forEachEntry((type, value) ->
                                properties.put(name, type + ":" + value.asText())));
        device.path("capacity")
                .forEachEntry((name, amount) ->
                        properties.put(name, "quantity:" + amount.path("value").asText()));
        boolean isWhole =
                !device.has("consumesCounters")
                        && !device.path("allowMultipleAllocations").asBoolean();
        return new Device(isWhole ? node : "", properties);
    }

    /**
     * Omits the properties with the most values, until few models are left. The last resort is to
     * omit all.
     */
    private static DeviceCatalog.Driver summarize(String name, List<Device> devices) {
        SetMultimap<String, String> values = MultimapBuilder.treeKeys().hashSetValues().build();
        devices.forEach(device -> device.properties().forEach(values::put));
        List<String> byVariety =
                values.keySet().stream()
                        .sorted(Comparator.comparingInt(property -> -values.get(property).size()))
                        .limit(MAX_MODELS)
                        .toList();
        for (int count = 0; count <= byVariety.size(); count++) {
            List<String> omitted = byVariety.subList(0, count);
            List<Map<String, String>> models =
                    devices.stream()
                            .map(device -> modelOf(device, omitted))
                            .distinct()
                            .limit(MAX_MODELS + 1)
                            .sorted(Comparator.comparing(Object::toString))
                            .toList();
            if (models.size() <= MAX_MODELS && models.toString().length() <= MAX_CHARS) {
                return new DeviceCatalog.Driver(
                        name,
                        models,
                        omitted,
                        devices.stream().noneMatch(device -> device.node().isEmpty()));
            }
        }
        return new DeviceCatalog.Driver(
                name, List.of(Map.of()), List.of("attributes", "capacity"), false);
    }

    private static Map<String, String> modelOf(Device device, List<String> omitted) {
        return new TreeMap<>(Maps.filterKeys(device.properties(), name -> !omitted.contains(name)));
    }

    /** Returns a node with the labels and resources that stand for its devices. */
    Document addTo(Document node) {
        return !stocks.containsRow(node.name())
                ? node
                : node.edit(root ->
                        stocks.row(node.name())
                                .forEach((name, stock) -> {
                                    root.withObject("/metadata/labels")
                                            .put(name, Integer.toString(stock.models()));
                                    root.withObject("/status/allocatable")
                                            .put(name, Integer.toString(stock.count()));
                                }));
    }

    /** Returns the pod that is charged with a ResourceClaim: the first that uses it. */
    static Optional<ResourceKey> holderOf(Document claim) {
        return claim.items("status", "reservedFor").stream()
                .filter(user -> user.path("resource").asText().equals("pods"))
                .findFirst()
                .map(user ->
                        new ResourceKey(
                                ResourceType.PODS, claim.namespace(), user.path("name").asText()));
    }

    /** Returns the devices that are allocated to a ResourceClaim. */
    static ResourceVector allocatedTo(Document claim) {
        return new ResourceVector(
                Millicores.ZERO,
                Bytes.ZERO,
                Bytes.ZERO,
                0,
                claim.items("status", "allocation", "devices", "results").stream()
                        .filter(result -> !result.path("adminAccess").asBoolean())
                        .collect(
                                Collectors.groupingBy(
                                        result ->
                                                DeviceCatalog.nameOf(
                                                        result.path("driver").asText()),
                                        Collectors.counting())));
    }
}
