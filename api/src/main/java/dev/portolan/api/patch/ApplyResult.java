package dev.portolan.api.patch;

import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.List;

/** The result of a server-side apply. */
public sealed interface ApplyResult {
    /** The object with its new {@code metadata.managedFields}. */
    record Applied(Document object) implements ApplyResult {}

    /** The apply would change fields that other managers own, and has no effect (HTTP 409). */
    record Conflicts(List<Conflict> conflicts) implements ApplyResult {
        public Conflicts {
            conflicts = List.copyOf(conflicts);
        }

        /** Returns the conflicts with the managers described in another version, as for a Scale. */
        public Conflicts namingVersion(String actual, String shown) {
            List<Conflict> renamed = new ArrayList<>();
            for (Conflict conflict : conflicts) {
                String owner = conflict.owner().replace(" using " + actual, " using " + shown);
                renamed.add(new Conflict(conflict.manager(), owner, conflict.field()));
            }
            return new Conflicts(List.copyOf(renamed));
        }

        /** Returns the Status message in Kubernetes' wording. */
        public String message() {
            if (conflicts.size() == 1) {
                Conflict only = conflicts.getFirst();
                return "Apply failed with 1 conflict: " + only.message() + ": " + only.field();
            }
            StringBuilder lines = new StringBuilder();
            String owner = "";
            for (Conflict conflict : conflicts) {
                if (!conflict.owner().equals(owner)) {
                    owner = conflict.owner();
                    lines.append(lines.isEmpty() ? "" : "\n");
                    lines.append("conflicts with ").append(owner).append(':');
                }
                lines.append("\n- ").append(conflict.field());
            }
            return "Apply failed with " + conflicts.size() + " conflicts: " + lines;
        }
    }

    /**
     * The configuration cannot be merged, for example because a list has missing or duplicate keys
     * (HTTP 422).
     */
    record Invalid(String message) implements ApplyResult {}

    /**
     * A field that another manager owns, reported as a {@code FieldManagerConflict} cause.
     *
     * @param manager the name of that manager
     * @param owner the manager as formatted in messages, such as {@code "bob" using apps/v1}
     * @param field the field path, such as {@code .spec.replicas}
     */
    record Conflict(String manager, String owner, String field) {
        /** Returns the message of the Status cause. */
        public String message() {
            return "conflict with " + owner;
        }
    }
}
