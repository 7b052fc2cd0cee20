package dev.portolan.members.imports;

import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.workload.ServiceRef;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Writes the conditions of the ServiceExports inside a member. A failed write is repeated on the
 * next pass. Used by one thread.
 */
public final class ExportReporter {
    private static final Logger LOG = LoggerFactory.getLogger(ExportReporter.class);

    private final MemberConnection connection;
    private final InstantSource clock;

    public ExportReporter(MemberConnection connection, InstantSource clock) {
        this.connection = connection;
        this.clock = clock;
    }

    /**
     * Updates the conditions that have changed.
     *
     * @param exports the ServiceExports in the member
     * @param services the services observed in the member
     */
    public void report(
            Collection<Document> exports,
            Map<ServiceRef, MemberService> services,
            List<MergedExport> mergedExports) {
        Map<ServiceRef, MergedExport> byName = new HashMap<>();
        mergedExports.forEach(service -> byName.put(service.service(), service));
        for (Document export : exports) {
            ServiceRef ref = new ServiceRef(export.namespace(), export.name());
            MemberService localService = services.get(ref);
            var source =
                    new ExportConditions.ExportSource(
                            Optional.of(connection.member()),
                            localService == null
                                    ? ExportConditions.ServiceState.MISSING
                                    : ExportConditions.ServiceState.of(localService.spec()));
            ExportConditions.next(
                            export, source, Optional.ofNullable(byName.get(ref)), clock.instant())
                    .ifPresent(this::write);
        }
    }

    private void write(Document export) {
        ResourceKey key =
                new ResourceKey(ResourceType.SERVICE_EXPORTS, export.namespace(), export.name());
        try {
            connection.applyStatus(key, export);
        } catch (MemberException e) {
            LOG.info(
                    "event=export-status-not-written member={} object=\"{}\" reason=\"{}\"",
                    connection.member(),
                    key,
                    e.getMessage());
        }
    }
}
