package dev.portolan.propagation.report;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Limits the size of each namespace's stored MemberServices, and of those that a member reports
 * without a placement. Each reports the endpoints of one Service in one member, so the total grows
 * with Services times pods times members. Sizes are estimated without building the JSON, which
 * alone could exhaust the heap. Thread-safe.
 */
final class ServiceReportBudget {
    private static final int BYTES_PER_REPORT = 512;
    private static final int BYTES_PER_ENTRY = 128;

    /** The text that {@link #BYTES_PER_ENTRY} allows for. */
    private static final int USUAL_TEXT_BYTES = 64;

    private static final int NAMESPACES_PER_MEMBER = 4;

    /** An export also costs a ServiceImport, DNS records and entries in the indexes. */
    private static final int MIN_BYTES_PER_EXPORT = 8 * 1024;

    private final long maxBytes;
    private final Map<ResourceKey, Map<Object, Long>> charges = new HashMap<>();

    /** By namespace, and by member. */
    private final Map<Object, Long> totals = new HashMap<>();

    /** Returns the bytes that a report adds to each total that it counts in. */
    private static Map<Object, Long> chargesOf(ResourceKey key, MemberService report) {
        long bytes = estimateBytes(report);
        return report.spec().placed()
                ? Map.of(key.namespace(), bytes)
                : Map.of(
                        key.namespace(),
                        bytes,
                        report.spec().cluster(),
                        Math.max(bytes, MIN_BYTES_PER_EXPORT));
    }

    ServiceReportBudget(long maxBytesPerNamespace) {
        this.maxBytes = maxBytesPerNamespace;
    }

    /** Counts a report as it is stored, in place of its earlier version. */
    synchronized void count(ResourceKey key, Optional<MemberService> report) {
        Map<Object, Long> after = report.map(found -> chargesOf(key, found)).orElse(Map.of());
        charges.getOrDefault(key, Map.of()).forEach((account, bytes) -> add(account, -bytes));
        after.forEach(this::add);
        charges.compute(key, (_, _) -> after.isEmpty() ? null : after);
    }

    private void add(Object account, long bytes) {
        totals.merge(account, bytes, (total, more) -> total + more == 0 ? null : total + more);
    }

    /**
     * Counts a change, unless it grows a total beyond its limit. Returns whether it may be written.
     */
    synchronized boolean tryReplace(ResourceKey key, MemberService report) {
        Map<Object, Long> before = charges.getOrDefault(key, Map.of());
        for (Map.Entry<Object, Long> charge : chargesOf(key, report).entrySet()) {
            Object account = charge.getKey();
            long growthBytes = charge.getValue() - before.getOrDefault(account, 0L);
            long limit =
                    account instanceof Namespace
                            ? limitFor(report)
                            : NAMESPACES_PER_MEMBER * maxBytes;
            if (growthBytes > 0 && totals.getOrDefault(account, 0L) + growthBytes > limit) {
                return false;
            }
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
                + Stream.of(
                                spec.clusterIps(),
                                spec.importIps(),
                                spec.gatewayAddresses(),
                                spec.loadBalancerHosts(),
                                spec.allowedCallers().members(),
                                spec.allowedCallers().namespaces(),
                                spec.traffic().ipFamilies(),
                                List.of(
                                        spec.service(),
                                        spec.answer(),
                                        spec.traffic().internalTrafficPolicy(),
                                        spec.traffic().trafficDistribution()))
                        .flatMap(List::stream)
                        .mapToLong(text -> BYTES_PER_ENTRY / 8 + text.length())
                        .sum()
                + estimateBytes(spec.ports())
                + estimateBytes(spec.targetPorts())
                + estimateBytes(spec.labels())
                + estimateBytes(spec.exportedMetadata().labels())
                + estimateBytes(spec.exportedMetadata().annotations())
                + spec.endpoints().stream()
                        .mapToLong(endpoint ->
                                BYTES_PER_ENTRY
                                        + longText(
                                                endpoint.address(),
                                                endpoint.hostname().orElse(""),
                                                endpoint.nodeName(),
                                                endpoint.zone())
                                        + estimateBytes(endpoint.ports()))
                        .sum();
    }

    private static long estimateBytes(List<ServicePort> ports) {
        return ports.stream()
                .mapToLong(port ->
                        BYTES_PER_ENTRY
                                + longText(port.name(), port.protocol())
                                + port.appProtocol().length())
                .sum();
    }

    private static long estimateBytes(Map<String, String> entries) {
        return entries.entrySet().stream()
                .mapToLong(entry ->
                        BYTES_PER_ENTRY + entry.getKey().length() + entry.getValue().length())
                .sum();
    }

    private static long longText(String... texts) {
        return Math.max(0, Stream.of(texts).mapToLong(String::length).sum() - USUAL_TEXT_BYTES);
    }
}
