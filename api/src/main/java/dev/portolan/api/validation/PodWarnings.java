package dev.portolan.api.validation;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.workload.DuplicateEntries;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** The warnings about a pod or pod template that is valid, but probably not what was meant. */
final class PodWarnings {
    /** The deprecated node labels, and their replacements. */
    static final Map<String, String> RENAMED_NODE_LABELS =
            Map.of(
                    "beta.kubernetes.io/arch", "kubernetes.io/arch",
                    "beta.kubernetes.io/os", "kubernetes.io/os",
                    "failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region",
                    "failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone",
                    "beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type");

    private static final Map<String, String> REMOVED_VOLUME_TYPES =
            Map.of(
                    "photonPersistentDisk", "deprecated in v1.11, non-functional in v1.16+",
                    "gitRepo", "deprecated in v1.11, and disabled by default in v1.33+",
                    "scaleIO", "deprecated in v1.16, non-functional in v1.22+",
                    "flocker", "deprecated in v1.22, non-functional in v1.25+",
                    "storageos", "deprecated in v1.22, non-functional in v1.25+",
                    "quobyte", "deprecated in v1.22, non-functional in v1.25+",
                    "glusterfs", "deprecated in v1.25, non-functional in v1.26+",
                    "cephfs", "deprecated in v1.28, non-functional in v1.31+",
                    "rbd", "deprecated in v1.28, non-functional in v1.31+");

    /** Each earlier port with the same number gets a warning; this bounds the quadratic work. */
    private static final int MAX_COMPARED_PORTS = 8;

    private static final int MAX_COMPARED_FILES = 32;
    private static final int MAX_NAMES_LENGTH = 400;
    private static final String LABEL_VALUE = "(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?";

    private PodWarnings() {}

    static void check(Field spec) {
        Field selector = spec.get("nodeSelector");
        for (String key : selector.keys()) {
            deprecation(key).ifPresent(selector.key(key)::warn);
        }
        spec.get("volumes").items().forEach(PodWarnings::volume);
        ValueRules.repeated(spec.get("hostAliases"), "ip")
                .forEach(ip -> ip.warn("duplicate ip " + ip.value()));
        pullSecrets(spec.get("imagePullSecrets"));
        if (spec.get("terminationGracePeriodSeconds").number() < 0) {
            spec.get("terminationGracePeriodSeconds")
                    .warn("must be >= 0; negative values are invalid and will be treated as 1");
        }
        affinity(spec);
        Map<String, List<Field>> ports = new HashMap<>();
        List<Field> containers = spec.get("initContainers").items();
        containers.addAll(spec.get("containers").items());
        for (Field container : containers) {
            environment(container.get("env"));
            fractionalBytes(container.get("resources.limits"));
            fractionalBytes(container.get("resources.requests"));
            container.get("ports").items().forEach(port -> port(port, ports));
        }
    }

    private static void volume(Field volume) {
        String name = abbreviate("volume " + volume.get("name").value());
        for (String type : volume.keys()) {
            Optional.ofNullable(REMOVED_VOLUME_TYPES.get(type)).ifPresent(volume.get(type)::warn);
        }
        List<VolumeFile> projected = new ArrayList<>();
        for (Field source : volume.get("projected.sources").items()) {
            if (source.value().isEmpty()) {
                volume.warnPlainly(name + " (Projected) has no sources provided");
            }
            forEachFile(
                    source,
                    (origin, path) ->
                            addFile(
                                    projected,
                                    new VolumeFile(path, " (" + origin + ")"),
                                    name + " (Projected)"));
        }
        List<VolumeFile> files = new ArrayList<>();
        forEachFile(
                volume,
                (origin, path) ->
                        addFile(files, new VolumeFile(path, ""), name + " (" + origin + ")"));
    }

    /** Passes the origin and the path of each file in a volume or in a projected source. */
    private static void forEachFile(Field source, BiConsumer<String, Field> action) {
        Field secret = source.get(source.has("name") ? "secret.secretName" : "secret.name");
        Map.of(
                        "configMap",
                        "ConfigMap " + source.get("configMap.name").value(),
                        "secret",
                        "Secret " + secret.value(),
                        "downwardAPI",
                        "DownwardAPI")
                .forEach((type, origin) ->
                        source.get(type)
                                .get("items")
                                .items()
                                .forEach(item ->
                                        action.accept(abbreviate(origin), item.get("path"))));
        if (source.has("serviceAccountToken")) {
            action.accept("ServiceAccountToken", source.get("serviceAccountToken.path"));
        }
    }

    private record VolumeFile(Field path, String origin) {
        boolean contains(VolumeFile other) {
            return (other.path.text() + "/").startsWith(path.text() + "/");
        }

        String describe() {
            return abbreviate(path.value().toString()) + origin;
        }
    }

