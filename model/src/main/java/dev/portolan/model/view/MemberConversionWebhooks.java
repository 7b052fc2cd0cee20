package dev.portolan.model.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

/** The conversion webhooks that run behind Services in the members. Thread-safe; calls block. */
@FunctionalInterface
public interface MemberConversionWebhooks {
    MemberConversionWebhooks NONE =
            (member, _, _, _) -> {
                throw MemberException.unreachable(
                        member, "this server has no connection to members");
            };

    /**
     * Sends a ConversionReview, and returns the answer.
     *
     * @throws MemberException if there is no answer, or if the member's own definition of the type
     *     does not name the Service
     */
    Document review(ClusterName member, ResourceType type, ResourceKey service, Document review)
            throws InterruptedException;
}
