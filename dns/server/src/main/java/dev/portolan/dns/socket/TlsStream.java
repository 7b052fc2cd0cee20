package dev.portolan.dns.socket;

import io.netty.util.ReferenceCountUtil;

import java.io.IOException;
import java.nio.ByteBuffer;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * A TLS layer over another {@link NonBlockingStream}. Each {@link #read} advances the handshake and
 * runs its computations on the calling thread. Each write uses as few TLS records as possible.
 */
public final class TlsStream implements NonBlockingStream {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /** The engine with its buffers, which BoringSSL has outside the heap. */
    private static final int ENGINE_BYTES = 32 << 10;

    private final NonBlockingStream transport;
    private final SSLEngine engine;
    private final Buffers buffers;

    /** The start of a TLS record that is not yet fully received. */
    private ByteBuffer partialRecord = EMPTY;

    /** Scratch buffers for TLS records, shared by all streams of one thread. */
    public static final class Buffers {
        private static final int SIZE = 64 << 10;

        private final ByteBuffer in = ByteBuffer.allocateDirect(SIZE);
        private final ByteBuffer out = ByteBuffer.allocateDirect(SIZE);
    }

    /**
     * Creates a stream that owns the engine. A reference-counted engine is released on shutdown.
     */
    public TlsStream(NonBlockingStream transport, SSLEngine engine, Buffers buffers) {
        this.transport = transport;
        this.engine = engine;
        this.buffers = buffers;
    }

    /** Starts the handshake as a client. */
    public void beginHandshake() throws IOException {
        engine.beginHandshake();
        advanceHandshake(engine.getHandshakeStatus());
    }

    public boolean isHandshakeComplete() {
        return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
    }

    @Override
    public int read(ByteBuffer destination) throws IOException {
        int before = destination.position();
        ByteBuffer in = buffers.in.clear().put(partialRecord);
        int count = transport.read(in);
        in.flip();
        while (unwrap(in, destination)) {
            // Continue with the next record.
        }
        partialRecord =
                in.hasRemaining() ? ByteBuffer.allocate(in.remaining()).put(in).flip() : EMPTY;
        int read = destination.position() - before;
        return read == 0 && (count < 0 || engine.isInboundDone()) ? -1 : read;
    }

    /** Decrypts one record. Returns false if there is nothing more to process. */
    private boolean unwrap(ByteBuffer in, ByteBuffer destination) throws IOException {
        SSLEngineResult result = engine.unwrap(in, destination);
        advanceHandshake(result.getHandshakeStatus());
        boolean madeProgress = result.bytesConsumed() > 0 || result.bytesProduced() > 0;
        return switch (result.getStatus()) {
            // BoringSSL needs one more call to complete the handshake.
            case OK -> madeProgress && (in.hasRemaining() || !isHandshakeComplete());
            case BUFFER_UNDERFLOW, CLOSED -> false;
            case BUFFER_OVERFLOW ->
                    throw new SSLException(
                            "a TLS record exceeds the "
                                    + destination.remaining()
                                    + " free bytes of the read buffer");
        };
    }

    /** Runs the handshake until it completes or needs input from the peer. */
    private void advanceHandshake(HandshakeStatus initialStatus) throws IOException {
        HandshakeStatus status = initialStatus;
        while (true) {
            switch (status) {
                case NEED_TASK -> {
                    runTasks();
                    status = engine.getHandshakeStatus();
                }
                case NEED_WRAP -> {
                    ByteBuffer out = buffers.out.clear();
                    SSLEngineResult result = engine.wrap(EMPTY, out);
                    transport.write(out.flip());
                    if (result.getStatus() != SSLEngineResult.Status.OK) {
                        return;
                    }
                    status = result.getHandshakeStatus();
                }
                // A server may still have session tickets to send.
                case FINISHED -> status = engine.getHandshakeStatus();
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN, NOT_HANDSHAKING -> {
                    return;
                }
            }
        }
    }

    private void runTasks() {
        for (Runnable task = engine.getDelegatedTask();
                task != null;
                task = engine.getDelegatedTask()) {
            task.run();
        }
    }

    @Override
    public void write(ByteBuffer bytes) throws IOException {
        ByteBuffer out = buffers.out.clear();
        while (bytes.hasRemaining()) {
            if (out.remaining() < engine.getSession().getPacketBufferSize()) {
                transport.write(out.flip());
                out.clear();
            }
            SSLEngineResult result = engine.wrap(bytes, out);
            if (result.bytesProduced() == 0) {
                throw new SSLException("the TLS engine produced no output: " + result);
            }
        }
        transport.write(out.flip());
    }

    @Override
    public boolean flush() throws IOException {
        return transport.flush();
    }

    @Override
    public long retainedBytes() {
        return ENGINE_BYTES + partialRecord.capacity() + transport.retainedBytes();
    }

    @Override
    public void shutdown() throws IOException {
        try {
            engine.closeOutbound();
            advanceHandshake(HandshakeStatus.NEED_WRAP);
            transport.shutdown();
        } finally {
            ReferenceCountUtil.release(engine);
        }
    }
}
