package dev.portolan.members.connect;

import com.google.common.base.Splitter;

import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Appends advice for the operator to the error messages of a member's API server. Pure. */
public final class RemediationHints {
    private static final String INSTALL_CRD =
            "install its CustomResourceDefinition in the member, or exclude the member in the"
                    + " policy";
    private static final String GRANT_PERMISSION =
            "to grant that, join the member again with --operators, or create a ClusterRole there"
                    + " with the label portolan.dev/aggregate-to-member: \"true\"";

    private static final String ALLOW_KIND = "to allow the kind, join with --operators";
    private static final String NEEDS = "Portolan needs ";

    private static final Pattern DENIED =
            Pattern.compile("cannot \\w+ resource \"([\\w.-]+)\" in API group \"([\\w.-]*)\"");
    private static final Pattern ESCALATION =
            Pattern.compile("(cluster)?role(binding)?s\\.rbac\\.authorization\\.k8s\\.io \"");

    /** A refused role lists all its rules, which would push the hint out of a stored message. */
    private static final int MAX_QUOTED_CHARACTERS = 700;

    private RemediationHints() {}

    /**
     * Replaces the general advice on a missing permission with the command that allows a custom
     * kind.
     */
    public static String forCustomKind(String message, ResourceType type) {
        // Server-side apply names the object even when it creates it, so resourceNames limits both
        // verbs.
        return message.replace(
                GRANT_PERMISSION,
                """
                %4$s, or run in the member: echo '{"apiVersion":"rbac.authorization.k8s.io/v1",\
                "kind":"ClusterRole","metadata":{"name":"portolan:%1$s",\
                "labels":{"portolan.dev/aggregate-to-member":"true"}},"rules":[\
                {"apiGroups":["%2$s"],"resources":["%3$s"],"verbs":["get","list","watch","create","patch","delete"]},\
                {"apiGroups":["apiextensions.k8s.io"],"resources":["customresourcedefinitions"],\
                "resourceNames":["%1$s"],"verbs":["create","patch"]}]}' | kubectl apply -f -\
                """
                        .formatted(type, type.group(), type.plural(), ALLOW_KIND));
    }

    /** Returns the server's message, followed by a hint if one is known. */
    public static String withHint(int httpCode, String message) {
        String quoted =
                isEscalation(message)
                        ? MessageText.abbreviate(message.replace('\n', ' '), MAX_QUOTED_CHARACTERS)
                        : message;
        return hintFor(httpCode, message).map(hint -> quoted + "; " + hint).orElse(message);
    }

    /**
     * Splits a message into the permissions that it asks for, and the rest. A refusal that names
     * the missing verbs is reduced to those, without the server's words and the remedy.
     *
     * @param message one or more hinted messages, joined by semicolons and possibly abbreviated
     */
    public static List<String> condense(String message) {
        List<String> needs = new ArrayList<>();
        List<String> rest = new ArrayList<>();
        for (String part : Splitter.on("; ").split(message)) {
            if (!needs.isEmpty() && part.endsWith("...") && message.endsWith(part)) {
                break; // The start of a further refusal.
            } else if (isMissingPermission(part) && !rest.isEmpty()) {
                rest.removeLast();
                needs.add(part);
            } else if (needs.isEmpty()
                    || !(part.equals(GRANT_PERMISSION) || part.startsWith(ALLOW_KIND))) {
                rest.add(part);
            }
        }
        if (!rest.isEmpty()) {
            needs.add(String.join("; ", rest));
        }
        return needs.stream().distinct().toList();
    }

    /** Returns true for a result of {@link #condense} that {@code join --operators} resolves. */
    public static boolean isMissingPermission(String part) {
        return part.startsWith(NEEDS);
    }

    /** Returns the message for a kind that the member's API does not have. */
    public static String notServed(String kind) {
        return "does not serve " + kind + "; " + INSTALL_CRD;
    }

    /** Admission and authorization share HTTP 403, so only the message tells them apart. */
    private static Optional<String> hintFor(int httpCode, String message) {
        if (message.contains("failed calling webhook")) {
            return Optional.of("repair the webhook in the member, or remove its configuration");
        }
        if (message.contains("admission webhook")
                || message.contains("ValidatingAdmissionPolicy")) {
            return Optional.of(
                    "change the manifest so that the member admits it, or exclude the member in the"
                            + " policy");
        }
        if (httpCode == 403 && (message.contains("User \"") || isEscalation(message))) {
            return Optional.of(
                    neededVerbs(message).map(verbs -> NEEDS + verbs + "; ").orElse("")
                            + GRANT_PERMISSION);
        }
        // Without bind, a binding is refused as not found until the member has its role.
        if (httpCode == 404 && message.contains("rolebindings.rbac.authorization.k8s.io \"")) {
            return Optional.of(
                    "the member lacks the role of this binding; select the role too, or grant"
                            + " Portolan the verb bind on it");
        }
        if (httpCode == 409 && message.startsWith("Apply failed with")) {
            return Optional.of(
                    "remove the field from the manifest, or annotate the object in the member with"
                            + " portolan.dev/adopt=true");
        }
        if (httpCode == 422) {
            return Optional.of(
                    message.contains("immutable")
                            ? "undo the change, or delete the object and create it again"
                            : "correct the manifest");
        }
        return Optional.empty();
    }

    private static boolean isEscalation(String message) {
        return message.contains("RBAC permissions")
                || message.contains("to use the aggregationRule");
    }

    /** Names all verbs that a kind needs, since the member names only the first that is missing. */
    private static Optional<String> neededVerbs(String message) {
        Matcher escalation = ESCALATION.matcher(message);
        if (isEscalation(message) && escalation.find()) {
            return verbToGrant(ResourceType.parse(escalation.group()).plural());
        }
        Matcher denied = DENIED.matcher(message);
        if (!denied.find()) {
            return Optional.empty();
        }
        var type = new ResourceType(denied.group(2), denied.group(1));
        String verbs =
                type.equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)
                        ? "get, list, watch, create and patch"
                        : "get, list, watch, create, patch and delete";
        return Optional.of(
                "the verbs "
                        + verbs
                        + " on "
                        + type
                        + verbToGrant(type.plural())
                                .filter(_ -> type.group().equals(ResourceType.ROLES.group()))
                                .map(verb -> ", and " + verb)
                                .orElse(""));
    }

    /** Returns the verb that it takes to grant permissions that one does not hold. */
    private static Optional<String> verbToGrant(String plural) {
        return switch (plural) {
            case "roles", "clusterroles" -> Optional.of("the verb escalate on " + plural);
            case "rolebindings" -> Optional.of("the verb bind on roles and clusterroles");
            case "clusterrolebindings" -> Optional.of("the verb bind on clusterroles");
            default -> Optional.empty();
        };
    }
}
