package dev.portolan.replication.mover;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;
import dev.portolan.replication.generation.GenerationId;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * The first message from the sender of a volume snapshot, which names the sender and the snapshot
 * (generation) that it offers.
 *
 * @param epoch the fencing token under which the sender claims to be the volumes' writer; the
 *     receiver rejects any but its current one. {@link Epoch#NONE} marks a generation for a
 *     Restore.
 */
public record TransferHello(
        GroupName group, Epoch epoch, ClusterName sender, GenerationId generation) {
    byte[] toBytes() {
        var buffer = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(buffer)) {
            out.writeUTF(group.toString());
            out.writeLong(epoch.value());
            out.writeUTF(sender.value());
            out.writeLong(generation.epoch().value());
            out.writeLong(generation.number().value());
        } catch (IOException e) {
            throw new IllegalStateException("unexpected I/O error on an in-memory stream", e);
        }
        return buffer.toByteArray();
    }

    static TransferHello parse(byte[] bytes) throws IOException {
        try (var in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return new TransferHello(
                    GroupName.parse(in.readUTF()),
                    new Epoch(in.readLong()),
                    new ClusterName(in.readUTF()),
                    new GenerationId(new Epoch(in.readLong()), new Generation(in.readLong())));
        } catch (IllegalArgumentException e) {
            throw new IOException("invalid HELLO frame: " + e.getMessage(), e);
        }
    }
}
