package dev.portolan.members;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.hash.Hashing;

import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.control.Term;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.DefaultServiceAccount;
import dev.portolan.model.workload.RolloutHistory;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The labels and annotations that Portolan puts on the objects it manages in member clusters. They
 * record ownership, fence stale writers, and show whether an object is up to date with its
 * template, the original in the control cluster. The owner is a federation: one control cluster
 * with its members.
 */
public final class ManagedMetadata {
    /** Label: the federation that an object belongs to. */
    public static final String FEDERATION = "portolan.dev/federation";

    /**
     * Label of objects that Portolan generates without a template. The value is their purpose:
     * {@code import}, {@code inventory} or {@code peers}.
     */
    public static final String DERIVED = "portolan.dev/derived";

    /**
     * Annotation of an import's objects in {@code portolan-system}: {@code
     * NAMESPACE/NAME[/MEMBER/POD]}.
     */
    public static final String DESTINATION = "portolan.dev/destination";

    /** Annotation: the revision of the template that was applied. */
    public static final String REVISION = "portolan.dev/revision";

    /** Annotation: the UID of the template. Only a cause that names it removes the copy. */
    public static final String TEMPLATE_UID = "portolan.dev/template-uid";

    /** Annotation: the replicas that Portolan assigned, whatever an autoscaler has set since. */
    public static final String SHARE = "portolan.dev/share";

    /** Annotation: the names of the override rules that select the object, if any do. */
    public static final String OVERRIDES = "portolan.dev/overrides";

    /** Annotation of a staged pod template. Its change restarts the pods on new configuration. */
    public static final String CONFIGURATION_VERSION = "portolan.dev/configuration-version";

    /** Annotation: the Raft term of the leader that applied the object. */
    public static final String TERM = "portolan.dev/term";

    /**
     * Annotation: a digest of the applied manifest. The revision is not enough, because replica
     * counts and storage class mappings change independently of the template.
     */
    public static final String CONTENT_DIGEST = "portolan.dev/content";

    /** Annotation: the objects after whose deletion the copy is released instead of deleted. */
    public static final String KEEP_FOR = "portolan.dev/keep-for";

    /**
     * Annotation of ServiceExports and Services: selects the addresses that DNS returns for the
     * service.
     */
    public static final String ANSWER = "portolan.dev/answer";

    /**
     * Annotation of exports and services: which members get no new clients ({@link
     * ExportSettings}).
     */
    public static final String DRAINED = "portolan.dev/drained";

    /** Annotation of a Namespace: the federation that has created it, and may delete it. */
    public static final String CREATED_BY = "portolan.dev/created-by";

    /**
     * Annotation under {@code drift.mode: Report}: the fields that the member changed in the apply.
     */
    public static final String MUTATED = "portolan.dev/mutated";

    /**
     * Annotation of a StatefulSet: it still has pods that a restore has taken from its template.
     */
    public static final String ROLLING_BACK = "portolan.dev/rolling-back";

    /** The server-side apply field manager. */
    public static final String FIELD_MANAGER = "portolan";

    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    private ManagedMetadata() {}

    /**
     * Returns true for Namespaces and default ServiceAccounts, which Portolan shares with the
     * member's own users. Portolan adds fields to them, and does not delete them as it deletes
     * copies.
     */
    public static boolean isShared(ResourceKey key) {
        return key.type().equals(ResourceType.NAMESPACES)
                || key.equals(DefaultServiceAccount.keyIn(key.namespace()));
    }

    /**
     * Returns true for a ServiceImport, Service or EndpointSlice that Portolan generated for an
     * imported service.
     */
    public static boolean isImport(Document object) {
        return object.text("metadata", "labels", DERIVED).equals("import");
    }

    /** Returns true if the federation has created a Namespace that is not being deleted. */
    public static boolean isCreatedBy(Document namespace, FederationUid federation) {
        return federation.value().equals(namespace.text("metadata", "annotations", CREATED_BY))
                && !ObjectFields.isTerminating(namespace);
    }

    /** Returns true if the object has the label of the given federation. */
    public static boolean isManagedBy(Document object, FederationUid federation) {
        return federation.value().equals(object.text("metadata", "labels", FEDERATION));
    }

    /**
     * Returns true if the object's {@code managedFields} show that Portolan has never written it.
     * An operator may have copied this metadata to it.
     */
    public static boolean isWrittenOnlyByOthers(Document object) {
        List<JsonNode> managers = object.items("metadata", "managedFields");
        return !managers.isEmpty()
                && managers.stream()
                        .noneMatch(entry -> entry.path("manager").asText().equals(FIELD_MANAGER));
    }

    /** Returns true if the object has the label of a federation other than the given one. */
    public static boolean isManagedByOtherFederation(Document object, FederationUid federation) {
        return object.has("metadata", "labels", FEDERATION) && !isManagedBy(object, federation);
    }

    /** Returns true for an object of another federation, or one that its member offers. */
    public static boolean isAdoptable(Document object, FederationUid federation) {
        return !isManagedBy(object, federation)
                && (object.has("metadata", "labels", FEDERATION)
                        || WorkloadAdoption.isAllowedBy(object));
    }

