package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GrantCause;
import dev.portolan.model.volume.RestorePoint;

/** The stored form of a {@link GrantCause}: a tag, and then its fields. */
final class GrantCauseCodec {
    private static final int FIRST = 1;
    private static final int FAILOVER = 2;
    private static final int RELOCATE = 3;
    private static final int FAILBACK = 4;
    private static final int RESTORE = 5;
    private static final int RETURN = 6;
    private static final int REVERSAL = 7;
    private static final int RELEASE = 8;
    private static final int FROM_BACKUP = 9;
    private static final int RESYNC = 10;

    private GrantCauseCodec() {}

    static void write(BinaryWriter out, GrantCause cause) {
        switch (cause) {
            case GrantCause.First() -> out.writeTag(FIRST);
            case GrantCause.Failover(String detail) -> write(out, FAILOVER, detail);
            case GrantCause.Relocate(ClusterName source) -> write(out, RELOCATE, source.value());
            case GrantCause.Failback(ClusterName source) -> write(out, FAILBACK, source.value());
            case GrantCause.Restore restore -> {
                out.writeTag(RESTORE);
                out.writeNumber(restore.point().generation().value());
                out.writeInstant(restore.point().time());
                out.writeOptional(restore.point().source(), source -> writeSource(out, source));
                out.writeOptional(restore.stopTime(), out::writeInstant);
            }
            case GrantCause.Return(String detail) -> write(out, RETURN, detail);
            case GrantCause.Reversal reversal -> {
                write(out, REVERSAL, reversal.target().value());
                out.writeOptional(reversal.detail(), out::writeString);
            }
            case GrantCause.Release(String detail) -> write(out, RELEASE, detail);
            case GrantCause.FromBackup(GrantCause original) -> {
                out.writeTag(FROM_BACKUP);
                write(out, original);
            }
            case GrantCause.Resync(Epoch reported) -> {
                out.writeTag(RESYNC);
                out.writeNumber(reported.value());
            }
        }
    }

    private static void write(BinaryWriter out, int tag, String field) {
        out.writeTag(tag);
        out.writeString(field);
    }

    private static void writeSource(BinaryWriter out, RestorePoint.Source source) {
        out.writeString(source.member().value());
        out.writeString(source.group());
        out.writeString(source.copy());
        out.writeString(source.location());
    }

    static GrantCause read(BinaryReader in) {
        int tag = in.readTag();
        return switch (tag) {
            case FIRST -> new GrantCause.First();
            case FAILOVER -> new GrantCause.Failover(in.readString());
            case RELOCATE -> new GrantCause.Relocate(readMember(in));
            case FAILBACK -> new GrantCause.Failback(readMember(in));
            case RESTORE -> new GrantCause.Restore(readPoint(in), in.readOptional(in::readInstant));
            case RETURN -> new GrantCause.Return(in.readString());
            case REVERSAL ->
                    new GrantCause.Reversal(readMember(in), in.readOptional(in::readString));
            case RELEASE -> new GrantCause.Release(in.readString());
            case FROM_BACKUP -> new GrantCause.FromBackup(read(in));
            case RESYNC -> new GrantCause.Resync(new Epoch(in.readLong()));
            default -> throw new StateFormatException("unknown tag " + tag + " of a grant's cause");
        };
    }

    private static RestorePoint readPoint(BinaryReader in) {
        return new RestorePoint(
                new Generation(in.readLong()),
                in.readInstant(),
                in.readOptional(() -> readSource(in)));
    }

    private static RestorePoint.Source readSource(BinaryReader in) {
        return new RestorePoint.Source(
                readMember(in), in.readString(), in.readString(), in.readString());
    }

    private static ClusterName readMember(BinaryReader in) {
        return new ClusterName(in.readString());
    }
}
