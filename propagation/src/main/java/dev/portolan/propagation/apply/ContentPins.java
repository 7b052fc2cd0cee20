package dev.portolan.propagation.apply;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Revision;

import java.util.Map;

/**
 * The content that a staged rollout gives each member in place of an object's newest template.
 *
 * @param others the pin of all members that {@code byMember} does not list
 */
public record ContentPins(Map<ClusterName, Pin> byMember, Pin others) {
    public static final ContentPins NONE = everywhere(new Pin.Newest());

    /** The content for one member. */
    public sealed interface Pin {
        record Newest() implements Pin {}

        /** No version is known to be right for the member, so nothing is written. */
        record Held() implements Pin {}

        record Snapshot(Revision revision, Document content, Overrides overrides) implements Pin {}
    }

    public ContentPins {
        byMember = ImmutableCopy.of(byMember);
    }

    public static ContentPins everywhere(Pin pin) {
        return new ContentPins(Map.of(), pin);
    }

    public Pin of(ClusterName member) {
        return byMember.getOrDefault(member, others);
    }

    /** Returns true for the result of {@link DesiredObject#in} if its copy must not be written. */
    public boolean isHeld() {
        return others instanceof Pin.Held;
    }
}
