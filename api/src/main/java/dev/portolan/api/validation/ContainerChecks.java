package dev.portolan.api.validation;

import dev.portolan.model.workload.PodRequest;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The checks of a container's environment, resources and privileges. */
final class ContainerChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "envSource", ContainerChecks::envSource,
                    "envFromSource", ContainerChecks::envFromSource,
                    "envField", reference -> fieldReference(reference, ContainerChecks.ENV_FIELDS),
                    "containerResource", ContainerChecks::containerResource,
                    "containerResourceName", ContainerChecks::resourceName,
                    "resources", ContainerChecks::resources,
                    "podResources", ContainerChecks::podResources,
                    "privilegeEscalation", ContainerChecks::privilegeEscalation);

    static final List<String> VOLUME_FIELDS =
            List.of(
                    "metadata.annotations",
                    "metadata.labels",
                    "metadata.name",
                    "metadata.namespace",
                    "metadata.uid");
    private static final List<String> ENV_FIELDS =
            List.of(
                    "metadata.name",
                    "metadata.namespace",
                    "metadata.uid",
                    "spec.nodeName",
                    "spec.serviceAccountName",
                    "status.hostIP",
                    "status.hostIPs",
                    "status.podIP",
                    "status.podIPs");
    private static final List<String> RESOURCE_FIELDS =
            List.of(
                    "limits.cpu",
                    "limits.ephemeral-storage",
                    "limits.memory",
                    "requests.cpu",
                    "requests.ephemeral-storage",
                    "requests.memory");
    private static final Set<String> STANDARD_RESOURCES =
            Set.of("cpu", "memory", "ephemeral-storage");
    private static final Set<String> CPU_DIVISORS = Set.of("0", "1", "1m");
    private static final Pattern BYTE_DIVISOR = Pattern.compile("0|1(k|Ki|[MGTPE]i?)?");
    private static final Pattern SUBSCRIPT =
            Pattern.compile("metadata\\.(labels|annotations)\\['(.*)']");

    private ContainerChecks() {}

    private static void envSource(Field source) {
        if (source.value().isEmpty()) {
            source.invalid(
                    "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or"
                            + " `secretKeyRef`");
        } else if (source.parent().has("value")) {
            source.invalid("may not be specified when `value` is not empty");
        } else if (source.value().size() > 1) {
            source.invalid("may not have more than one field specified at a time");
        }
    }

    private static void envFromSource(Field source) {
        if (source.has("configMapRef") == source.has("secretRef")) {
            source.at(source.parent())
                    .invalid("must specify exactly one of: `configMapRef` or `secretRef`");
        }
    }

    static void fieldReference(Field reference, List<String> supported) {
        Field path = reference.get("fieldPath");
        Matcher subscript = SUBSCRIPT.matcher(path.text());
        if (path.isEmpty()) {
            path.required("");
        } else if (!reference.get("apiVersion").is("v1")) {
            path.invalid("error converting fieldPath: unsupported pod version");
        } else if (subscript.matches()) {
            (subscript.group(1).equals("labels")
                            ? TextFormat.QUALIFIED_NAME
                            : TextFormat.DRIVER_QUALIFIED_NAME)
                    .check(reference.withText(subscript.group(2)));
        } else if (ENV_FIELDS.contains(path.text()) || VOLUME_FIELDS.contains(path.text())) {
            ValueRules.oneOfValues(path, supported);
        } else {
            path.invalid("error converting fieldPath: field label not supported");
        }
    }

    static void containerResource(Field resource) {
        String name = resource.text();
        Field divisor = resource.parent().get("divisor");
        if (!RESOURCE_FIELDS.contains(name)
                && !name.startsWith("limits.hugepages-")
                && !name.startsWith("requests.hugepages-")) {
            resource.unsupported(RESOURCE_FIELDS);
        } else if (name.endsWith(".cpu")
                ? !CPU_DIVISORS.contains(divisor.text())
                : !BYTE_DIVISOR.matcher(divisor.text()).matches()) {
            divisor.invalid(
                    "must be one unit of the resource, such as 1m or 1 for CPU and 1Mi for memory");
        }
    }

    private static void resources(Field resources) {
        Field limits = resources.get("limits");
        Field requests = resources.get("requests");
        limits.keys().forEach(name -> amount(limits.key(name), name));
        for (String name : requests.keys()) {
            Field request = requests.key(name);
            Field limit = limits.key(name);
            amount(request, name);
            boolean canOvercommit = !isExtended(name) && !name.startsWith("hugepages-");
            if (!limit.isPresent()) {
                if (!canOvercommit) {
                    limits.required("Limit must be set for non overcommitable resources");
                }
            } else if (!canOvercommit && request.quantity().compareTo(limit.quantity()) != 0) {
                request.at(requests)
                        .invalid("must be equal to " + name + " limit of " + limit.text());
            } else if (request.quantity().compareTo(limit.quantity()) > 0) {
                String bound = name + " limit of " + limit.text();
                request.at(requests).invalid("must be less than or equal to " + bound);
            }
        }
    }

    /** Checks that the containers fit into the resources of their pod (KEP-2837). */
    private static void podResources(Field spec) {
        Field pod = spec.get("resources");
        for (String name : List.of("cpu", "memory")) {
            Field request = pod.get("requests").key(name);
            if (request.isPresent() && request.quantity().compareTo(requestedBy(spec, name)) < 0) {
                request.invalid("must be greater than or equal to the requests of the containers");
            }
            Field limit = pod.get("limits").key(name);
            List<Field> containers = limit.isPresent() ? spec.get("containers").items() : List.of();
            for (int i = 0; i < containers.size(); i++) {
                Field own = containers.get(i).get("resources.limits").key(name);
                if (own.isPresent() && own.quantity().compareTo(limit.quantity()) > 0) {
                    own.at(pod.get("containers").item(i).key(name).get("limits"))
                            .invalid(
                                    "must be less than or equal to the pod's limit of "
                                            + limit.text());
                }
            }
        }
    }

    /** Returns the most that a pod's containers request at one time. A limit is no request here. */
    private static BigDecimal requestedBy(Field spec, String resource) {
        return PodRequest.peak(
                spec.value(),
                container -> Field.quantityOf(container.at("/resources/requests").path(resource)),
                BigDecimal.ZERO,
                BigDecimal::add,
                BigDecimal::max);
    }

    private static void amount(Field amount, String name) {
        resourceName(amount.withText(name));
        ValueRules.nonNegative(amount);
        if (isExtended(name) && !isWhole(amount)) {
            amount.invalid("must be an integer");
        }
    }

    static void resourceName(Field name) {
        String text = name.text();
        if (STANDARD_RESOURCES.contains(text)) {
            return;
        }
        TextFormat.QUALIFIED_NAME.check(name);
        if (!text.contains("/") && !text.startsWith("hugepages-")) {
            name.invalid("must be a standard resource for containers");
        }
    }

    static boolean isExtended(String resource) {
        return resource.contains("/") && !resource.contains("kubernetes.io/");
    }

    static boolean isWhole(Field amount) {
        return amount.quantity().stripTrailingZeros().scale() <= 0;
    }

    private static void privilegeEscalation(Field context) {
        if (!context.get("allowPrivilegeEscalation").is("false")) {
            return;
        }
        if (context.get("privileged").is("true")) {
            context.invalid(
                    "cannot set `allowPrivilegeEscalation` to false and `privileged` to true");
        }
        if (context.get("capabilities.add").items().stream()
                .anyMatch(name -> name.is("CAP_SYS_ADMIN"))) {
            context.invalid(
                    "cannot set `allowPrivilegeEscalation` to false and `capabilities.Add`"
                            + " CAP_SYS_ADMIN");
        }
    }
}
