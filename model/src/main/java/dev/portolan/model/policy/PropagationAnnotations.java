package dev.portolan.model.policy;

import dev.portolan.model.cluster.OnDelete;
import dev.portolan.model.resource.Document;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The annotations with which a template controls its own propagation. */
public final class PropagationAnnotations {
    /** Names the source of a translated object that cannot have an owner reference. */
    public static final String TRANSLATED_FROM = "portolan.dev/translated-from";

    /** Holds back all writes and deletes of the template's copies if set to {@code "true"}. */
    public static final String SUSPEND = "portolan.dev/suspend";

    /** Overrides the policy's {@link PropagationRule#onDelete}: {@code Keep} or {@code Delete}. */
    public static final String ON_DELETE = "portolan.dev/on-delete";

    /**
     * Lists the objects of the same namespace that must be ready before the template first starts,
     * such as {@code deployment/db,job/migrate}.
     */
    public static final String START_AFTER = "portolan.dev/start-after";

    /** If set to {@code "false"}, the objects that the template uses do not follow it. */
    public static final String DEPENDENCIES = "portolan.dev/dependencies";

    /**
     * Marks the annotations that hold values for override expressions, such as {@code
     * alpha.values.portolan.dev/password}. No copy has them.
     */
    public static final String VALUES_INFIX = ".values.portolan.dev/";

    /** The annotations above. They address the control cluster, so a copy does not have them. */
    public static final Set<String> ALL = Set.of(SUSPEND, ON_DELETE, START_AFTER);

    private PropagationAnnotations() {}

    /** Returns true if the template's ConfigMaps, Secrets and other dependencies follow it. */
    public static boolean bringsDependencies(Document object) {
        return !object.text("metadata", "annotations", DEPENDENCIES).equals("false");
    }

    public static boolean isSuspended(Document object) {
        return object.text("metadata", "annotations", SUSPEND).equals("true");
    }

    /** Returns the value of {@link #ON_DELETE}; empty if it is missing or unknown. */
    public static Optional<OnDelete> onDelete(Document object) {
        return object.optionalText("metadata", "annotations", ON_DELETE)
                .flatMap(text ->
                        Stream.of(OnDelete.values())
                                .filter(value -> value.name().equals(text))
                                .findAny());
    }
}
