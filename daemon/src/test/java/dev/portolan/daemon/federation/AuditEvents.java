package dev.portolan.daemon.federation;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Reads audit logs in a form that tests can compare. */
final class AuditEvents {
    private AuditEvents() {}

    static String summary(Document event) {
        return "%s %s %s/%s %s"
                .formatted(
                        event.text("user", "username"),
                        event.text("verb"),
                        event.text("objectRef", "resource"),
                        event.text("objectRef", "name"),
                        event.text("responseStatus", "code"));
    }

    static String callerAndStatus(Document event) {
        return "%s>%s %s"
                .formatted(
                        event.text("user", "username"),
                        event.text("impersonatedUser", "username"),
                        event.text("responseStatus", "code"));
    }

    /**
     * Returns the logged events of these responses, matched by {@code Audit-Id} and normalized so
     * that Portolan's can be compared with kube-apiserver's.
     */
    static List<Document> comparable(Path log, List<HttpResponse<String>> responses)
            throws IOException {
        List<Document> events = read(log);
        return responses.stream()
                .flatMap(response -> response.headers().allValues("Audit-Id").stream())
                .flatMap(id -> events.stream().filter(event -> event.text("auditID").equals(id)))
                .map(event -> event.edit(AuditEvents::normalize))
                .toList();
    }

    /**
     * Masks values that differ between runs, and removes the fields that Portolan does not write.
     */
    private static void normalize(ObjectNode event) {
        for (String field : List.of("auditID", "requestReceivedTimestamp", "stageTimestamp")) {
            event.put(field, event.path(field).asText().replaceAll("[0-9a-f]", "0"));
        }
        Map.of(
                        "user",
                        List.of("username", "groups"),
                        "annotations",
                        List.of("authorization.k8s.io/decision"),
                        "responseStatus",
                        List.of("metadata", "code", "reason"),
                        "requestObject",
                        List.of("kind", "data"),
                        "responseObject",
                        List.of("kind", "data"))
                .forEach((field, kept) -> {
                    if (event.get(field) instanceof ObjectNode part
                            && part.retain(kept).isEmpty()) {
                        event.remove(field);
                    }
                });
    }

    static List<Document> read(Path file) throws IOException {
        String text = Files.readString(file);
        return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Document::parse).toList();
    }
}
