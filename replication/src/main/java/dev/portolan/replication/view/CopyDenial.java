package dev.portolan.replication.view;

import dev.portolan.model.resource.MessageText;

/**
 * The reason why a member would not get an overridden copy: a rule fails, or admission denies its
 * result.
 *
 * @param isOfWorkload false for a ConfigMap, Secret or ServiceAccount, without which the pods may
 *     start all the same
 */
public record CopyDenial(String reason, boolean isOfWorkload) {
    public CopyDenial {
        reason = MessageText.abbreviate(reason);
    }
}