    private static void addFile(List<VolumeFile> earlier, VolumeFile file, String volume) {
        for (VolumeFile other : earlier) {
            if (file.contains(other) || other.contains(file)) {
                file.path()
                        .warnPlainly(
                                volume
                                        + ": overlapping paths: "
                                        + file.describe()
                                        + " with "
                                        + other.describe());
            }
        }
        if (earlier.size() < MAX_COMPARED_FILES
                && file.path().text().length() <= MAX_NAMES_LENGTH) {
            earlier.add(file);
        }
    }

    /** Each warning repeats the names, which can be as long as the request. */
    private static String abbreviate(String name) {
        return MessageText.abbreviate(name, MAX_NAMES_LENGTH);
    }

    static void nodeLabel(Field key) {
        deprecation(key.text()).ifPresent(advice -> key.warn(key.text() + " is " + advice));
    }

    private static Optional<String> deprecation(String label) {
        return Optional.ofNullable(RENAMED_NODE_LABELS.get(label))
                .map(name ->
                        "deprecated since v1.%d; use \"%s\" instead"
                                .formatted(name.startsWith("kubernetes.io/") ? 14 : 17, name));
    }

    static void labelValue(Field value) {
        String prefix = abbreviate(value.text()) + " is invalid, ";
        if (value.text().length() > 63) {
            value.warn(prefix + "must be no more than 63 characters");
        }
        if (!value.text().matches(LABEL_VALUE)) {
            value.warn(
                    prefix
                            + "a valid label must be an empty string or consist of alphanumeric"
                            + " characters, '-', '_' or '.', and must start and end with an"
                            + " alphanumeric character (e.g. 'MyValue',  or 'my_value',  or"
                            + " '12345', regex used for validation is '"
                            + LABEL_VALUE
                            + "')");
        }
    }

    private static void pullSecrets(Field secrets) {
        ValueRules.repeated(secrets, "name")
                .forEach(name -> name.warn("duplicate name " + name.value()));
        for (Field secret : secrets.items()) {
            if (secret.get("name").isEmpty()) {
                secret.get("name").warn("invalid empty name \"\"");
            }
        }
    }

    private static void affinity(Field spec) {
        List<Field> terms = spec.get("topologySpreadConstraints").items();
        for (String type : List.of("podAffinity", "podAntiAffinity")) {
            Field rules = spec.get("affinity").get(type);
            terms.addAll(rules.get("requiredDuringSchedulingIgnoredDuringExecution").items());
            rules.get("preferredDuringSchedulingIgnoredDuringExecution")
                    .items()
                    .forEach(weighted -> terms.add(weighted.get("podAffinityTerm")));
        }
        for (Field term : terms) {
            if (!term.has("labelSelector")) {
                term.get("labelSelector").warn("a null labelSelector results in matching no pod");
            }
        }
    }

    /** A redefinition is deliberate if it, or a variable since the earlier one, refers to it. */
    private static void environment(Field variables) {
        Set<String> unused = new HashSet<>();
        for (Field variable : variables.items()) {
            DuplicateEntries.references(variable.get("value").text()).forEach(unused::remove);
            if (!unused.add(variable.get("name").text())) {
                variable.warn(
                        "hides previous definition of "
                                + variable.get("name").value()
                                + ", which may be dropped when using apply");
            }
        }
    }

    static void fractionalBytes(Field resources) {
        for (String name : List.of("memory", "ephemeral-storage", "storage")) {
            Field amount = resources.key(name);
            if (amount.isPresent() && !ContainerChecks.isWhole(amount)) {
                amount.warn(
                        "fractional byte value "
                                + amount.value()
                                + " is invalid, must be an integer");
            }
        }
    }

    private static void port(Field port, Map<String, List<Field>> seen) {
        if (port.has("hostIP") && !port.has("hostPort")) {
            port.warn("hostIP set without hostPort: " + describe(port));
        }
        List<Field> others =
                seen.computeIfAbsent(
                        port.get("containerPort").text() + "/" + port.get("protocol").text(),
                        _ -> new ArrayList<>());
        for (Field other : others) {
            boolean sameAddress = port.get("hostIP").is(other.get("hostIP").text());
            boolean samePort = port.get("hostPort").number() == other.get("hostPort").number();
            if (sameAddress && samePort) {
                port.warn("duplicate port definition with " + other.path());
            } else if (!port.has("hostPort") || !other.has("hostPort")) {
                port.warn("overlapping port definition with " + other.path());
            } else if (samePort && port.has("hostIP") != other.has("hostIP")) {
                port.warn("dangerously ambiguous port definition with " + other.path());
            }
        }
        if (others.size() < MAX_COMPARED_PORTS) {
            others.add(port);
        }
    }

    private static String describe(Field port) {
        return "{Name:%s HostPort:0 ContainerPort:%s Protocol:%s HostIP:%s}"
                .formatted(
                        port.get("name").text(),
                        port.get("containerPort").text(),
                        port.get("protocol").text(),
                        port.get("hostIP").text());
    }
}
