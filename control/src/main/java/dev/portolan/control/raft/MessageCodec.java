package dev.portolan.control.raft;

import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.control.raft.Message.Excluded.Reason;

import java.util.ArrayList;
import java.util.List;

/**
 * The wire encoding of a {@link Message}. Never reuse a type code.
 */
public final class MessageCodec {
    /**
 * The size limit of one message. The leader splits entries across messages as needed.
 */
    public static final int LARGEST = 4 * 1024 * 1024;

    public static final WireCodec<Message> CODEC =
            new WireCodec<>("Raft message", MessageCodec::write, MessageCodec::read);

    private static final int ASK_VOTE = 1;
    private static final int VOTE = 2;
    private static final int APPEND = 3;
    private static final int APPENDED = 4;
    private static final int INSTALL = 5;
    private static final int TAKE_OVER = 6;
    private static final int EXCLUDED = 7;
    private static final int RECEIVING = 8;

    /**
 * The size of an entry's kind, term and payload length.
 */
    private static final int SMALLEST_ENTRY = 1 + Long.BYTES + Integer.BYTES;

    private MessageCodec() {}

    private static void write(WireWriter out, Message message) {
        switch (message) {
            case Message.AskVote ask -> {
                out.tag(ASK_VOTE);
                out.number(ask.term());
                position(out, ask.last());
                out.flag(ask.trial());
                out.flag(ask.handover());
                out.number(ask.disk());
            }
            case Message.Vote vote -> {
                out.tag(VOTE);
                out.number(vote.term());
                out.flag(vote.trial());
                out.flag(vote.granted());
                out.number(vote.disk());
            }
            case Message.Append append -> {
                out.tag(APPEND);
                out.number(append.term());
                out.number(append.number());
                position(out, append.before());
                out.number(append.committed());
                out.integer(append.entries().size());
                for (Entry entry : append.entries()) {
                    out.tag(entry.kind().ordinal());
                    out.number(entry.term());
                    out.bytes(entry.payload());
                }
            }
            case Message.Appended appended -> {
                out.tag(APPENDED);
                out.number(appended.term());
                out.number(appended.number());
                out.flag(appended.matches());
                out.number(appended.index());
                out.number(appended.disk());
            }
            case Message.Receiving receiving -> {
                out.tag(RECEIVING);
                out.number(receiving.term());
                out.number(receiving.disk());
            }
            case Message.Install install -> {
                out.tag(INSTALL);
                out.number(install.term());
                out.number(install.number());
                position(out, install.snapshot().last());
                out.bytes(Members.CODEC.encode(install.snapshot().members()));
                out.bytes(install.snapshot().state());
            }
            case Message.TakeOver order -> {
                out.tag(TAKE_OVER);
                out.number(order.term());
            }
            case Message.Excluded exclusion -> {
                out.tag(EXCLUDED);
                out.number(exclusion.term());
                out.number(exclusion.since());
                out.tag(exclusion.reason().ordinal());
            }
        }
    }

    private static Message read(WireReader in) {
        int tag = in.tag();
        long term = in.natural();
        return switch (tag) {
            case ASK_VOTE ->
                    new Message.AskVote(term, position(in), in.flag(), in.flag(), in.number());
            case VOTE -> new Message.Vote(term, in.flag(), in.flag(), in.number());
            case APPEND -> append(in, term);
            case APPENDED ->
                    new Message.Appended(term, in.natural(), in.flag(), in.natural(), in.number());
            case RECEIVING -> new Message.Receiving(term, in.number());
            case INSTALL ->
                    new Message.Install(
                            term,
                            in.natural(),
                            new Snapshot(
                                    position(in), Members.CODEC.decode(in.bytes()), in.bytes()));
            case TAKE_OVER -> new Message.TakeOver(term);
            case EXCLUDED -> new Message.Excluded(term, in.natural(), in.choice(Reason.values()));
            default -> throw in.malformed("unknown message type " + tag);
        };
    }

    private static Message append(WireReader in, long term) {
        long number = in.natural();
        Position before = position(in);
        long committed = in.natural();
        int count = in.count(SMALLEST_ENTRY);
        List<Entry> entries = new ArrayList<>(count);
        for (int i = 1; i <= count; i++) {
            Entry.Kind kind = in.choice(Entry.Kind.values());
            Position position = new Position(before.index() + i, in.natural());
            entries.add(new Entry(position, kind, in.bytes()));
        }
        return new Message.Append(term, number, before, entries, committed);
    }

    private static void position(WireWriter out, Position position) {
        out.number(position.index());
        out.number(position.term());
    }

    private static Position position(WireReader in) {
        return new Position(in.natural(), in.natural());
    }
}
