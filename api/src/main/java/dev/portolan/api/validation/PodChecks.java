package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.workload.DuplicateEntries;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The checks of a pod that span its containers, volumes and settings. */
final class PodChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "podUpdate",
                    PodChecks::podUpdate,
                    "containerNames",
                    PodChecks::containerNames,
                    "volumeReferences",
                    PodChecks::volumeReferences,
                    "hostPorts",
                    PodChecks::hostPorts,
                    "repeatedPorts",
                    PodChecks::repeatedPorts,
                    "initContainers",
                    PodChecks::initContainers,
                    "hostNamespaces",
                    PodChecks::hostNamespaces,
                    "operatingSystem",
                    PodChecks::operatingSystem,
                    "sleepAction",
                    PodChecks::sleepAction,
                    "podWarnings",
                    PodWarnings::check);

    private static final List<String> WINDOWS_SETTINGS = List.of("windowsOptions");
    private static final List<String> LINUX_POD_SETTINGS =
            List.of(
                    "appArmorProfile",
                    "seLinuxOptions",
                    "seccompProfile",
                    "fsGroup",
                    "fsGroupChangePolicy",
                    "sysctls",
                    "runAsUser",
                    "runAsGroup",
                    "supplementalGroups",
                    "supplementalGroupsPolicy");
    private static final List<String> LINUX_CONTAINER_SETTINGS =
            List.of(
                    "appArmorProfile",
                    "seLinuxOptions",
                    "seccompProfile",
                    "capabilities",
                    "readOnlyRootFilesystem",
                    "privileged",
                    "allowPrivilegeEscalation",
                    "procMount",
                    "runAsUser",
                    "runAsGroup");

    private PodChecks() {}

    /** Returns the containers, and then the init containers. */
    static List<Field> containers(Field spec) {
        List<Field> containers = spec.get("containers").items();
        containers.addAll(spec.get("initContainers").items());
        return containers;
    }

    private static void podUpdate(Field pod) {
        Field spec = pod.get("spec");
        for (Field container : containers(spec)) {
            Field image = container.get("image");
            if (!image.is(image.text().strip())) {
                image.invalid("must not have leading or trailing whitespace");
            }
        }
        if (!spec.isChanged()) {
            return;
        }
        for (String list : List.of("containers", "initContainers")) {
            if (spec.get(list).value().size() != spec.get(list).old().size()) {
                spec.get(list).forbidden("pod updates may not add or remove containers");
                return;
            }
        }
        Field deadline = spec.get("activeDeadlineSeconds");
        if (deadline.old().isNumber()
                && (!deadline.isPresent() || deadline.number() > deadline.old().asLong())) {
            deadline.invalid("must be less than or equal to previous value");
        }
        Field tolerations = spec.get("tolerations");
        if (!tolerationKeys(tolerations.value()).containsAll(tolerationKeys(tolerations.old()))) {
            tolerations.forbidden(
                    "existing toleration can not be modified except its tolerationSeconds");
        }
        if (!fixedPart(spec.value()).equals(fixedPart(spec.old()))) {
            spec.forbidden(
                    "pod updates may not change fields other than"
                        + " `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations`"
                        + " (only additions to existing tolerations)");
        }
    }

    private static Set<String> tolerationKeys(JsonNode tolerations) {
        return tolerations
                .valueStream()
                .map(SchedulingChecks::tolerationKey)
                .collect(Collectors.toSet());
    }

    private static JsonNode fixedPart(JsonNode spec) {
        ObjectNode fixed = spec.deepCopy();
        fixed.remove(List.of("activeDeadlineSeconds", "tolerations", "schedulingGates"));
        for (String list : List.of("containers", "initContainers")) {
            fixed.path(list).forEach(container -> ((ObjectNode) container).remove("image"));
        }
        return fixed;
    }

    private static void containerNames(Field spec) {
        Set<String> names = new HashSet<>();
        for (Field container : containers(spec)) {
            if (!names.add(container.get("name").text())) {
                container.get("name").duplicate();
            }
        }
    }

    private static void volumeReferences(Field spec) {
        Map<String, Boolean> isClaim = new HashMap<>();
        for (Field volume : spec.get("volumes").items()) {
            // As in Kubernetes, an invalid volume cannot be mounted.
            if (!volume.hasErrors()) {
                isClaim.put(
                        volume.get("name").text(),
                        volume.has("persistentVolumeClaim") || volume.has("ephemeral"));
            }
        }
        // The pods of a StatefulSet also get a volume for each claim template.
        for (Field claim : spec.root().get("spec.volumeClaimTemplates").items()) {
            isClaim.put(claim.get("metadata.name").text(), true);
        }
        for (Field container : containers(spec)) {
            for (Field mount : container.get("volumeMounts").items()) {
                if (!isClaim.containsKey(mount.get("name").text())) {
                    mount.get("name").notFound();
                }
                if (mount.get("mountPropagation").is("Bidirectional")
                        && !container.get("securityContext.privileged").is("true")) {
                    mount.parent()
                            .get("mountPropagation")
                            .forbidden(
                                    "Bidirectional mount propagation is available only to"
                                            + " privileged containers");
                }
            }
            for (Field device : container.get("volumeDevices").items()) {
                Field name = device.get("name");
                if (!isClaim.containsKey(name.text())) {
                    name.notFound();
                } else if (!isClaim.getOrDefault(name.text(), false)) {
                    name.invalid(
                            "can only use volume source type of PersistentVolumeClaim or Ephemeral"
                                    + " for block mode");
                }
            }
        }
    }

    private static void hostPorts(Field spec) {
        Set<String> taken = new HashSet<>();
        for (Field container : spec.get("containers").items()) {
            for (Field port : container.get("ports").items()) {
                Field hostPort = port.get("hostPort");
                if (!hostPort.isPresent()) {
                    continue;
                }
                String protocol = port.get("protocol").text();
                String binding = protocol + "/" + port.get("hostIP").text() + "/" + hostPort.text();
                if (!taken.add(binding)) {
                    hostPort.withText(binding).duplicate();
                }
                if (spec.get("hostNetwork").is("true")
                        && hostPort.number() != port.get("containerPort").number()) {
                    hostPort.invalid("must match `containerPort` when `hostNetwork` is true");
                }
            }
        }
    }

    private static void initContainers(Field spec) {
        for (Field container : spec.get("initContainers").items()) {
            if (container.get("restartPolicy").is("Always")) {
                continue;
            }
            container.forbidAll(
                    List.of("lifecycle", "livenessProbe", "readinessProbe", "startupProbe"),
                    "may not be set for init containers without restartPolicy=Always");
        }
    }

    private static void hostNamespaces(Field spec) {
        if (spec.has("hostPID") && spec.get("shareProcessNamespace").is("true")) {
            spec.get("shareProcessNamespace")
                    .at(spec.get("securityContext.shareProcessNamespace"))
                    .invalid("ShareProcessNamespace and HostPID cannot both be enabled");
        }
        if (spec.get("hostUsers").is("false")) {
            spec.forbidAll(
                    List.of("hostNetwork", "hostPID", "hostIPC"), "when `hostUsers` is false");
        }
    }

    private static void operatingSystem(Field spec) {
        String system = spec.get("os.name").text();
        if (system.equals("linux")) {
            forbidSettings(spec, system, WINDOWS_SETTINGS, WINDOWS_SETTINGS);
        } else if (system.equals("windows")) {
            forbidSettings(spec, system, LINUX_POD_SETTINGS, LINUX_CONTAINER_SETTINGS);
        }
    }

    private static void forbidSettings(
            Field spec, String system, List<String> ofPod, List<String> ofContainers) {
        String detail = "cannot be set for a " + system + " pod";
        spec.get("securityContext").forbidAll(ofPod, detail);
        for (Field container : containers(spec)) {
            container.get("securityContext").forbidAll(ofContainers, detail);
        }
    }

    private static void sleepAction(Field sleep) {
        Field container = sleep.parent().parent().parent();
        long gracePeriod =
                container.parent().parent().get("terminationGracePeriodSeconds").number();
        ValueRules.between(sleep.get("seconds").at(sleep), 0, gracePeriod);
    }

    /** Refuses what Kubernetes accepts with a warning, but no member would take from Portolan. */
    private static void repeatedPorts(Field spec) {
        for (String list : List.of("initContainers", "containers")) {
            for (Field container : spec.get(list).items()) {
                Field ports = container.get("ports");
                for (String port : DuplicateEntries.unresolvablePorts(ports.value())) {
                    ports.forbidden(
                            "port "
                                    + port
                                    + " has too many names or host ports for the server-side apply"
                                    + " by which members receive it; keep at most two entries for a"
                                    + " TCP port, and one for any other");
                }
            }
        }
    }
}
