package dev.portolan.api.validation;

import dev.portolan.api.patch.EmbeddedJson;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The checks of ConfigMaps, Secrets, quotas, limit ranges, APIServices and RBAC objects. */
final class ConfigurationChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "configMapData",
                    ConfigurationChecks::configMapData,
                    "apiService",
                    ConfigurationChecks::apiService,
                    "secretData",
                    ConfigurationChecks::secretData,
                    "quotaLimits",
                    ConfigurationChecks::quotaLimits,
                    "limitRangeItem",
                    ConfigurationChecks::limitRangeItem,
                    "namespacedRule",
                    rule -> policyRule(rule, true),
                    "clusterRule",
                    rule -> policyRule(rule, false),
                    "clusterSubject",
                    ConfigurationChecks::clusterSubject);

    private static final int MAX_DATA_BYTES = 1024 * 1024;
    private static final Map<String, List<String>> KEYS_BY_SECRET_TYPE =
            Map.of(
                    "kubernetes.io/tls", List.of("tls.crt", "tls.key"),
                    "kubernetes.io/ssh-auth", List.of("ssh-privatekey"),
                    "kubernetes.io/dockercfg", List.of(".dockercfg"),
                    "kubernetes.io/dockerconfigjson", List.of(".dockerconfigjson"));
    private static final Set<String> COUNTED_RESOURCES =
            Set.of(
                    "pods",
                    "services",
                    "replicationcontrollers",
                    "resourcequotas",
                    "secrets",
                    "configmaps",
                    "persistentvolumeclaims",
                    "services.nodeports",
                    "services.loadbalancers");
    private static final Pattern MEASURED_RESOURCE =
            Pattern.compile(
                    "(requests\\.|limits\\.)?(cpu|memory|ephemeral-storage|hugepages-.*)|requests\\.storage");

    private ConfigurationChecks() {}

    private static void apiService(Field service) {
        String name = service.get("spec.version").text() + "." + service.get("spec.group").text();
        if (!service.get("metadata.name").is(name)) {
            service.get("metadata.name").invalid("must be the version and the group: " + name);
        }
    }

    private static void configMapData(Field configMap) {
        Field data = configMap.get("data");
        Field binary = configMap.get("binaryData");
        long bytes = checkKeys(binary);
        for (String key : data.keys()) {
            TextFormat.CONFIG_KEY.check(data.key(key).withText(key));
            if (binary.has(key)) {
                data.key(key).withText(key).invalid("duplicate of key present in binaryData");
            }
            bytes += data.key(key).text().getBytes(StandardCharsets.UTF_8).length;
        }
        if (bytes > MAX_DATA_BYTES) {
            configMap.key("").tooLong(MAX_DATA_BYTES);
        }
        immutableData(configMap);
    }

    /** Checks the keys of a map of Base64 values, and returns the size of the decoded values. */
    private static long checkKeys(Field data) {
        long bytes = 0;
        for (String key : data.keys()) {
            TextFormat.CONFIG_KEY.check(data.key(key).withText(key));
            String encoded = data.key(key).text();
            bytes +=
                    encoded.length() / 4 * 3L
                            - (encoded.endsWith("==") ? 2 : encoded.endsWith("=") ? 1 : 0);
        }
        return bytes;
    }

    private static void immutableData(Field object) {
        if (object.old().path("immutable").asBoolean()) {
            Stream.of("immutable", "data", "binaryData")
                    .map(object::get)
                    .filter(Field::isChanged)
                    .forEach(
                            field -> field.forbidden("field is immutable when `immutable` is set"));
        }
    }

    /** No message shows a value, because messages reach logs. */
    private static void secretData(Field secret) {
        Field data = secret.get("data");
        if (checkKeys(data) > MAX_DATA_BYTES) {
            data.tooLong(MAX_DATA_BYTES);
        }
        immutableData(secret);
        String type = secret.get("type").text();
        for (String key : KEYS_BY_SECRET_TYPE.getOrDefault(type, List.of())) {
            if (!data.has(key) || (key.equals("ssh-privatekey") && data.key(key).isEmpty())) {
                data.key(key).required("");
            } else if (key.startsWith(".docker") && !isJsonObject(data.key(key).text())) {
                data.key(key)
                        .withText("<secret contents redacted>")
                        .invalid("must be a JSON object");
            }
        }
        if (type.equals("kubernetes.io/basic-auth")
                && !data.has("username")
                && !data.has("password")) {
            data.key("username").required("");
            data.key("password").required("");
        }
        Field account =
                secret.get("metadata.annotations").key("kubernetes.io/service-account.name");
        if (type.equals("kubernetes.io/service-account-token") && account.isEmpty()) {
            account.required("");
        }
    }

    private static boolean isJsonObject(String base64) {
        return EmbeddedJson.parse(
                        new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8))
                .isObject();
    }

    private static void quotaLimits(Field limits) {
        for (String name : limits.keys()) {
            Field limit = limits.key(name);
            boolean isCounted = COUNTED_RESOURCES.contains(name);
            TextFormat.QUALIFIED_NAME.check(limit.withText(name));
            if (!name.contains("/") && !isCounted && !MEASURED_RESOURCE.matcher(name).matches()) {
                limit.withText(name).invalid("must be a standard resource for quota");
            }
            ValueRules.nonNegative(limit);
            if ((isCounted || name.startsWith("count/")) && !ContainerChecks.isWhole(limit)) {
                limit.invalid("must be an integer");
            }
        }
    }

    private static void limitRangeItem(Field item) {
        Field type = item.get("type");
        TextFormat.QUALIFIED_NAME.check(type);
        if (type.is("Pod")) {
            item.forbidAll(
                    List.of("default", "defaultRequest"),
                    "may not be specified when `type` is 'Pod'");
        } else if (type.is("PersistentVolumeClaim")) {
            if (!item.get("min").has("storage") && !item.get("max").has("storage")) {
                item.get("limits")
                        .required(
                                "either minimum or maximum storage value is required, but neither"
                                        + " was provided");
            }
        } else if (!type.is("Container") && !type.text().contains("/")) {
            type.invalid("must be a standard limit type or fully qualified");
        }
        requireOrder(item, "min", "max", "min");
        requireOrder(item, "min", "defaultRequest", "defaultRequest");
        requireOrder(item, "defaultRequest", "max", "defaultRequest");
        requireOrder(item, "defaultRequest", "default", "defaultRequest");
        requireOrder(item, "min", "default", "default");
        requireOrder(item, "default", "max", "default");
    }

    private static void requireOrder(Field item, String lower, String upper, String blamed) {
        for (String name : item.get(lower).keys()) {
            Field high = item.get(upper).key(name);
            if (high.isPresent()
                    && item.get(lower).key(name).quantity().compareTo(high.quantity()) > 0) {
                item.get(blamed)
                        .key(name)
                        .invalid(lower + " value is greater than " + upper + " value");
            }
        }
    }

    private static void policyRule(Field rule, boolean namespaced) {
        Field urls = rule.get("nonResourceURLs");
        if (!urls.isPresent()) {
            Stream.of("apiGroups", "resources")
                    .map(rule::get)
                    .filter(Field::isEmpty)
                    .forEach(list -> list.required("resource rules must supply at least one item"));
        } else if (namespaced) {
            urls.invalid("namespaced rules cannot apply to non-resource URLs");
        } else if (rule.has("apiGroups") || rule.has("resources") || rule.has("resourceNames")) {
            urls.invalid("rules cannot apply to both regular resources and non-resource URLs");
        }
    }

    private static void clusterSubject(Field subject) {
        if (subject.get("kind").is("ServiceAccount") && !subject.has("namespace")) {
            subject.get("namespace").required("");
        }
    }
}
