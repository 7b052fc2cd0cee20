package dev.portolan.members.report;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Limits the size of each namespace's stored MemberServices. Each reports the endpoints of one
 * Service in one member, so the total grows with Services times pods times members. Sizes are
 * estimated without building the JSON, which alone could exhaust the heap. Used for one pass; not
 * thread-safe.
 */
final class ServiceReportBudget {
    private static final int BYTES_PER_REPORT = 512;
    private static final int BYTES_PER_ENTRY = 128;

    private final long maxBytes;
    private final Map<Namespace, Long> usedBytes = new HashMap<>();
    private final Set<Namespace> exceededNamespaces = new HashSet<>();

    ServiceReportBudget(long maxBytesPerNamespace) {
        this.maxBytes = maxBytesPerNamespace;
    }

    void addStored(MemberService report) {
        usedBytes.merge(report.namespace(), estimateBytes(report), Long::sum);
    }

    /**
     * Counts a change, unless it grows the namespace beyond the limit. Returns whether it may be
     * written.
     */
    boolean tryReplace(Optional<MemberService> before, MemberService after) {
        long growthBytes =
                estimateBytes(after) - before.map(ServiceReportBudget::estimateBytes).orElse(0L);
        if (growthBytes > 0
                && usedBytes.getOrDefault(after.namespace(), 0L) + growthBytes > maxBytes) {
            exceededNamespaces.add(after.namespace());
            return false;
        }
        usedBytes.merge(after.namespace(), growthBytes, Long::sum);
        return true;
    }

    /** Returns the namespaces in which a change was refused. */
    Set<Namespace> exceededNamespaces() {
        return exceededNamespaces;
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
