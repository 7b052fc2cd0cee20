package dev.portolan.members.connect;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends server-side apply requests as Portolan's field manager. */
final class ServerSideApplyRequests {
    private static final String QUERY =
            "?fieldManager=" + ManagedMetadata.FIELD_MANAGER + "&force=";
    private static final Pattern UNDECLARED_FIELD =
            Pattern.compile("\\.(spec|status)\\.(\\w+): field not declared in schema");

    private ServerSideApplyRequests() {}

    /**
     * Applies the manifest and returns the response. The MCS API gains optional fields without a
     * new version, so a rejected ServiceImport is retried without the fields that the member's CRD
     * lacks.
     */
    static MemberApi.Response send(MemberApi api, String path, Document body, boolean force) {
        MemberApi.Response response =
                api.send("PATCH", path + QUERY + force, "application/apply-patch+yaml", body);
        if (response.isSuccess() || !body.kind().equals("ServiceImport")) {
            return response;
        }
        Matcher field = UNDECLARED_FIELD.matcher(response.body().text("message"));
        if (!field.find() || !body.has(field.group(1), field.group(2))) {
            return response;
        }
        return send(
                api,
                path,
                body.edit(root -> root.withObject("/" + field.group(1)).remove(field.group(2))),
                force);
    }

    /** Returns true if an unforced apply would have changed a field of another manager. */
    static boolean isFieldConflict(MemberApi.Response response) {
        return response.body().items("details", "causes").stream()
                .anyMatch(cause -> cause.path("reason").asText().equals("FieldManagerConflict"));
    }
}