    /**
     * Returns true if both objects have the same federation label. Terms and revisions are
     * comparable only within a federation.
     */
    public static boolean haveSameFederation(Document first, Document second) {
        return first.text("metadata", "labels", FEDERATION)
                .equals(second.text("metadata", "labels", FEDERATION));
    }

    /** Returns the value of {@link #REVISION}; empty if it is missing or not a number. */
    public static Optional<Revision> revision(Document object) {
        return numericAnnotation(object, REVISION).map(Revision::new);
    }

    /** Returns the template from which a copy was made. */
    public static TemplateRef templateOf(ResourceKey key, Document copy) {
        return TemplateRef.of(key, copy.text("metadata", "annotations", TEMPLATE_UID));
    }

    /**
     * Returns true if a copy was written from this manifest, and not for an earlier template with
     * the same content.
     */
    public static boolean isWrittenFrom(Document copy, Document manifest) {
        String uid = manifest.text("metadata", "annotations", TEMPLATE_UID);
        return contentDigest(copy).equals(contentDigest(manifest))
                && UpdateLimits.recordedOn(copy).equals(UpdateLimits.recordedOn(manifest))
                && (uid.isEmpty()
                        || uid.equals(copy.text("metadata", "annotations", TEMPLATE_UID)));
    }

    /** Returns true if override rules changed the copy. */
    public static boolean isOverridden(Document copy) {
        return copy.has("metadata", "annotations", OVERRIDES);
    }

    /** Returns the value of {@link #SHARE}; empty if it is missing or not a number. */
    public static Optional<Integer> share(Document object) {
        return numericAnnotation(object, SHARE)
                .map(share -> Math.clamp(share, 0, Integer.MAX_VALUE));
    }

    /** Returns the value of {@link #TERM}; empty if it is missing or not a number. */
    public static Optional<Term> term(Document object) {
        return numericAnnotation(object, TERM).map(Term::new);
    }

    /** Returns true if a copy may come from a state that a restore or a rollback has lost. */
    public static boolean mayBeOfLostState(Document copy, ControlState control) {
        return predatesResume(copy, control) || isUnannounced(copy, control);
    }

    /** Returns true if a copy was last written before a stale control cluster resumed. */
    public static boolean predatesResume(Document copy, ControlState control) {
        return term(copy).filter(term -> term.value() < control.status().resumeTerm()).isPresent();
    }

    /**
     * Returns a copy from which to build a write. Under the new term, a lost state's revision would
     * bar all updates.
     */
    public static Document withoutLostRevision(Document copy, ControlState control) {
        return mayBeOfLostState(copy, control)
                ? copy.edit(root -> root.withObject("/metadata/annotations").put(REVISION, "0"))
                : copy;
    }

    /**
     * Returns true if a former leader wrote a copy after its last recorded announcement. No lease
     * then shows whether the log still has the copy's revision, or was rolled back.
     */
    private static boolean isUnannounced(Document copy, ControlState control) {
        List<ControlState.Leader> leaders = control.status().leaders();
        long term = term(copy).map(Term::value).orElse(0L);
        long revision = revision(copy).map(Revision::value).orElse(0L);
        return leaders.stream()
                        .anyMatch(leader -> leader.term() == term && leader.revision() < revision)
                && leaders.getLast().term() > term;
    }

    /** Returns a copy of the manifest with the federation label and the content digest added. */
    public static Document stamp(Document body, FederationUid federation) {
        return body.edit(root -> stampInPlace(root, federation));
    }

    /** Adds the federation label and the content digest to a manifest that the caller owns. */
    public static void stampInPlace(ObjectNode body, FederationUid federation) {
        String digest = digest(Document.wrap(body));
        body.withObject("/metadata/labels").put(FEDERATION, federation.value());
        body.withObject("/metadata/annotations").put(CONTENT_DIGEST, digest);
    }

    /** Adds the removal of all this metadata to a JSON merge patch, which releases the object. */
    public static void putRemoval(Document copy, ObjectNode patch) {
        WholeBudget.putRestoration(copy, patch);
        UpdateLimits.putRestoration(copy, patch);
        patch.withObject("/metadata/labels").putNull(FEDERATION);
        List.of(
                        CONTENT_DIGEST,
                        REVISION,
                        RolloutHistory.REVISION,
                        TEMPLATE_UID,
                        SHARE,
                        TERM,
                        KEEP_FOR,
                        OVERRIDES,
                        MUTATED,
                        ROLLING_BACK)
                .forEach(patch.withObject("/metadata/annotations")::putNull);
    }

    private static String digest(Document content) {
        return Hashing.sha256().hashBytes(content.toBytes()).toString().substring(0, 16);
    }

    /** Returns the value of {@link #CONTENT_DIGEST}, or an empty string. */
    public static String contentDigest(Document object) {
        return object.text("metadata", "annotations", CONTENT_DIGEST);
    }

    private static Optional<Long> numericAnnotation(Document object, String annotation) {
        String text = object.text("metadata", "annotations", annotation);
        return NUMBER.matcher(text).matches() ? Optional.of(Long.valueOf(text)) : Optional.empty();
    }
}
