package dev.portolan.replication.mover;

import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.GenerationManifest;
import dev.portolan.replication.generation.GenerationStore;
import dev.portolan.replication.generation.ManifestReader;
import dev.portolan.replication.generation.StagedGeneration;
import dev.portolan.replication.pages.NamespaceShares;
import dev.portolan.replication.pages.PageDigest;
import dev.portolan.replication.pages.PageReader;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The receiver's side of one admitted transfer. Requests the pages that the store lacks, and checks
 * each against the manifest before it stores it. Use an instance once.
 */
final class IncomingTransfer {
    private final FrameChannel channel;
    private final KeepAlive keepAlive;
    private final TransferHello hello;
    private final GenerationStore store;
    private final ReceiverPolicy.Committer committer;

    IncomingTransfer(
            FrameChannel channel,
            KeepAlive keepAlive,
            TransferHello hello,
            ReceiverPolicy.Admitted admitted) {
        this.channel = channel;
        this.keepAlive = keepAlive;
        this.hello = hello;
        store = admitted.store();
        committer = admitted.committer();
    }

    /** Receives and commits the generation, and confirms it to the sender. */
    GenerationManifest run() throws IOException {
        try (StagedGeneration staged = keepAlive.during(store::stageIncoming);
                NamespaceShares.Account heap = store.openHeapAccount()) {
            Optional<GenerationStore.Pin> newest = store.pinNewest();
            try {
                receive(staged, newest.map(GenerationStore.Pin::manifest), heap);
            } catch (BufferUnderflowException e) {
                throw new IOException("received a truncated frame", e);
            } finally {
                newest.ifPresent(GenerationStore.Pin::close);
            }
            Optional<String> rejection =
                    keepAlive.during(() -> {
                        staged.sync();
                        return committer.commit(staged);
                    });
            if (rejection.isPresent()) {
                throw new TransferRefusedException(rejection.get());
            }
            channel.send(FrameType.STORED, staged.manifest().digest());
            return staged.manifest();
        }
    }

    private void receive(
            StagedGeneration staged,
            Optional<GenerationManifest> newest,
            NamespaceShares.Account heap)
            throws IOException {
        channel.send(FrameType.WELCOME, newest.map(GenerationManifest::digest).orElse(""));
        boolean senderHasBase = channel.expect(FrameType.BASE).payload().get() != 0;
        Optional<Path> base = newest.filter(_ -> senderHasBase).map(store::manifestFile);
        ManifestDelta.receive(channel, staged.manifestFile(), base);
        BitSet needed =
                keepAlive.during(() -> {
                    checkAnnounced(staged.readManifest());
                    heap.take(
                            staged.manifest().pageCount()
                                    / 2); // the bitmap, as it grows and is sent
                    return findMissingPages(staged.manifestFile(), newest.map(store::manifestFile));
                });
        byte[] bitmap = needed.toByteArray();
        for (int offset = 0; offset < bitmap.length; offset += FrameChannel.MAX_PAYLOAD_BYTES) {
            channel.send(
                    FrameType.NEED,
                    ByteBuffer.wrap(
                            bitmap,
                            offset,
                            Math.min(FrameChannel.MAX_PAYLOAD_BYTES, bitmap.length - offset)));
        }
        channel.send(FrameType.NEED_END);
        try (var cursor = new PageCursor(staged.manifestFile(), base);
                PageReader pages = store.pages().reader()) {
            receivePages(needed, cursor, pages);
        }
        channel.expect(FrameType.COMMIT);
    }

    private void checkAnnounced(GenerationManifest manifest) throws TransferRefusedException {
        if (!manifest.id().equals(hello.generation()) || !manifest.group().equals(hello.group())) {
            throw new TransferRefusedException(
                    "the sender announced "
                            + hello.generation()
                            + " of "
                            + hello.group()
                            + " but sent "
                            + manifest.id()
                            + " of "
                            + manifest.group());
        }
    }

    /** Returns the numbers of the pages to request, after checking that the disk can hold them. */
    private BitSet findMissingPages(Path manifestFile, Optional<Path> complete) throws IOException {
        var missing = new BitSet();
        var missingBytes = new AtomicLong();
        ManifestReader.forEachNewPage(
                manifestFile,
                complete,
                (entry, index, number) -> {
                    if (!store.pages().contains(entry.pages().digest(index))) {
                        missing.set(number);
                        missingBytes.addAndGet(entry.pages().length(index));
                    }
                });
        store.checkRoomFor(missingBytes.get());
        return missing;
    }

    private void receivePages(BitSet needed, PageCursor cursor, PageReader pages)
            throws IOException {
        var patch = new PagePatch(pages);
        ByteBuffer frame = ByteBuffer.allocate(0);
        for (int number = needed.nextSetBit(0);
                number >= 0;
                number = needed.nextSetBit(number + 1)) {
            if (!frame.hasRemaining()) {
                frame = channel.expect(FrameType.PAGES).payload();
            }
            PageCursor.Page page = cursor.advanceTo(number);
            ByteBuffer content = patch.decode(page, frame);
            if (!PageDigest.of(content).equals(page.digest())) {
                boolean baseIsIntact = pages.verify(page.base(), page.baseLength());
                throw new TransferRefusedException(
                        baseIsIntact ? FrameType.MISMATCH : FrameType.REFUSED,
                        "page "
                                + page.number()
                                + " of "
                                + page.path()
                                + " does not match its digest");
            }
            try {
                store.pages().add(page.digest(), content);
            } catch (IOException e) {
                throw new ReplicationException("cannot store pages of " + hello.group(), e);
            }
        }
    }
}
