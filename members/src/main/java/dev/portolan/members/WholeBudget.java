package dev.portolan.members;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The record of a PodDisruptionBudget as its user wrote it, on a copy that enforces only a share. A
 * release needs it, because the template may be gone, and a share may never allow a disruption.
 */
public final class WholeBudget {
    /**
     * Annotation: the amount, and any policy for unhealthy pods, as in {@code
     * minAvailable=50%,AlwaysAllow}.
     */
    public static final String ANNOTATION = "portolan.dev/whole-budget";

    /** Matches only what a member accepts, so that a forged value cannot block a release. */
    private static final Pattern VALUE =
            Pattern.compile(
                    "(?<field>minAvailable|maxUnavailable)="
                            + "(?:(?<count>\\d{1,9})|(?<percent>100%|\\d{1,2}%))"
                            + "(?:,(?<policy>AlwaysAllow|IfHealthyBudget))?");

    private WholeBudget() {}

    /** Returns the annotation's value for a template that has an amount. */
    public static String describe(Document template) {
        String field =
                template.at("spec").hasNonNull("maxUnavailable")
                        ? "maxUnavailable"
                        : "minAvailable";
        String policy = template.text("spec", "unhealthyPodEvictionPolicy");
        return field
                + "="
                + template.at("spec", field).asText()
                + (policy.isEmpty() ? "" : "," + policy);
    }

    /** Returns the annotation's value; empty unless the object is a budget with a share. */
    public static String recordedOn(Document copy) {
        return copy.kind().equals("PodDisruptionBudget") && copy.apiVersion().startsWith("policy/")
                ? copy.text("metadata", "annotations", ANNOTATION)
                : "";
    }

    /** Adds to a JSON merge patch what replaces a copy's share with the whole budget. */
    static void putRestoration(Document copy, ObjectNode patch) {
        Matcher whole = VALUE.matcher(recordedOn(copy));
        if (!whole.matches()) {
            return;
        }
        patch.withObject("/metadata/annotations").putNull(ANNOTATION);
        ObjectNode spec =
                patch.withObject("/spec")
                        .putNull("minAvailable")
                        .putNull("maxUnavailable")
                        .put("unhealthyPodEvictionPolicy", whole.group("policy"));
        if (whole.group("count") == null) {
            spec.put(whole.group("field"), whole.group("percent"));
        } else {
            spec.put(whole.group("field"), Integer.parseInt(whole.group("count")));
        }
    }
}
