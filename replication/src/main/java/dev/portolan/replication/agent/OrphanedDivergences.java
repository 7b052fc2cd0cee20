package dev.portolan.replication.agent;

import com.google.common.collect.Sets;

import dev.portolan.model.resource.Namespace;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DivergenceDirectories;
import dev.portolan.replication.pages.NamespaceShares;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Counts the unreplicated writes of groups that this node no longer hosts towards their namespaces'
 * shares of the disk. A hosted group's store counts its own. For one thread.
 */
final class OrphanedDivergences {
    private record Orphan(DivergenceDirectories divergences, NamespaceShares.Account disk) {}

    private final Path dataDirectory;
    private final NamespaceShares disk;
    private final Map<Path, Orphan> orphans = new HashMap<>();

    OrphanedDivergences(Path dataDirectory, NamespaceShares disk) {
        this.dataDirectory = dataDirectory;
        this.disk = disk;
    }

    /** Follows the directories, which an administrator may also delete by hand. */
    void poll() {
        Set<Path> found = new HashSet<>();
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(dataDirectory, "*_*_*")) {
            for (Path group : groups) {
                if (Files.isDirectory(group) && !Files.exists(group.resolve(LedgerFile.NAME))) {
                    found.add(group);
                }
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot list " + dataDirectory, e);
        }
        for (Path gone : List.copyOf(Sets.difference(orphans.keySet(), found))) {
            Objects.requireNonNull(orphans.remove(gone)).disk().close();
        }
        found.forEach(group ->
                orphans.computeIfAbsent(group, this::open).divergences().update(List.of()));
    }

    private Orphan open(Path group) {
        String name = String.valueOf(group.getFileName());
        NamespaceShares.Account account =
                disk.open(new Namespace(name.substring(0, name.indexOf('_'))));
        return new Orphan(new DivergenceDirectories(group, account), account);
    }
}
