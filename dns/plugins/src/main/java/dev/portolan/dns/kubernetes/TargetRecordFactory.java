package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.NameLookupResult.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Builds the A, AAAA and SRV records of one owner name from the targets of a lookup. */
record TargetRecordFactory(DomainName owner, DomainName zone, int ttlSeconds) {
    /** SRV records, with the addresses of their targets for the additional section. */
    record SrvRecords(List<ResourceRecord> answers, List<ResourceRecord> additional) {}

    /**
     * Returns one record per distinct address of the family that {@code type} (A or AAAA) selects.
     */
    List<ResourceRecord> addressRecords(List<Target> targets, int type) {
        int addressBytes = type == RecordType.A ? 4 : 16;
        List<ResourceRecord> records = new ArrayList<>(targets.size());
        Set<InetAddress> seen = targets.size() > 1 ? new HashSet<>() : Set.of();
        for (Target target : targets) {
            byte[] address = target.address().getAddress();
            if (address.length == addressBytes
                    && (targets.size() == 1 || seen.add(target.address()))) {
                records.add(ResourceRecord.address(owner, ttlSeconds, address));
            }
        }
        return records;
    }

    /**
     * Returns one SRV record per distinct name and port. Every record has the same weight: 100
     * divided by the number of targets including duplicates, and at least 1.
     */
    SrvRecords srvRecords(List<Target> targets) {
        int weight = weight(targets.size());
        List<ResourceRecord> answers = new ArrayList<>();
        List<ResourceRecord> additional = new ArrayList<>();
        Set<Object> seen = new HashSet<>();
        for (Target target : targets) {
            DomainName name = ClusterNameLookup.absoluteName(zone, target.labels()).orElse(null);
            if (name == null || target.port() < 0) {
                continue;
            }
            if (seen.add(new NameAndPort(name, target.port()))) {
                answers.add(ResourceRecord.srv(owner, ttlSeconds, 0, weight, target.port(), name));
            }
            if (seen.add(new NameAndAddress(name, target.address()))) {
                additional.add(
                        ResourceRecord.address(name, ttlSeconds, target.address().getAddress()));
            }
        }
        return new SrvRecords(answers, additional);
    }

    /** An external host name and port, such as a cloud load balancer's. */
    record Host(DomainName name, int port) {}

    /** Returns one SRV record per distinct host and port. */
    List<ResourceRecord> srvRecordsForHosts(List<Host> hosts) {
        int weight = weight(hosts.size());
        return hosts.stream()
                .filter(host -> host.port() >= 0)
                .distinct()
                .map(host ->
                        ResourceRecord.srv(owner, ttlSeconds, 0, weight, host.port(), host.name()))
                .toList();
    }

    private static int weight(int recordCount) {
        return Math.max(1, 100 / Math.max(1, recordCount));
    }

    private record NameAndPort(DomainName name, int port) {}

    private record NameAndAddress(DomainName name, InetAddress address) {}
}
