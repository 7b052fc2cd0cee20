package dev.portolan.replication.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.RecyclingBufferPool;
import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;

import dev.portolan.model.volume.BackupProblem;
import dev.portolan.model.volume.BucketAccess;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HexFormat;

/**
 * Compresses the content of an object with zstd, and encrypts it with Tink's AES-256-GCM-HKDF
 * streaming AEAD. The object's key is the associated data, so no object can stand in for another.
 * Thread-safe.
 */
final class ObjectCipher {
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final int MAX_WINDOW_LOG = 23;

    private final StreamingAead aead;

    ObjectCipher(BucketAccess access) {
        try {
            aead =
                    new AesGcmHkdfStreaming(
                            HexFormat.of().parseHex(access.derive("cipher")),
                            "HmacSha256",
                            32,
                            SEGMENT_BYTES,
                            0);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    /** Returns a stream that replaces the content of a file. */
    OutputStream encrypt(String key, Path file) throws IOException {
        OutputStream out = ScratchFiles.overwrite(file);
        try {
            return new BufferedOutputStream(
                    new ZstdOutputStreamNoFinalizer(
                            aead.newEncryptingStream(out, key.getBytes(UTF_8)),
                            RecyclingBufferPool.INSTANCE,
                            1),
                    SEGMENT_BYTES);
        } catch (GeneralSecurityException e) {
            out.close();
            throw new IOException("cannot encrypt " + key, e);
        }
    }

    /**
     * Returns a stream of authenticated bytes. It throws a {@link BucketException} where they end
     * too early or were altered.
     */
    InputStream decrypt(String key, Path file) throws IOException {
        InputStream in = Files.newInputStream(file);
        try {
            var plain =
                    new ZstdInputStreamNoFinalizer(
                                    aead.newDecryptingStream(in, key.getBytes(UTF_8)),
                                    RecyclingBufferPool.INSTANCE)
                            .setLongMax(MAX_WINDOW_LOG);
            return new BufferedInputStream(
                    new FilterInputStream(plain) {
                        @Override
                        public int read(byte[] bytes, int offset, int length) throws IOException {
                            try {
                                return super.read(bytes, offset, length);
                            } catch (ClosedByInterruptException e) {
                                throw e;
                            } catch (IOException e) {
                                throw new BucketException(
                                        BackupProblem.Reason.BackupDamaged,
                                        "the object " + key + " was altered, or has another key",
                                        e);
                            }
                        }

                        @Override
                        public int available() {
                            return 0;
                        }
                    });
        } catch (GeneralSecurityException e) {
            in.close();
            throw new IOException("cannot decrypt " + key, e);
        }
    }
}
