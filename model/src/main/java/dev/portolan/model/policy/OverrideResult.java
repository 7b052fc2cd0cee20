package dev.portolan.model.policy;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

/** The outcome of applying overrides to an object for one member. */
public sealed interface OverrideResult {
    /**
     * The object after the overrides: the template itself if no rule matches, and otherwise its
     * changed fields without status and server-generated metadata.
     */
    record Applied(Document object) implements OverrideResult {}

    /** A rule could not be applied. The member must keep the copy that it has. */
    record Failed(String rule, ClusterName member, String problem) implements OverrideResult {

        /** Returns a sentence for conditions, events and errors. */
        public String message() {
            return "override \"" + rule + "\" fails for member " + member + ": " + problem;
        }
    }
}
