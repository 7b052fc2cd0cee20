package dev.portolan.propagation.observe;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds {@code MemberCluster.status.volumeClaims} from a member's PersistentVolumeClaims, so that
 * the scheduler knows where a workload's data is. Pure.
 */
final class BoundClaims {
    /** The maximum size of the list as JSON: about 10,000 names. */
    private static final int MAX_BYTES = 256 * 1024;

    /** The wildcard that replaces an oversized list, and means that any claim may exist. */
    private static final List<String> UNLISTED = List.of(MemberCluster.Status.UNLISTED);

    private BoundClaims() {}

    /**
     * Returns the sorted claim names of each namespace. Above the size limit, the longest lists are
     * replaced by a wildcard first, so that one tenant cannot displace the claims of another.
     */
    static Map<String, List<String>> byNamespace(Collection<Document> claims) {
        Map<String, List<String>> names = new TreeMap<>();
        claims.stream()
                .filter(BoundClaims::holdsData)
                .forEach(claim ->
                        names.computeIfAbsent(claim.namespace().name(), _ -> new ArrayList<>())
                                .add(claim.name()));
        names.replaceAll((_, list) -> list.stream().sorted().toList());
        long bytes =
                names.entrySet().stream()
                        .mapToLong(entry ->
                                entry.getKey().length()
                                        + "'':[]".length()
                                        + jsonBytes(entry.getValue()))
                        .sum();
        var bySize = new ArrayList<>(names.entrySet());
        bySize.sort(Comparator.comparingLong(entry -> jsonBytes(entry.getValue())));
        while (bytes > MAX_BYTES && !bySize.isEmpty()) {
            bytes -= jsonBytes(bySize.removeLast().setValue(UNLISTED)) - jsonBytes(UNLISTED);
        }
        return bytes > MAX_BYTES ? Map.of(MemberCluster.Status.UNLISTED, UNLISTED) : names;
    }

    /**
     * Returns true for a bound claim with lasting data. A claim that a pod owns, such as a generic
     * ephemeral volume, is deleted with the pod.
     */
    static boolean holdsData(Document claim) {
        return claim.text("status", "phase").equals("Bound")
                && !ObjectFields.isTerminating(claim)
                && claim.items("metadata", "ownerReferences").stream()
                        .noneMatch(owner -> owner.path("kind").asText().equals("Pod"));
    }

    private static long jsonBytes(List<String> names) {
        return names.stream().mapToLong(name -> name.length() + "'',".length()).sum();
    }
}
