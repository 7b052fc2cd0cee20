package dev.portolan.members.connect;

import dev.portolan.members.Marks;
import dev.portolan.model.resource.Document;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends server-side apply requests as Portolan's field manager. */
final class ServerSideApply {
    private static final String QUERY = "?fieldManager=" + Marks.FIELD_MANAGER + "&force=";
    private static final Pattern UNDECLARED =
            Pattern.compile("\\.(spec|status)\\.(\\w+): field not declared in schema");

    private ServerSideApply() {}

    /**
 * Applies the manifest and returns the response. The MCS API gains optional fields without a new version, so a rejected ServiceImport is retried without the fields that the member's CRD lacks.
 */
    static MemberApi.Answer send(MemberApi api, String path, Document body, boolean force) {
        MemberApi.Answer answer =
                api.send("PATCH", path + QUERY + force, "application/apply-patch+yaml", body);
        if (answer.isSuccess() || !body.kind().equals("ServiceImport")) {
            return answer;
        }
        Matcher field = UNDECLARED.matcher(answer.body().text("message"));
        if (!field.find() || !body.has(field.group(1), field.group(2))) {
            return answer;
        }
        return send(
                api,
                path,
                body.edit(root -> root.withObject("/" + field.group(1)).remove(field.group(2))),
                force);
    }

    /** Returns true if an unforced apply would have changed a field of another manager. */
    static boolean isFieldConflict(MemberApi.Answer answer) {
        return answer.body().items("details", "causes").stream()
                .anyMatch(cause -> cause.path("reason").asText().equals("FieldManagerConflict"));
    }
}
