package dev.portolan.api.validation;

import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.LabelSyntax;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The checks of the workloads that keep pods running: their selectors and rollout settings. */
final class WorkloadChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "selectsTemplate", WorkloadChecks::selectsTemplate,
                    "daemonSelector", WorkloadChecks::daemonSelector,
                    "controllerSelector", WorkloadChecks::controllerSelector,
                    "runsForever", WorkloadChecks::runsForever,
                    "progressDeadline", WorkloadChecks::progressDeadline,
                    "deploymentRollout", WorkloadChecks::deploymentRollout,
                    "daemonRollout", WorkloadChecks::daemonRollout,
                    "claimNames", WorkloadChecks::claimNames,
                    "statefulSetUpdate", WorkloadChecks::statefulSetUpdate);

    private static final List<String> FIXED_STATEFUL_SET_FIELDS =
            List.of("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates");

    private WorkloadChecks() {}

    private static void selectsTemplate(Field spec) {
        Field selector = spec.get("selector");
        if (!selector.isPresent()) {
            selector.required("");
        } else if (!isWellFormed(selector)) {
            selector.invalid("invalid label selector");
            return;
        }
        daemonSelector(spec);
    }

    private static void daemonSelector(Field spec) {
        Field selector = spec.get("selector");
        if (selector.isPresent() && selector.value().isEmpty()) {
            selector.invalid("empty selector is invalid for a workload");
        }
        matchTemplate(spec, selector);
    }

    /** Requires that the template's labels satisfy a selector. An absent one selects nothing. */
    static void matchTemplate(Field spec, Field selector) {
        Field labels = spec.get("template.metadata.labels");
        if (!selector.isPresent() || (isWellFormed(selector) && !matches(selector, labels))) {
            labels.invalid("`selector` does not match template `labels`");
        }
    }

    private static boolean isWellFormed(Field selector) {
        Field labels = selector.get("matchLabels");
        return labels.keys().stream()
                        .allMatch(key ->
                                LabelSyntax.isKey(key)
                                        && LabelSyntax.isValue(labels.key(key).text()))
                && selector.get("matchExpressions").items().stream()
                        .allMatch(WorkloadChecks::isWellFormedRequirement);
    }

    private static boolean isWellFormedRequirement(Field requirement) {
        List<Field> values = requirement.get("values").items();
        return LabelSyntax.isKey(requirement.get("key").text())
                && values.stream().allMatch(value -> LabelSyntax.isValue(value.text()))
                && switch (requirement.get("operator").text()) {
                    case "In", "NotIn" -> !values.isEmpty();
                    case "Exists", "DoesNotExist" -> values.isEmpty();
                    default -> false;
                };
    }

    private static boolean matches(Field selector, Field labels) {
        Map<String, String> values = new HashMap<>();
        labels.keys().forEach(key -> values.put(key, labels.key(key).text()));
        return Json.read(selector.value(), LabelSelector.class).matches(values);
    }

    private static void controllerSelector(Field spec) {
        Field selector = spec.get("selector");
        Field labels = spec.get("template.metadata.labels");
        if (!selector.isPresent()) {
            selector.required("");
        }
        if (!spec.has("template")) {
            spec.get("template").required("");
        } else if (!selector.keys().stream()
                .allMatch(key -> selector.key(key).value().equals(labels.key(key).value()))) {
            labels.invalid("`selector` does not match template `labels`");
        }
    }

    private static void runsForever(Field spec) {
        Field pod = spec.get("template.spec");
        if (pod.isPresent()) {
            ValueRules.oneOfValues(pod.get("restartPolicy"), List.of("Always"));
        }
        if (pod.has("activeDeadlineSeconds")) {
            pod.get("activeDeadlineSeconds")
                    .forbidden("activeDeadlineSeconds is not supported for pods that restart");
        }
    }

    private static void progressDeadline(Field spec) {
        Field deadline = spec.get("progressDeadlineSeconds");
        if (deadline.number() <= spec.get("minReadySeconds").number()) {
            deadline.invalid("must be greater than minReadySeconds");
        }
    }

    private static void deploymentRollout(Field rollout) {
        long unavailable = ValueRules.countOrPercent(rollout.get("maxUnavailable"), 100);
        long surge = ValueRules.countOrPercent(rollout.get("maxSurge"), Integer.MAX_VALUE);
        if (unavailable == 0 && surge == 0) {
            rollout.get("maxUnavailable").invalid("may not be 0 when `maxSurge` is 0");
        }
    }

    private static void daemonRollout(Field rollout) {
        long unavailable = ValueRules.countOrPercent(rollout.get("maxUnavailable"), 100);
        long surge = ValueRules.countOrPercent(rollout.get("maxSurge"), 100);
        if (unavailable != 0 && surge != 0) {
            rollout.get("maxSurge").invalid("may not be set when maxUnavailable is non-zero");
        } else if (unavailable == 0 && surge == 0) {
            rollout.get("maxUnavailable").required("cannot be 0 when maxSurge is 0");
        }
    }

    /** Each claim template becomes a volume, under whose path Kubernetes reports a bad name. */
    private static void claimNames(Field spec) {
        List<Field> claims = spec.get("volumeClaimTemplates").items();
        for (int i = 0; i < claims.size(); i++) {
            Field volume = spec.get("template.spec.volumes").item(i);
            Field name = claims.get(i).get("metadata.name").at(volume.get("name"));
            if (name.isEmpty()) {
                name.required("the claim template needs a name");
                volume.get("persistentVolumeClaim.claimName").required("");
            } else {
                TextFormat.DNS_LABEL.check(name);
            }
        }
    }

    private static void statefulSetUpdate(Field spec) {
        if (FIXED_STATEFUL_SET_FIELDS.stream().anyMatch(name -> spec.get(name).isChanged())) {
            spec.forbidden(
                    "updates to statefulset spec for fields other than 'replicas', 'ordinals',"
                            + " 'template', 'updateStrategy', 'revisionHistoryLimit',"
                            + " 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are"
                            + " forbidden");
        }
        if (spec.get("revisionHistoryLimit").number() < 0) {
            spec.get("revisionHistoryLimit")
                    .warn(
                            "a negative value retains all historical revisions; a value >= 0 is"
                                    + " recommended");
        }
    }
}
