package dev.portolan.cli.command;

import dev.portolan.cli.client.ClientException;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.recovery.RecoveryClient;
import dev.portolan.cli.recovery.RecoveryRun;
import dev.portolan.cli.recovery.RestorePlan;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.RestorePoint;
import dev.portolan.model.volume.RetainedCopy;
import dev.portolan.model.volume.VolumeBackup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/** {@code portolan dr restore}: rolls an application back to an older generation. */
@Command(
        name = "restore",
        description =
                "Rolls an application's volumes back to an older snapshot. The application"
                        + " restarts, and loses the later writes.")
final class DrRestoreCommand implements Callable<Integer> {

    @ParentCommand private DrCommand dr;
    @Mixin private ApplicationSelection selection;
    @Mixin private ChangeTracker change;

    @ArgGroup(multiplicity = "1")
    private PointOptions point = new PointOptions();

    @Option(
            names = "--retained-from",
            paramLabel = "FORMER_APP",
            description =
                    "Chooses among the retained snapshots of a former application of this"
                        + " namespace. It may have had the same name. See `portolan dr retained`.")
    private @Nullable String retainedFrom;

    @Option(
            names = "--from-backup",
            arity = "0..1",
            paramLabel = "NAMESPACE/APP",
            description =
                    "Chooses among the backups in a bucket: the application's own, or those of"
                            + " another, which need not exist any more. See `portolan dr backups`.")
    private @Nullable String fromBackup;

    @Option(names = "--location", paramLabel = "NAME", description = DrCommand.LOCATION_HELP)
    private Optional<String> location = Optional.empty();

    @Mixin private Confirmation confirmation;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description =
                    "The time to wait (default: ${DEFAULT-VALUE}). The operation continues after a"
                            + " timeout.")
    private int timeoutSeconds = 1800;

    /** The options of which exactly one is given. */
    static final class PointOptions {
        @Option(names = "--list", description = "Shows the restore points, and changes nothing.")
        private boolean list;

        @Option(names = "--latest", description = "Chooses each volume group's newest snapshot.")
        private boolean latest;

        @Option(
                names = "--as-of",
                paramLabel = "TIME",
                description =
                        "Chooses each volume group's newest snapshot at or before this time, such"
                                + " as 2026-03-01T03:00:00Z.")
        private @Nullable OffsetDateTime asOf;

        @Option(
                names = "--generation",
                paramLabel = "NUMBER",
                description =
                        "Chooses the snapshot with this number. Only for an application with one"
                                + " volume group.")
        private @Nullable Long generation;
    }

    /** The JSON output of a restore. */
    record Result(Map<String, RestorePoint> points, RecoveryRun.Outcome outcome) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        OutputOptions output = dr.output();
        try (ControlClient control = dr.connect()) {
            var client = new RecoveryClient(control);
            List<ProtectedApplication> selected = selection.require(control);
            if (selected.size() > 1) {
                throw new ClientException("a restore applies to one application; name it");
            }
            Map<String, List<RestorePoint>> points = availablePoints(client, selected.getFirst());
            if (point.list) {
                output.print(points, RestorePlan.table(points, Instant.now()));
                return 0;
            }
            RestorePlan plan =
                    RestorePlan.of(
                            selected.getFirst(),
                            points,
                            new RestorePoint.Choice(
                                    point.latest
                                            ? Optional.of(newestTime(points))
                                            : Optional.ofNullable(point.asOf)
                                                    .map(OffsetDateTime::toInstant),
                                    Optional.ofNullable(point.generation)
                                            .map(number -> new Generation(Math.max(0, number))),
                                    Optional.empty(),
                                    Optional.ofNullable(retainedFrom),
                                    backupOf(selected.getFirst()),
                                    location));
            output.progress(plan.report(Instant.now()));
            confirmation.require(output);
            change.begin(RecoveryRun.howToCheck(plan.application().namespace()));
            RecoveryRun.Outcome outcome =
                    new RecoveryRun(
                                    client,
                                    output.progressWriter(),
                                    Duration.ofSeconds(timeoutSeconds))
                            .execute(plan);
            output.print(
                    new Result(plan.points(), outcome),
                    outcome.succeeded() ? "restored" : "the restore did not complete");
            return DrCommand.exitCode(List.of(outcome)).value();
        }
    }

    private Map<String, List<RestorePoint>> availablePoints(
            RecoveryClient client, ProtectedApplication application) {
        Map<String, List<RestorePoint>> own = application.status().restorePoints();
        Optional<String> backupOf = backupOf(application);
        if (backupOf.isPresent()) {
            ClusterName primary =
                    application
                            .status()
                            .primary()
                            .orElseThrow(() ->
                                    new ClientException(
                                            application.qualifiedName()
                                                    + " has no primary yet; see `portolan dr"
                                                    + " status`"));
            return VolumeBackup.pointsFor(
                    client.backups(dr.output()::printProblems),
                    location.orElse(application.status().backupLocation()),
                    backupOf.get(),
                    own.keySet(),
                    primary);
        }
        String former = retainedFrom;
        if (former == null) {
            return own;
        }
        Predicate<ClusterName> ready = client.readyMembers();
        List<RetainedCopy> copies =
                client.retainedCopies(application.namespace()).stream()
                        .filter(copy ->
                                copy.belongsTo(application.namespace(), former)
                                        && ready.test(copy.status().member()))
                        .toList();
        if (copies.isEmpty()) {
            throw new ClientException(
                    "no ready member retains snapshots of %s/%s; `portolan dr retained` lists the former applications"
                            .formatted(application.namespace(), former));
        }
        return RetainedCopy.pointsFor(copies, own.keySet());
    }

    private Optional<String> backupOf(ProtectedApplication application) {
        if (fromBackup != null && (retainedFrom != null || !fromBackup.matches("|[^/]+/[^/]+"))) {
            throw new ClientException(
                    "--from-backup takes nothing or NAMESPACE/APP, and excludes --retained-from");
        }
        if (fromBackup == null
                ? location.isPresent()
                : location.isEmpty() && application.status().backupLocation().isEmpty()) {
            throw new ClientException(
                    "--from-backup needs --location if the policy has no backup, and --location"
                            + " needs --from-backup");
        }
        return Optional.ofNullable(fromBackup)
                .map(name -> name.isEmpty() ? application.qualifiedName() : name);
    }

    private Instant newestTime(Map<String, List<RestorePoint>> points) {
        Instant newest =
                points.values().stream()
                        .flatMap(List::stream)
                        .map(RestorePoint::time)
                        .max(Comparator.naturalOrder())
                        .orElse(Instant.EPOCH);
        // An application's own snapshots are ordered by their numbers.
        if (fromBackup != null || retainedFrom != null) {
            RestorePlan.checkLatest(newest, Instant.now());
        }
        return newest;
    }
}
