package dev.portolan.propagation.report;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the size of each namespace's stored MemberServices. Each reports the endpoints of one
 * Service in one member, so the total grows with Services times pods times members. Sizes are
 * estimated without building the JSON, which alone could exhaust the heap. Thread-safe.
 */
final class ServiceReportBudget {
    private static final int BYTES_PER_REPORT = 512;
    private static final int BYTES_PER_ENTRY = 128;

    private final long maxBytes;
    private final Map<ResourceKey, Long> bytesByReport = new HashMap<>();
    private final Map<Namespace, Long> bytesByNamespace = new HashMap<>();

    ServiceReportBudget(long maxBytesPerNamespace) {
        this.maxBytes = maxBytesPerNamespace;
    }

    /** Counts a report as it is stored, in place of its earlier version. */
    synchronized void count(ResourceKey key, Optional<MemberService> report) {
        long bytes = report.map(ServiceReportBudget::estimateBytes).orElse(0L);
        long total =
                bytesByNamespace.getOrDefault(key.namespace(), 0L)
                        - bytesByReport.getOrDefault(key, 0L)
                        + bytes;
        bytesByReport.compute(key, (_, _) -> bytes == 0 ? null : bytes);
        bytesByNamespace.compute(key.namespace(), (_, _) -> total == 0 ? null : total);
    }

    /**
     * Counts a change, unless it grows the namespace beyond the limit. Returns whether it may be
     * written.
     */
    synchronized boolean tryReplace(ResourceKey key, MemberService report) {
        long growthBytes = estimateBytes(report) - bytesByReport.getOrDefault(key, 0L);
        if (growthBytes > 0
                && bytesByNamespace.getOrDefault(key.namespace(), 0L) + growthBytes
                        > limitFor(report)) {
            return false;
        }
        count(key, Optional.of(report));
        return true;
    }

    /** Any member can fill a namespace with exports, so the placed ones have a reserve. */
    private long limitFor(MemberService report) {
        return report.spec().placed() ? maxBytes + maxBytes / 4 : maxBytes;
    }

    private static long estimateBytes(MemberService report) {
        MemberService.Spec spec = report.spec();
        return BYTES_PER_REPORT
                + estimateBytes(spec.ports())
                + estimateBytes(spec.targetPorts())
                + estimateBytes(spec.labels())
                + estimateBytes(spec.exportedMetadata().labels())
                + estimateBytes(spec.exportedMetadata().annotations())
                + spec.endpoints().stream()
                        .mapToLong(endpoint -> BYTES_PER_ENTRY + estimateBytes(endpoint.ports()))
                        .sum();
    }

    private static long estimateBytes(List<ServicePort> ports) {
        return ports.stream()
                .mapToLong(port -> BYTES_PER_ENTRY + port.appProtocol().length())
                .sum();
    }

    private static long estimateBytes(Map<String, String> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry ->
                        BYTES_PER_ENTRY + entry.getKey().length() + entry.getValue().length())
                .sum();
    }
}
