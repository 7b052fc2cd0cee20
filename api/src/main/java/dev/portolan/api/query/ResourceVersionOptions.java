package dev.portolan.api.query;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.Revision;

import java.util.Optional;

/**
 * The interpretation of the {@code resourceVersion} and {@code resourceVersionMatch} parameters of
 * a read.
 */
public final class ResourceVersionOptions {
    private ResourceVersionOptions() {}

    /**
     * Returns the consistency of a get or list: linearizable by default, local for resourceVersion
     * 0, and otherwise not older than the given version.
     */
    public static ReadConsistency consistency(ApiRequest request) {
        return request.parameter("resourceVersion")
                .map(ResourceVersionOptions::consistency)
                .orElse(ReadConsistency.LINEARIZABLE);
    }

    /** Returns the revision that a list requests with {@code resourceVersionMatch=Exact}. */
    public static Optional<Revision> exactRevision(ApiRequest request) {
        String match = request.parameter("resourceVersionMatch").orElse("");
        return switch (match) {
            case "", "NotOlderThan" -> Optional.empty();
            case "Exact" ->
                    Optional.of(
                            request.parameter("resourceVersion")
                                    .map(ResourceVersionOptions::parse)
                                    .filter(revision -> revision.isAfter(Revision.ZERO))
                                    .orElseThrow(() ->
                                            ApiErrors.badRequest(
                                                    "resourceVersionMatch Exact needs a"
                                                            + " resourceVersion greater than 0")));
            default ->
                    throw ApiErrors.badRequest(
                            "resourceVersionMatch must be Exact or NotOlderThan, not \""
                                    + match
                                    + "\"");
        };
    }

    /**
     * Parses a resourceVersion.
     *
     * @throws ApiException 400 if it is not a non-negative integer
     */
    public static Revision parse(String text) {
        try {
            return Revision.parse(text);
        } catch (IllegalArgumentException e) {
            throw ApiErrors.badRequest("invalid resource version: " + e.getMessage());
        }
    }

    private static ReadConsistency consistency(String text) {
        Revision revision = parse(text);
        return revision.equals(Revision.ZERO)
                ? ReadConsistency.LOCAL
                : new ReadConsistency.NotOlderThan(revision);
    }
}
