package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The requests of the differential test. Each manifest is created and applied in a dry run. Each
 * field is mutated where it first appears, in a create and in a patch of a stored copy.
 */
final class ProbePlan {
    static final String NAMESPACE = "differential-rules";
    private static final String DRY_RUN = "?dryRun=All&fieldManager=differential";

    /** Stored objects of these kinds would change how kube-apiserver admits other objects. */
    private static final Set<String> ADMISSION_KINDS = Set.of("LimitRange", "ResourceQuota");

    /** Updates leave out the mutations that decoding rejects, and those that repeat a create. */
    private static final Set<String> UPDATE_MUTATIONS =
            Set.of("remove", "other", "negative", "duplicate");

    private final List<Probe> writes = new ArrayList<>();
    private final List<Probe> dryRuns = new ArrayList<>();
    private final Set<String> mutatedFields = new HashSet<>();

    /** Returns the requests that store the objects which {@link #dryRuns} update. */
    List<Probe> writes() {
        return writes;
    }

    List<Probe> dryRuns() {
        return dryRuns;
    }

    /**
     * Adds a manifest.
     *
     * @param collection the path of the manifest's collection
     * @param scope mutates a field only if no earlier manifest of this scope has it
     */
    void add(ObjectNode original, String collection, String scope) {
        ObjectNode manifest = original.deepCopy();
        manifest.withObject("/metadata").remove("namespace");
        String kind = manifest.path("kind").asText();
        List<Mutation> mutations =
                Mutation.of(manifest).stream()
                        .filter(mutation -> mutatedFields.add(scope + mutation.description()))
                        .toList();
        addUnchanged(manifest, collection);
        for (Mutation mutation : mutations) {
            dryRuns.add(
                    Probe.json(
                            kind + " create " + mutation.description(),
                            "POST",
                            collection + DRY_RUN,
                            mutation.applyTo(manifest)));
        }
        if (!ADMISSION_KINDS.contains(kind) && !mutations.isEmpty()) {
            addUpdates(manifest, collection, mutations);
        }
    }

    void addUnchanged(ObjectNode manifest, String collection) {
        String kind = manifest.path("kind").asText();
        String path = collection + "/" + manifest.at("/metadata/name").asText();
        dryRuns.add(Probe.json(kind + " create", "POST", collection + DRY_RUN, manifest));
        dryRuns.add(apply(kind + " apply", path, manifest));
        if (kind.equals("Deployment")) {
            String repeated =
                    manifest.toString()
                            .replaceFirst("\"image\":", "\"image\":\"first\",\"image\":");
            List.of("Strict", "Warn", "Ignore")
                    .forEach(mode ->
                            dryRuns.add(
                                    new Probe(
                                            kind + " create with a repeated field, " + mode,
                                            "POST",
                                            collection + DRY_RUN + "&fieldValidation=" + mode,
                                            "application/json",
                                            repeated)));
        }
    }

    private void addUpdates(ObjectNode manifest, String collection, List<Mutation> mutations) {
        String kind = manifest.path("kind").asText();
        String name = "stored-" + Integer.toHexString(manifest.toString().hashCode());
        String path = collection + "/" + name;
        ObjectNode stored = manifest.deepCopy();
        stored.withObject("/metadata").put("name", name);
        if (stored.findValue("nodePort") != null) {
            // The stored copy would hold the node port that the creates ask for.
            return;
        }
        writes.add(Probe.json(kind + " store", "POST", collection, stored));
        dryRuns.add(new Probe(kind + " get", "GET", path, "application/json", ""));
        dryRuns.add(apply(kind + " apply again", path, stored));
        if (manifest.has("status") && !manifest.get("status").isEmpty()) {
            for (Mutation mutation : Mutation.ofStatus(manifest)) {
                dryRuns.add(
                        new Probe(
                                kind + " status " + mutation.description(),
                                "PATCH",
                                path + "/status" + DRY_RUN,
                                "application/merge-patch+json",
                                mutation.applyTo(manifest).retain("status").toString()));
            }
        }
        for (Mutation mutation : mutations) {
            // kube-apiserver panics at a success policy without completions, and sends no answer.
            boolean hasNoAnswer =
                    manifest.path("spec").has("successPolicy")
                            && mutation.description().equals("/spec/completions remove");
            if (UPDATE_MUTATIONS.contains(mutation.name())
                    && !hasNoAnswer
                    && !mutation.pointer().matches("/metadata/name|/stringData.*")) {
                dryRuns.add(
                        new Probe(
                                kind + " patch " + mutation.description(),
                                "PATCH",
                                path + DRY_RUN,
                                "application/json-patch+json",
                                mutation.asPatch().toString()));
            }
        }
    }

    private static Probe apply(String label, String path, ObjectNode manifest) {
        return new Probe(
                label,
                "PATCH",
                path + DRY_RUN,
                "application/apply-patch+yaml",
                manifest.toString());
    }
}
