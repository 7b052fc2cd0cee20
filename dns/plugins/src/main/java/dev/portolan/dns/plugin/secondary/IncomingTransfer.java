package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneChange;
import dev.portolan.dns.zone.ZoneException;

import org.xbill.DNS.Record;
import org.xbill.DNS.ZoneTransferException;
import org.xbill.DNS.ZoneTransferIn;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Collects one AXFR or IXFR, and aborts it if the primary sends too much. Not thread-safe. */
final class IncomingTransfer implements ZoneTransferIn.ZoneTransferHandler {
    /** The heap of a zone's node and its builder, besides the name. */
    private static final int NODE_BYTES = 256;

    private final long maxBytes;

    /** The owners and their ancestors, each of which becomes a node. */
    private final Set<DomainName> names = new HashSet<>();

    /**
     * One section for an AXFR. For an IXFR, deletions and additions in turn, each led by an SOA.
     */
    private final List<List<ResourceRecord>> sections = new ArrayList<>();

    private boolean incremental;
    private long retainedBytes;

    /**
     * Creates an empty transfer.
     *
     * @param maxBytes the limit on the heap that the received records may occupy
     */
    IncomingTransfer(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    @Override
    public void startAXFR() {
        sections.add(new ArrayList<>());
    }

    @Override
    public void startIXFR() {
        incremental = true;
    }

    @Override
    public void startIXFRDeletes(Record soa) throws ZoneTransferException {
        startSection(soa);
    }

    @Override
    public void startIXFRAdds(Record soa) throws ZoneTransferException {
        startSection(soa);
    }

    private void startSection(Record soa) throws ZoneTransferException {
        sections.add(new ArrayList<>());
        handleRecord(soa);
    }

    @Override
    public void handleRecord(Record received) throws ZoneTransferException {
        ResourceRecord record = ResourceRecord.of(received);
        if (!tryCharge(record)) {
            throw new ZoneTransferException(tooLarge());
        }
        sections.getLast().add(record);
    }

    private boolean tryCharge(ResourceRecord record) {
        retainedBytes += record.retainedBytes();
        for (DomainName name = record.owner();
                !name.equals(DomainName.ROOT) && names.add(name);
                name = name.parent()) {
            retainedBytes += NODE_BYTES + 2L * name.length();
        }
        return retainedBytes <= maxBytes;
    }

    private String tooLarge() {
        return "the zone needs more than "
                + maxBytes
                + " bytes; raise the heap if that is intended";
    }

    /** Returns the zone of a finished AXFR. */
    Zone toZone(DomainName origin) throws ZoneException {
        return Zone.of(origin, sections.isEmpty() ? List.of() : sections.getFirst());
    }

    /** Returns the zone after a finished IXFR, which may have brought nothing or the whole zone. */
    Zone applyTo(Zone previous) throws IOException {
        if (sections.isEmpty()) {
            return previous;
        }
        if (!incremental) {
            return toZone(previous.origin()).withHistoryFrom(previous);
        }
        if (!previous.axfrRecords().stream().allMatch(this::tryCharge)) {
            throw new IOException(tooLarge());
        }
        List<ZoneChange> changes = new ArrayList<>();
        for (int i = 0; i + 1 < sections.size(); i += 2) {
            List<ResourceRecord> removed = sections.get(i);
            List<ResourceRecord> added = sections.get(i + 1);
            changes.add(
                    new ZoneChange(
                            removed.getFirst(),
                            added.getFirst(),
                            removed.subList(1, removed.size()),
                            added.subList(1, added.size())));
        }
        return previous.with(changes);
    }
}
