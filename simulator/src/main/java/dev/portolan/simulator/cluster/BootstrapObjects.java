package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.NodeGroup;
import dev.portolan.simulator.cluster.SimulatedMemberSpec.StorageClassSpec;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The initial objects of a simulated member cluster: namespaces, nodes, storage classes and their
 * capacities.
 */
public final class BootstrapObjects {
    private static final List<String> NAMESPACES =
            List.of("default", "kube-system", "kube-public", "kube-node-lease", "portolan-system");

    private BootstrapObjects() {}

    /**
     * Returns the writes that create the objects.
     *
     * @param kubernetesVersion the version that the kubelets report, such as {@code v1.34.3}
     */
    public static List<Write> of(SimulatedMemberSpec spec, String kubernetesVersion, Instant now) {
        List<Write> writes = new ArrayList<>();
        for (String name : NAMESPACES) {
            ObjectNode namespace =
                    ControllerWrites.newObject("v1", "Namespace", Namespace.NONE, name, now);
            // The UID of kube-system identifies the cluster, and two can start in one instant.
            namespace
                    .withObject("/metadata")
                    .put("uid", ControllerWrites.uid(spec.name() + "/" + name + "/" + now))
                    .putObject("labels")
                    .put("kubernetes.io/metadata.name", name);
            namespace.putObject("spec").putArray("finalizers").add("kubernetes");
            namespace.putObject("status").put("phase", "Active");
            writes.add(ControllerWrites.create(ResourceType.NAMESPACES, namespace));
        }
        int nodeIndex = 0;
        for (NodeGroup group : spec.nodeGroups()) {
            for (int i = 0; i < group.count(); i++) {
                writes.add(node(spec, group, nodeIndex++, kubernetesVersion, now));
            }
        }
        for (StorageClassSpec storageClass : spec.storageClasses()) {
            writes.add(storageClass(storageClass, now));
            writes.add(capacity(storageClass, now));
        }
        return writes;
    }

    private static Write node(
            SimulatedMemberSpec plan,
            NodeGroup group,
            int nodeIndex,
            String kubernetesVersion,
            Instant now) {
        String name = plan.name() + "-node-" + nodeIndex;
        String zone = plan.zones().get(nodeIndex % plan.zones().size());
        ObjectNode node = ControllerWrites.newObject("v1", "Node", Namespace.NONE, name, now);
        ObjectNode labels = node.withObject("/metadata").putObject("labels");
        labels.put("kubernetes.io/hostname", name)
                .put("kubernetes.io/os", "linux")
                .put("kubernetes.io/arch", "amd64")
                .put("node.kubernetes.io/instance-type", group.instanceType())
                .put("topology.kubernetes.io/region", plan.location().region())
                .put("topology.kubernetes.io/zone", zone);
        ObjectNode spec = node.putObject("spec");
        spec.put("podCIDR", plan.podCidrPrefix() + "." + nodeIndex + ".0/24");
        spec.put(
                "providerID",
                plan.location().provider() + "://" + plan.location().region() + "/" + name);
        ObjectNode status = node.putObject("status");
        status.set("capacity", Json.tree(group.capacity()));
        status.set("allocatable", Json.tree(group.allocatable()));
        status.putArray("addresses")
                .addObject()
                .put("type", "InternalIP")
                .put("address", plan.podCidrPrefix() + "." + nodeIndex + ".1");
        status.withArray("addresses").addObject().put("type", "Hostname").put("address", name);
        for (String pressure : new String[] {"MemoryPressure", "DiskPressure", "PIDPressure"}) {
            PodFields.setCondition(status, pressure, false, "KubeletHasSufficient", "", now);
        }
        PodFields.setCondition(status, "Ready", true, "KubeletReady", "kubelet is simulated", now);
        status.putObject("nodeInfo")
                .put("kubeletVersion", kubernetesVersion)
                .put("kubeProxyVersion", kubernetesVersion)
                .put("operatingSystem", "linux")
                .put("architecture", "amd64")
                .put("osImage", "Portolan simulator")
                .put("kernelVersion", "simulated")
                .put("containerRuntimeVersion", "simulator://1");
        return ControllerWrites.create(ResourceType.NODES, node);
    }

    private static Write storageClass(StorageClassSpec spec, Instant now) {
        ObjectNode storageClass =
                ControllerWrites.newObject(
                        "storage.k8s.io/v1", "StorageClass", Namespace.NONE, spec.name(), now);
        if (spec.isDefault()) {
            storageClass
                    .withObject("/metadata")
                    .putObject("annotations")
                    .put("storageclass.kubernetes.io/is-default-class", "true");
        }
        storageClass
                .put("provisioner", spec.provisioner())
                .put("reclaimPolicy", spec.retain() ? "Retain" : "Delete")
                .put("volumeBindingMode", "Immediate")
                .put("allowVolumeExpansion", true);
        return ControllerWrites.create(ResourceType.STORAGE_CLASSES, storageClass);
    }

    private static Write capacity(StorageClassSpec spec, Instant now) {
        ObjectNode capacity =
                ControllerWrites.newObject(
                        "storage.k8s.io/v1",
                        "CSIStorageCapacity",
                        Namespace.of("kube-system"),
                        "simulated-" + spec.name(),
                        now);
        capacity.put("storageClassName", spec.name()).put("capacity", spec.capacity().toString());
        return ControllerWrites.create(VolumeController.CAPACITIES, capacity);
    }
}
