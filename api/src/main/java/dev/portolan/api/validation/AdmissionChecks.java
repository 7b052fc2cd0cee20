package dev.portolan.api.validation;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of admission policies, their bindings, and webhook configurations. */
final class AdmissionChecks {
    static final Map<String, Rule> BY_NAME =
            Map.ofEntries(
                    Map.entry("resourceRule", AdmissionChecks::resourceRule),
                    Map.entry("validatesOrAudits", AdmissionChecks::validatesOrAudits),
                    Map.entry("nameOrSelector", AdmissionChecks::nameOrSelector),
                    Map.entry("webhookUrl", AdmissionChecks::webhookUrl),
                    Map.entry("expression", AdmissionChecks::expression),
                    Map.entry("celIdentifier", AdmissionChecks::celIdentifier),
                    Map.entry("singleLine", AdmissionChecks::singleLine),
                    Map.entry("deniesOrWarns", AdmissionChecks::deniesOrWarns),
                    Map.entry("threeSegments", AdmissionChecks::threeSegments),
                    Map.entry("knownReviewVersion", AdmissionChecks::knownReviewVersion),
                    Map.entry("urlOrService", AdmissionChecks::urlOrService));

    private static final String WILDCARD = "*";
    private static final List<String> OPERATIONS =
            List.of(WILDCARD, "CONNECT", "CREATE", "DELETE", "UPDATE");

    private AdmissionChecks() {}

    private static Set<String> texts(Field list) {
        return list.items().stream().map(Field::text).collect(Collectors.toSet());
    }

    private static void resourceRule(Field rule) {
        for (String name : List.of("operations", "apiGroups", "apiVersions", "resources")) {
            Field list = rule.get(name);
            String wildcard = name.equals("resources") ? "*/*" : WILDCARD;
            if (list.isEmpty()) {
                list.required("");
            } else if (list.value().size() > 1 && texts(list).contains(wildcard)) {
                list.invalid("if '" + wildcard + "' is present, must not specify other " + name);
            }
        }
        rule.get("operations").items().forEach(item -> ValueRules.oneOfValues(item, OPERATIONS));
        Stream.of("apiVersions", "resources")
                .flatMap(name -> rule.get(name).items().stream())
                .filter(Field::isEmpty)
                .forEach(item -> item.required(""));
        ValueRules.oneOfValues(rule.get("scope"), List.of(WILDCARD, "Cluster", "Namespaced"));
        overlappingResources(rule.get("resources"));
    }

    /** As in Kubernetes, only a wildcard that comes first makes a later entry redundant. */
    private static void overlappingResources(Field resources) {
        Set<String> earlier = new HashSet<>();
        boolean endsWithPlainName = false;
        for (Field resource : resources.items()) {
            String text = resource.text();
            int slash = text.indexOf('/');
            if (slash >= 0) {
                String anySubresource = text.substring(0, slash) + "/*";
                for (String wildcard : List.of(anySubresource, WILDCARD + text.substring(slash))) {
                    if (earlier.contains(wildcard)) {
                        resource.invalid(
                                "if '" + wildcard + "' is present, must not specify " + text);
                    }
                }
            } else if (!text.isEmpty()) {
                endsWithPlainName = !text.equals(WILDCARD);
            }
            earlier.add(text);
        }
        if (endsWithPlainName && earlier.contains(WILDCARD)) {
            resources.invalid(
                    "if '*' is present, must not specify other resources without subresources");
        }
    }

    private static void expression(Field expression) {
        if (expression.text().isBlank()) {
            expression.required("expression is not specified");
        }
    }

    private static void celIdentifier(Field name) {
        if (!name.text().matches("[_a-zA-Z][_a-zA-Z0-9]*")) {
            name.invalid("must be a valid CEL identifier");
        }
    }

    private static void singleLine(Field text) {
        if (text.text().isBlank() || text.text().strip().contains("\n")) {
            text.invalid("must be one line that is not blank");
        }
    }

    private static void deniesOrWarns(Field actions) {
        if (texts(actions).containsAll(List.of("Deny", "Warn"))) {
            actions.invalid("must not contain both Deny and Warn");
        }
    }

    private static void threeSegments(Field name) {
        if (name.text().chars().filter(c -> c == '.').count() < 2) {
            name.invalid("should be a domain with at least three segments separated by dots");
        }
    }

    private static void knownReviewVersion(Field versions) {
        if (Collections.disjoint(texts(versions), Set.of("v1", "v1beta1"))) {
            versions.invalid("must include at least one of v1, v1beta1");
        }
    }

    private static void validatesOrAudits(Field spec) {
        List<Field> lists = List.of(spec.get("validations"), spec.get("auditAnnotations"));
        if (lists.stream().allMatch(Field::isEmpty)) {
            lists.forEach(list ->
                    list.required(
                            "validations or auditAnnotations must contain at least one item"));
        }
    }

    private static void nameOrSelector(Field reference) {
        if (reference.has("name") && reference.has("selector")) {
            reference.forbidAll(
                    List.of("name", "selector"), "name and selector are mutually exclusive");
        } else if (!reference.has("name") && !reference.has("selector")) {
            reference.required("one of name or selector must be specified");
        }
    }

    private static void urlOrService(Field config) {
        if (config.has("url") == config.has("service")) {
            config.required("exactly one of url or service is required");
        }
    }

    private static void webhookUrl(Field url) {
        try {
            var uri = new URI(url.text());
            if (!"https".equals(uri.getScheme())
                    || uri.getRawAuthority() == null
                    || uri.getRawAuthority().contains("@")
                    || uri.getRawQuery() != null
                    || uri.getRawFragment() != null) {
                url.invalid(
                        "must have the format https://host[/path], without a user, query or"
                                + " fragment");
            }
        } catch (URISyntaxException e) {
            url.required("url must be a valid URL: " + e.getReason());
        }
    }
}
