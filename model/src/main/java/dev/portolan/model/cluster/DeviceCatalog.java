package dev.portolan.model.cluster;

import dev.portolan.interpreters.cel.DeviceSelector;

import java.util.List;
import java.util.Map;

/**
 * The DeviceClasses of a member, and the models of the devices in its ResourceSlices (KEP-4381).
 *
 * <p>Placement treats a driver's devices as an extended resource of their nodes. A node label of
 * the same {@linkplain #nameOf name} tells the models there, as a bit mask. That is exact for nodes
 * with one model, and optimistic for others.
 *
 * @param classes its DeviceClasses
 * @param drivers the drivers of its ResourceSlices
 */
public record DeviceCatalog(List<DeviceClass> classes, List<Driver> drivers) {
    public static final String PREFIX = "devices.portolan.dev/";

    /**
     * A DeviceClass with its CEL expressions.
     *
     * @param name the name of the class
     * @param selectors its CEL expressions
     */
    public record DeviceClass(String name, List<String> selectors) {}

    /**
     * @param name the name of the driver
     * @param models the attributes and capacities of at most 16 different devices. Java: as {@link
     *     DeviceSelector#matches} takes them
     * @param omitted the properties with too many values to list
     * @param counted whether nodeShapes counts the devices as the resource
     *     devices.portolan.dev/DRIVER. Java: false if devices belong to no single node, or can be
     *     shared or divided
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
