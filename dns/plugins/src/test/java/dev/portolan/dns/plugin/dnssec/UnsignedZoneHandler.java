package dev.portolan.dns.plugin.dnssec;

import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import org.xbill.DNS.Master;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Record;
import org.xbill.DNS.SetResponse;
import org.xbill.DNS.Type;
import org.xbill.DNS.Zone;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A stand-in for the {@code file} plugin that answers from an unsigned zone, using dnsjava's
 * lookup.
 */
final class UnsignedZoneHandler implements QueryHandler {
    private final Zone zone;

    UnsignedZoneHandler(String origin, String text) throws IOException {
        List<Record> records = new ArrayList<>();
        try (Master master =
                new Master(
                        new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                        new Name(origin))) {
            for (Record record = master.nextRecord();
                    record != null;
                    record = master.nextRecord()) {
                records.add(record);
            }
        }
        this.zone = new Zone(new Name(origin), records.toArray(Record[]::new));
    }

    @Override
    public Reply handle(Request request) {
        Query query = request.query();
        try {
            return answer(new Name(query.name().toWire()), query.type());
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private Reply answer(Name queryName, int type) {
        List<ResourceRecord> answers = new ArrayList<>();
        Name name = queryName;
        while (true) {
            RRset exact = type == Type.DS ? zone.findExactMatch(name, type) : null;
            SetResponse found = zone.findRecords(name, type);
            if (exact != null || found.isSuccessful()) {
                answers.addAll(records(exact != null ? exact : found.answers().getFirst()));
                return reply(answers, records(zone.getNS()));
            }
            if (found.isCNAME()) {
                answers.add(ResourceRecord.of(found.getCNAME()));
                name = found.getCNAME().getTarget();
            } else if (found.isDelegation() && type != Type.DS) {
                List<ResourceRecord> referral = new ArrayList<>(records(found.getNS()));
                RRset dsRecords = zone.findExactMatch(found.getNS().getName(), Type.DS);
                if (dsRecords != null) {
                    referral.addAll(records(dsRecords));
                }
                return Reply.empty(ResponseCode.NOERROR, 0, "file", "")
                        .withSections(answers, referral, List.of());
            } else {
                int code = found.isNXDOMAIN() ? ResponseCode.NXDOMAIN : ResponseCode.NOERROR;
                return reply(answers, List.of(ResourceRecord.of(zone.getSOA()))).withCode(code);
            }
        }
    }

    private static Reply reply(List<ResourceRecord> answers, List<ResourceRecord> authority) {
        return Reply.answer("file", answers, List.of()).withSections(answers, authority, List.of());
    }

    private static List<ResourceRecord> records(RRset rrset) {
        return rrset.rrs().stream()
                .map(ResourceRecord::of)
                .filter(record -> record.type() != RecordType.RRSIG)
                .toList();
    }
}
