package dev.portolan.members.informer;

import dev.portolan.members.connect.RemediationHints;
import dev.portolan.model.resource.ResourceType;

/**
 * The reason why a type cannot be listed in a member.
 *
 * @param isUnserved true if the member does not serve the type; false if it refuses the list
 */
public record WatchFailure(boolean isUnserved, String message) {
    public static WatchFailure unserved(ResourceType type) {
        return new WatchFailure(true, RemediationHints.notServed(type.toString()));
    }

    public static WatchFailure refused(String message) {
        return new WatchFailure(false, message);
    }
}
