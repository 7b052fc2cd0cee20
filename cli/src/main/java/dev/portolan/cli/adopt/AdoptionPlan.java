package dev.portolan.cli.adopt;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;

/**
 * The outcome of a {@link NamespaceSurvey}.
 *
 * @param adopted the objects to take over
 * @param unfinished the objects that an interrupted run took over, but whose former field managers
 *     remain
 * @param helmReleases Helm's records of its releases, which are copied but not propagated
 */
public record AdoptionPlan(
        List<Candidate> adopted,
        List<Candidate> unfinished,
        List<Candidate> helmReleases,
        List<Skipped> skipped) {
    public AdoptionPlan {
        adopted = List.copyOf(adopted);
        unfinished = List.copyOf(unfinished);
        helmReleases = List.copyOf(helmReleases);
        skipped = List.copyOf(skipped);
    }

    /**
     * An object in the member, and the template made from it.
     *
     * @param authors the entries of {@code managedFields} for the tools that wrote the object
     */
    public record Candidate(
            ApiCatalog.Resource resource, Document template, List<JsonNode> authors) {
        ResourceKey key() {
            return new ResourceKey(resource.type(), template.namespace(), template.name());
        }

        /** Returns the kind and name in kubectl's form, such as {@code deployment/web}. */
        public String display() {
            return ref().toString();
        }

        WorkloadRef ref() {
            return new WorkloadRef(
                    template.apiVersion(), template.kind(), template.namespace(), template.name());
        }

        /** Returns the API path of the object, which is the same in both clusters. */
        String path() {
            return "/" + resource.path(template.namespace().name(), template.name());
        }

        String collectionPath() {
            return "/" + resource.path(template.namespace().name(), "");
        }
    }

    /** An object, or a whole resource type, that stays with the member. */
    public record Skipped(String object, String reason) {}
}
