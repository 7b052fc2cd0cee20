package dev.portolan.api.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

/** A kind whose {@code spec.size} of v1 is {@code spec.count} in v2, and its conversion. */
public final class GadgetConversion {
    public static final ResourceType TYPE = new ResourceType("convert.example.com", "gadgets");

    private static final String VERSION =
            """
            {"name": "%1$s", "served": true, "storage": %3$s,
             "selectableFields": [{"jsonPath": ".spec.%2$s"}],
             "subresources": {"scale": {"specReplicasPath": ".spec.%2$s", "statusReplicasPath": ".status.n"}},
             "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": {"type": "object",
               "properties": {"%2$s": {"type": "integer"}, "note": {"type": "string"}}}}}}}
            """;

    private GadgetConversion() {}

    public static String definition(String storage, String clientConfig) {
        return """
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
         "metadata": {"name": "gadgets.convert.example.com"},
         "spec": {"group": "convert.example.com", "scope": "Namespaced",
           "names": {"plural": "gadgets", "kind": "Gadget"}, "versions": [%s, %s],
           "conversion": {"strategy": "Webhook",
             "webhook": {"conversionReviewVersions": ["v1"], "clientConfig": %s}}}}
        """
                .formatted(
                        VERSION.formatted("v1", "size", storage.equals("v1")),
                        VERSION.formatted("v2", "count", storage.equals("v2")),
                        clientConfig);
    }

    /** Answers a review. An object's {@code spec.note} can ask for a faulty answer. */
    public static Document answer(Document request) {
        ObjectNode review = request.mutableCopy();
        JsonNode asked = review.remove("request");
        String version = asked.path("desiredAPIVersion").asText();
        ObjectNode response = review.putObject("response").set("uid", asked.get("uid"));
        response.putObject("result").put("status", "Success");
        response.set("convertedObjects", asked.get("objects"));
        for (JsonNode item : asked.get("objects")) {
            ObjectNode object = ((ObjectNode) item).put("apiVersion", version);
            JsonNode count = object.at(version.endsWith("v1") ? "/spec/count" : "/spec/size");
            if (count.isInt()) {
                object.withObject("/spec")
                        .retain("note")
                        .set(version.endsWith("v1") ? "size" : "count", count);
            }
            switch (object.at("/spec/note").asText()) {
                case "fail" -> response.putObject("result").put("status", "Failure");
                case "drop" -> response.putArray("convertedObjects");
                case "uid" -> response.put("uid", "other");
                case "rename" -> object.withObject("/metadata").put("name", "other");
                case "version" -> object.put("apiVersion", "a/v7");
                case "label" -> object.withObject("/metadata/labels").put("converted", "yes");
                case "number" -> object.withObject("/metadata/labels").put("converted", 1);
                case "syntax" -> object.withObject("/metadata/labels").put("a b", "c");
                case "annotation" -> object.withObject("/metadata/annotations").put("a b", "c");
                case "bulk" ->
                        object.withObject("/metadata/annotations").put("a", "b".repeat(256 * 1024));
                case "control" ->
                        object.withObject("/metadata/annotations")
                                .put("portolan.dev/suspend", "true");
                case "forget" -> object.withObject("/spec").retain("note");
                case "priority" -> object.withObject("/spec").put("priorityClassName", "high");
                case "unknown" -> object.put("unknown", 1);
                case "finalizer" -> object.withArray("/metadata/finalizers").add("a.b/c");
                default -> {}
            }
        }
        return Document.wrap(review);
    }
}
