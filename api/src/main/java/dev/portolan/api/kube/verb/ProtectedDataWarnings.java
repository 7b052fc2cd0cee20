package dev.portolan.api.kube.verb;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.MemberHoldings;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ProtectedWorkloads;
import dev.portolan.model.volume.RetainedCopy;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The warnings for a deletion that reaches the volumes of a ProtectedApplication. They never deny
 * it.
 */
final class ProtectedDataWarnings {
    private static final int MAX_NAMED = 10;

    private final ResourceStore store;

    ProtectedDataWarnings(ResourceStore store) {
        this.store = store;
    }

    /** Returns one warning for each application that a deletion affects, or one for a member. */
    List<String> forDeletionOf(ResourceKey key) {
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            return forMember(key.name());
        }
        boolean isNamespace = key.type().equals(ResourceType.NAMESPACES);
        if (!isNamespace
                && !key.type().equals(ResourceType.VOLUME_CLAIMS)
                && !key.type().equals(ResourceType.PROTECTED_APPLICATIONS)) {
            return List.of();
        }
        Namespace namespace = isNamespace ? Namespace.of(key.name()) : key.namespace();
        return store.listLocal(ResourceType.PROTECTED_APPLICATIONS, namespace).stream()
                .flatMap(application -> warning(key, application).stream())
                .toList();
    }

    private List<String> forMember(String name) {
        List<RetainedCopy> retained = list(ResourceType.RETAINED_COPIES, RetainedCopy::read);
        List<ProtectedApplication> applications =
                list(ResourceType.PROTECTED_APPLICATIONS, ProtectedApplication::read);

        List<String> held =
                MemberHoldings.of(new ClusterName(name), applications, retained, List.of())
                        .describe();
        if (held.isEmpty()) {
            return List.of();
        }
        return List.of(
                "%s holds %s%s. The federation loses access to that data, and the files stay on the nodes. To get it back, run `portolan join` again; to delete it, run `portolan unjoin --destroy-copies`"
                        .formatted(
                                name,
                                held.stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                                held.size() > MAX_NAMED
                                        ? " and " + (held.size() - MAX_NAMED) + " more"
                                        : ""));
    }

    private <T> List<T> list(ResourceType type, Function<Document, T> reader) {
        // An unreadable object must not block the deletion.
        return ObjectFields.readable(store.localContents(type, Namespace.NONE), reader).toList();
    }

    private Optional<String> warning(ResourceKey deleted, StoredObject stored) {
        String name = stored.key().name();
        if (deleted.type().equals(ResourceType.VOLUME_CLAIMS)) {
            return Optional.of(
                            "claim %s holds the data of ProtectedApplication %s, and its volume is deleted when the pod stops. Apply the claim again to start from the newest snapshot, without the writes after it"
                                    .formatted(deleted.name(), name))
                    .filter(_ -> mounts(stored, deleted.name()));
        }
        return Optional.of(
                        "the protection of application %s ends. Its snapshots stay for the policy's retention.gracePeriod, by default seven days; see `portolan dr retained`"
                                .formatted(name))
                .filter(_ ->
                        deleted.type().equals(ResourceType.NAMESPACES)
                                || deleted.equals(stored.key()));
    }

    private boolean mounts(StoredObject application, String claim) {
        try {
            return ProtectedWorkloads.in(store)
                    .find(ProtectedApplication.read(application.content()))
                    .filter(workload ->
                            workload.at("spec", "template", "spec", "volumes")
                                    .findValuesAsText("claimName")
                                    .contains(claim))
                    .isPresent();
        } catch (DocumentException | IllegalArgumentException e) {
            return false; // An unreadable application protects nothing.
        }
    }
}
