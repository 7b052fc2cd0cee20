package dev.portolan.model.cluster;

import dev.portolan.model.cel.DeviceSelector;

import java.util.List;
import java.util.Map;

/**
 * The DeviceClasses of a member, and the models of the devices in its ResourceSlices (KEP-4381).
 *
 * <p>Placement treats a driver's devices as an extended resource of their nodes. A node label of
 * the same {@linkplain #nameOf name} tells the models there, as a bit mask. That is exact for nodes
 * with one model, and optimistic for others.
 */
public record DeviceCatalog(List<DeviceClass> classes, List<Driver> drivers) {
    public static final String PREFIX = "devices.portolan.dev/";

    /** A DeviceClass with its CEL expressions. */
    public record DeviceClass(String name, List<String> selectors) {}

    /**
     * @param models the properties of each, as {@link DeviceSelector#matches} takes them
     * @param omitted the properties with too many values, such as a serial number
     * @param counted false if devices belong to no single node, or can be shared or divided
     */
    public record Driver(
            String name, List<Map<String, String>> models, List<String> omitted, boolean counted) {}

    public DeviceCatalog {
        classes = List.copyOf(classes);
        drivers = List.copyOf(drivers);
    }

    public static String nameOf(String driver) {
        return PREFIX + driver;
    }
}
