package dev.portolan.model.volume;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.schema.Required;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A request to a member's volume agents to restore an application's newest snapshots into new
 * claims ({@code internal.portolan.dev/v1alpha1 VolumeDrill}). The object lives in the member, and
 * owns everything else that the drill creates there. The control cluster writes the spec; the host
 * of each volume group writes that group's part of the status.
 */
public record VolumeDrill(Namespace namespace, String name, Spec spec, Status status) {
    public static final String KIND = "VolumeDrill";

    /** The kind as {@code MemberCluster.status.apis} lists it. */
    public static final String API = ResourceType.INTERNAL_API_VERSION + "/" + KIND;

    /** The label of a drill's objects. Its value is the name of the VolumeDrill. */
    public static final String LABEL = "portolan.dev/drill";

    /** The annotation with the end of the drill's time limits, in seconds since the epoch. */
    public static final String DEADLINE = "portolan.dev/deadline";

    /**
     * The volumes to restore.
     *
     * @param application the ProtectedApplication in the same namespace
     * @param groups the real claims of each volume group. The content of CLAIM is restored into the
     *     claim DRILL-CLAIM
     */
    public record Spec(@Required String application, Map<String, List<String>> groups) {
        public Spec {
            groups = ImmutableCopy.of(groups);
        }
    }

    /**
     * The finished restores, by the group's name.
     *
     * @param groups the finished restore of each volume group
     */
    public record Status(Map<String, Restore> groups) {
        public Status {
            groups = ImmutableCopy.of(groups);
        }
    }

    /**
     * The outcome of one group's restore.
     *
     * @param startTime the time at which the restore began
     * @param cutTime the time at which the primary took the snapshot. Java: empty after a failure
     * @param failure the reason why the restore failed
     */
    public record Restore(@Required Instant startTime, Optional<Instant> cutTime, String failure) {}

    /** Returns the key for a started drill. A later operation of the same name gets another. */
    public static ResourceKey keyOf(RecoveryOperation drill) {
        String identity =
                drill.name() + "/" + drill.status().startTime().orElseThrow().toEpochMilli();
        UUID hash = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
        return new ResourceKey(
                ResourceType.VOLUME_DRILLS,
                drill.namespace(),
                "drill-" + hash.toString().substring(0, 8));
    }

    /** Returns the name of the claim that a drill fills with the content of a real one. */
    public static String claimName(String drill, String realClaim) {
        return drill + "-" + realClaim;
    }

    /**
     * Decodes a VolumeDrill object.
     *
     * @throws dev.portolan.model.resource.DocumentException if a field is invalid
     */
    public static VolumeDrill read(Document document) {
        return new VolumeDrill(
                document.namespace(),
                document.name(),
                document.read(Spec.class, "spec"),
                document.has("status")
                        ? document.read(Status.class, "status")
                        : new Status(Map.of()));
    }
}
