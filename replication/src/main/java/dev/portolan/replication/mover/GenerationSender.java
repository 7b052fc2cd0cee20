package dev.portolan.replication.mover;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.ManifestEntry;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * The client side of the data mover: sends one snapshot generation over one connection.
 *
 * <p>The receiver gets the manifest and requests the pages it lacks, so the sender keeps no state
 * about it. A retry sends the difference from the receiver's last complete generation. Memory use
 * is the manifest, one bit per page, and one segment.
 */
public final class GenerationSender {
    private static final int MANIFEST_CHUNK_BYTES = 1 << 20;

    private final ClusterName self;
    private final PeerTls tls;

    public GenerationSender(ClusterName self, PeerTls tls) {
        this.self = self;
        this.tls = tls;
    }

    /** The amount of data that a transfer sent. */
    public record TransferStats(int pages, long bytesOnWire) {}

    /**
     * Sends a generation, and returns once the receiver has stored it durably and confirmed its
     * digest.
     *
     * @param plain a connected socket whose read timeout is also applied to writes; the caller
     *     closes it
     * @param receiver the member whose certificate the peer must present
     * @param epoch the epoch in which this member is the primary
     * @throws ReplicationException if the transfer fails or is refused
     */
    public TransferStats send(
            Socket plain,
            ClusterName receiver,
            GenerationStore store,
            GenerationManifest manifest,
            Epoch epoch) {
        try {
            Socket socket = tls.connect(plain, receiver);
            try (var out =
                    new WriteTimeoutOutputStream(
                            socket.getOutputStream(),
                            plain,
                            Duration.ofMillis(plain.getSoTimeout()))) {
                return transfer(
                        new DataInputStream(new BufferedInputStream(socket.getInputStream())),
                        new DataOutputStream(new BufferedOutputStream(out, 1 << 16)),
                        store,
                        manifest,
                        epoch);
            }
        } catch (IOException e) {
            throw new ReplicationException(
                    "cannot send generation " + manifest.id() + " of " + manifest.group(), e);
        }
    }

    private TransferStats transfer(
            DataInputStream in,
            DataOutputStream out,
            GenerationStore store,
            GenerationManifest manifest,
            Epoch epoch)
            throws IOException {
        var hello = new TransferHello(manifest.group(), epoch, self, manifest.id());
        new MoverFrame(MoverFrame.Type.HELLO, hello.toBytes()).write(out);
        out.flush();
        MoverFrame.expect(in, MoverFrame.Type.WELCOME);
        sendManifest(out, manifest.toBytes());
        Map<Integer, BitSet> requestedPages = readRequestedPages(in, manifest);
        int pages = 0;
        try (var segments = new PageSegmentWriter(out)) {
            for (var request : requestedPages.entrySet()) {
                var entry = (ManifestEntry.RegularFile) manifest.entries().get(request.getKey());
                try (FileChannel file =
                        FileChannel.open(
                                store.file(manifest.id(), entry), StandardOpenOption.READ)) {
                    segments.write(request.getKey(), entry, file, request.getValue());
                }
                pages += request.getValue().cardinality();
            }
        }
        new MoverFrame(MoverFrame.Type.COMMIT, new byte[0]).write(out);
        out.flush();
        String storedDigest = MoverFrame.expect(in, MoverFrame.Type.STORED).text();
        if (!storedDigest.equals(manifest.digest())) {
            throw new IOException(
                    "the receiver stored digest "
                            + storedDigest
                            + "; expected "
                            + manifest.digest());
        }
        return new TransferStats(pages, out.size());
    }

    private static void sendManifest(DataOutputStream out, byte[] manifest) throws IOException {
        for (int offset = 0; offset < manifest.length; offset += MANIFEST_CHUNK_BYTES) {
            int length = Math.min(MANIFEST_CHUNK_BYTES, manifest.length - offset);
            new MoverFrame(
                            MoverFrame.Type.MANIFEST,
                            ByteBuffer.allocate(4 + length)
                                    .putInt(manifest.length)
                                    .put(manifest, offset, length)
                                    .array())
                    .write(out);
        }
        out.flush();
    }

    private static Map<Integer, BitSet> readRequestedPages(
            DataInputStream in, GenerationManifest manifest) throws IOException {
        Map<Integer, BitSet> requestedPages = new TreeMap<>();
        while (true) {
            MoverFrame frame = MoverFrame.read(in);
            switch (frame.type()) {
                case NEED -> addRequestedPages(frame, manifest, requestedPages);
                case NEED_END -> {
                    return requestedPages;
                }
                case REFUSED -> throw new TransferRefusedException(frame.text());
                default -> throw new IOException("got " + frame.type() + " instead of NEED");
            }
        }
    }

    private static void addRequestedPages(
            MoverFrame frame, GenerationManifest manifest, Map<Integer, BitSet> requestedPages)
            throws IOException {
        ByteBuffer payload = frame.buffer();
        while (payload.remaining() >= PageRange.ENCODED_BYTES) {
            PageRange range = PageRange.read(payload);
            if (range.entryIndex() < 0
                    || range.entryIndex() >= manifest.entries().size()
                    || !(manifest.entries().get(range.entryIndex())
                            instanceof ManifestEntry.RegularFile content)
                    || range.firstPage() < 0
                    || range.count() < 1
                    || (long) range.firstPage() + range.count() > content.pages().count()) {
                throw new IOException("the receiver requested pages that are not in the manifest");
            }
            requestedPages
                    .computeIfAbsent(range.entryIndex(), entry -> new BitSet())
                    .set(range.firstPage(), range.firstPage() + range.count());
        }
    }
}
