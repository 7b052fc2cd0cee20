package dev.portolan.replication.agent;

import com.google.common.collect.Maps;
import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeDrill;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationStore;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;

/**
 * Restores the newest generations of the groups that this node hosts into the claims of drills, one
 * group at a time. It pins the generation and takes no lock of the group, so transfers and a
 * promotion go on. A restore is repeated until its outcome is stored, and no copy starts before
 * that.
 *
 * <p>One thread calls {@link #poll}; the restore has a thread of its own.
 */
public final class DrillRestorer {
    private static final Logger LOG = LoggerFactory.getLogger(DrillRestorer.class);

    /** The member's VolumeDrills. Failures throw {@link ReplicationException}. */
    public interface Api {
        /** Lists the VolumeDrills in all namespaces from a cache. */
        List<VolumeDrill> list();

        /** Stores the outcome of one group's restore, unless the drill is gone. */
        void report(VolumeDrill drill, String group, VolumeDrill.Restore outcome);
    }

    private record Request(String drill, GroupName group) {}

    private final Api api;
    private final ClaimMounts mounts;
    private final Function<GroupName, Optional<GenerationStore>> hostedStores;
    private final InstantSource clock;
    private final ExecutorService worker =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("drill-restore").factory());

    /**
     * A finished restore stays here until the cache shows its outcome, so that it never runs under
     * the copy.
     */
    private final Map<Request, Future<VolumeDrill.Restore>> restores = new HashMap<>();

    DrillRestorer(
            Api api,
            ClaimMounts mounts,
            Function<GroupName, Optional<GenerationStore>> hostedStores,
            InstantSource clock) {
        this.api = api;
        this.mounts = mounts;
        this.hostedStores = hostedStores;
        this.clock = clock;
    }

    /**
     * Starts the restores whose claims are mounted, reports finished ones, and cancels obsolete
     * ones.
     */
    void poll() {
        Map<Request, VolumeDrill> open = new HashMap<>();
        for (VolumeDrill drill : api.list()) {
            for (String group : drill.spec().groups().keySet()) {
                if (!drill.status().groups().containsKey(group)) {
                    var name = new GroupName(drill.namespace(), drill.spec().application(), group);
                    open.put(new Request(drill.name(), name), drill);
                }
            }
        }
        for (Request request : Set.copyOf(restores.keySet())) {
            if (!open.containsKey(request)) {
                cancel(request);
            }
        }
        open.forEach((request, drill) -> {
            try {
                follow(request, drill);
            } catch (ReplicationException e) {
                LOG.info(
                        "event=drill-restore-retrying drill={} group={} reason=\"{}\"",
                        request.drill(),
                        request.group(),
                        e.getMessage());
            }
        });
    }

    private void follow(Request request, VolumeDrill drill) {
        Future<VolumeDrill.Restore> restore = restores.get(request);
        if (restore != null && restore.state() == Future.State.SUCCESS) {
            api.report(drill, request.group().group(), restore.resultNow());
            return;
        }
        Optional<GenerationStore> store = hostedStores.apply(request.group());
        Optional<Map<String, Path>> volumes = store.flatMap(_ -> mounted(drill, request.group()));
        if (volumes.isEmpty()) {
            cancel(request);
        } else if (restore == null) {
            restores.put(
                    request,
                    worker.submit(() -> restore(request, store.orElseThrow(), volumes.get())));
        }
    }

    /** Returns the drill's volumes by the names of the real claims, if all are mounted. */
    private Optional<Map<String, Path>> mounted(VolumeDrill drill, GroupName group) {
        List<String> claims = drill.spec().groups().getOrDefault(group.group(), List.of());
        Map<String, String> names =
                Maps.toMap(claims, claim -> VolumeDrill.claimName(drill.name(), claim));
        Map<String, Path> volumes = mounts.mounted(drill.namespace(), names);
        return volumes.keySet().containsAll(claims) ? Optional.of(volumes) : Optional.empty();
    }

    private VolumeDrill.Restore restore(
            Request request, GenerationStore store, Map<String, Path> volumes) {
        Instant start = clock.instant();
        try (GenerationStore.Pin pin =
                store.pinNewest()
                        .orElseThrow(() ->
                                new ReplicationException(
                                        "the host of " + request.group() + " has no generation"))) {
            store.restore(pin.manifest(), volumes);
            LOG.info(
                    "event=drill-restored drill={} group={} generation={}",
                    request.drill(),
                    request.group(),
                    pin.manifest().id());
            return new VolumeDrill.Restore(start, Optional.of(pin.manifest().snapshotTime()), "");
        } catch (RuntimeException e) {
            return new VolumeDrill.Restore(
                    start,
                    Optional.empty(),
                    Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    private void cancel(Request request) {
        Optional.ofNullable(restores.remove(request)).ifPresent(restore -> restore.cancel(true));
    }

    void close() {
        worker.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(worker, AgentLoops.STOP_TIMEOUT)) {
            LOG.warn("event=drill-restore-stop-slow");
        }
    }
}
