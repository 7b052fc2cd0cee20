package dev.portolan.chaos.federation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A fault in the daemon's source that the random stories must find. Each replaces one piece of
 * text.
 */
enum PlantedBug {
    UNKNOWN_COPIES_ARE_DELETED(
            "propagation",
            "apply/RemovalRule",
            ".or(() -> ofEmptyCopy(key, copy, context))",
            ".or(() -> Optional.of(Reason.Deleted.of(ManagedMetadata.templateOf(key, copy))))"),
    A_MOVE_RECORDS_NO_CAUSE(
            "control/store",
            "state/RemovalRecorder",
            "recordDeparture(before, template, left, reason.of(source));",
            ""),
    A_CAUSE_ENDS_WHILE_ITS_MEMBER_IS_DOWN(
            "propagation", "copies/RemovalReconciler", "member.wasEverReady()", "false"),
    A_MOVED_STATEFUL_SET_IS_DELETED(
            "propagation",
            "apply/ApplyPlanner",
            "ClaimRetention.forbidsDelete(key, copy, context)",
            "false"),
    A_ROLLBACK_IS_A_SCALE_DOWN("propagation", "apply/WhenScaledRule", "&& !mayRollBack(live)", ""),
    A_MOVE_STOPS_FIRST("propagation", "apply/WorkloadMoveRule", "current <= share", "true"),
    A_RESTORE_DOES_NOT_PAUSE(
            "control/store", "state/RestoredState", "pausedObjects(backup)", "backup.objects()"),
    A_ROLLBACK_GOES_UNNOTICED(
            "propagation", "pause/LeaderLeaseRenewer", "|| lease.isEmpty()", "|| true"),
    A_LABEL_ACTS_AT_ONCE(
            "model", "placement/PlacementHold", "lastEdit.plus(EDIT_DELAY)", "lastEdit"),
    A_FAILOVER_IGNORES_THE_LEASE(
            "replication",
            "recovery/FencingProof",
            "since.plus(terms.duration()).plus(maxClockDrift)",
            "since");

    private final String module;
    private final String file;
    private final String original;
    private final String replacement;

    PlantedBug(String module, String file, String original, String replacement) {
        this.module = module;
        this.file = file + ".java";
        this.original = original;
        this.replacement = replacement;
    }

    /** Writes the faulty source file to a directory, and fails if the original text has changed. */
    Path writeTo(Path directory) throws IOException {
        Path path = Path.of("..", module, "src/main/java/dev/portolan", module, file);
        String source = Files.readString(path);
        assertThat(source)
                .withFailMessage("%s needs `%s` exactly once in %s", this, original, path)
                .containsOnlyOnce(original);
        return Files.writeString(
                directory.resolve(path.getFileName()), source.replace(original, replacement));
    }
}
