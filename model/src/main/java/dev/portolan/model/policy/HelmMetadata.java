package dev.portolan.model.policy;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;

import java.util.Optional;

/**
 * The annotations and labels that tie an object to a Helm release. Any writer of the object can set
 * them, so they count only where that writer could change the release anyway.
 */
public final class HelmMetadata {
    public static final String RELEASE_NAME = "meta.helm.sh/release-name";
    public static final String RELEASE_NAMESPACE = "meta.helm.sh/release-namespace";

    /**
     * The annotation that keeps an object out of its release's policy. The API server sets it to
     * the name of a writer who may not grant in a member what the object grants.
     */
    public static final String UNAPPROVED_WRITER = "portolan.dev/unapproved-writer";

    private static final String HOOK = "helm.sh/hook";

    private HelmMetadata() {}

    /**
     * The release that an object names. Helm does not annotate hooks, so a hook names no namespace,
     * and has a name only if its chart sets a conventional label.
     */
    public record ReleaseRef(Optional<String> name, Namespace namespace) {}

    /** Returns the release that an object names; empty if Helm has not marked it. */
    public static Optional<ReleaseRef> releaseOf(Document object) {
        Optional<String> name = object.optionalText("metadata", "annotations", RELEASE_NAME);
        Namespace namespace =
                Namespace.of(object.text("metadata", "annotations", RELEASE_NAMESPACE));
        if (name.isPresent() && !namespace.isNone()) {
            return Optional.of(new ReleaseRef(name, namespace));
        }
        if (!isHook(object)) {
            return Optional.empty();
        }
        Optional<String> label =
                object.optionalText("metadata", "labels", "app.kubernetes.io/instance")
                        .or(() -> object.optionalText("metadata", "labels", "release"));
        return Optional.of(new ReleaseRef(label, Namespace.NONE));
    }

    public static boolean isHook(Document object) {
        return object.has("metadata", "annotations", HOOK);
    }

    /** Returns the reason why no release selects an object; empty if it needs no approval. */
    public static Optional<String> missingApproval(Document object) {
        return object.optionalText("metadata", "annotations", UNAPPROVED_WRITER)
                .map(writer ->
                        "its writer \"%s\" lacks the verb bind or escalate, so no helmRelease selects it; to approve it, an administrator removes the annotation %s"
                                .formatted(writer, UNAPPROVED_WRITER));
    }

    /**
     * Returns true if an object is part of a release. Beyond the release's namespace, only system
     * namespaces and the cluster scope count, where the API server checks the writer.
     */
    static boolean belongsTo(Document object, String release, Namespace namespace) {
        Namespace own = object.namespace();
        boolean isInside = own.equals(namespace);
        return (isInside || own.isNone() || own.isSystem())
                && !object.has("metadata", "annotations", UNAPPROVED_WRITER)
                && releaseOf(object)
                        .filter(ref ->
                                ref.namespace().isNone() || ref.namespace().equals(namespace))
                        .filter(ref -> ref.name().map(release::equals).orElse(isInside))
                        .isPresent();
    }
}
