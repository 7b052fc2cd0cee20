package dev.portolan.members;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** What Portolan writes on objects inside members, and how it is read back. */
public final class Marks {
    /** Label: the federation that an object belongs to. */
    public static final String FEDERATION = "portolan.dev/federation";

    /**
     * Label: made by Portolan itself and not from a template; what for ({@code import}, {@code
     * peers}).
     */
    public static final String DERIVED = "portolan.dev/derived";

    /** Annotation: the revision of the template that was applied. */
    public static final String REVISION = "portolan.dev/revision";

    /** Annotation: the replicas that Portolan assigned, whatever an autoscaler has set since. */
    public static final String SHARE = "portolan.dev/share";

    /** Annotation: the term of the leader that applied it. */
    public static final String TERM = "portolan.dev/term";

    /**
     * Annotation: a digest of all that was applied, since replicas and class maps change without
     * the template.
     */
    public static final String CONTENT = "portolan.dev/content";

    /** Annotation of exports and services: how they are answered. */
    public static final String ANSWER = "portolan.dev/answer";

    /**
     * Annotation of exports and services: which members get no new clients ({@link ExportTerms}).
     */
    public static final String DRAINED = "portolan.dev/drained";

    /** The server-side apply field manager. */
    public static final String FIELD_MANAGER = "portolan";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private Marks() {}

    /** Returns true for objects that a member has anyway. They are added to, and never deleted. */
    public static boolean isShared(ResourceKey key) {
        return key.type().equals(ResourceType.NAMESPACES)
                || (key.type().equals(ResourceType.SERVICE_ACCOUNTS)
                        && key.name().equals("default"));
    }

    /** Returns true for a ServiceImport, Service or EndpointSlice that stands for an import. */
    public static boolean isImport(Document object) {
        return "import".equals(object.labels().get(DERIVED));
    }

    /** Whether {@code object} carries the label of this federation. */
    public static boolean isOurs(Document object, FederationUid federation) {
        return federation.value().equals(object.text("metadata", "labels", FEDERATION));
    }

    /** Returns true if the object carries the label of a different federation. */
    public static boolean isOfAnother(Document object, FederationUid federation) {
        return object.has("metadata", "labels", FEDERATION) && !isOurs(object, federation);
    }

    /** Returns true if the labels agree. Terms and revisions compare only within a federation. */
    public static boolean sameFederation(Document one, Document other) {
        return one.text("metadata", "labels", FEDERATION)
                .equals(other.text("metadata", "labels", FEDERATION));
    }

    /** The revision that was applied; empty where there is none or it is not a number. */
    public static Optional<Revision> revision(Document object) {
        return number(object, REVISION).map(Revision::new);
    }

    /** Returns the value of {@link #SHARE}; empty if it is missing or not a number. */
    public static Optional<Integer> share(Document object) {
        return number(object, SHARE).map(share -> Math.clamp(share, 0, Integer.MAX_VALUE));
    }

    /** The term in which it was written; empty where there is none or it is not a number. */
    public static Optional<Term> term(Document object) {
        return number(object, TERM).map(Term::new);
    }

    /** {@code body} with the label of this federation and the digest of its content. */
    public static Document stamp(Document body, FederationUid federation) {
        String digest = digest(body);
        return body.edit(root -> {
            root.withObject("/metadata/labels").put(FEDERATION, federation.value());
            root.withObject("/metadata/annotations").put(CONTENT, digest);
        });
    }

    private static String digest(Document content) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(content.toBytes());
            return HexFormat.of().formatHex(hash, 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** The digest of what was applied, or an empty string. */
    public static String content(Document object) {
        return object.text("metadata", "annotations", CONTENT);
    }

    private static Optional<Long> number(Document object, String annotation) {
        String text = object.text("metadata", "annotations", annotation);
        return NUMBER.matcher(text).matches() ? Optional.of(Long.valueOf(text)) : Optional.empty();
    }
}
