package dev.portolan.replication.linux;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/** The libc functions that this package calls, each named as in C. Thread-safe. */
@SuppressWarnings({
    "restricted",
    "ImmutableEnumChecker"
}) // Native access is on; addresses are fixed.
enum SystemCall {
    OPENAT,
    CLOSE,
    STATX,
    FSTATFS,
    GETDENTS64(true),
    READLINKAT(true),
    LISTXATTR(true),
    GETXATTR(true),
    SETXATTR,
    REMOVEXATTR,
    PREAD64(true),
    PWRITE64(true),
    LSEEK64(true),
    FTRUNCATE64,
    IOCTL,
    SYNC_FILE_RANGE,
    POSIX_FADVISE,
    FSYNC,
    SYNCFS,
    MKDIRAT,
    MKNODAT,
    SYMLINKAT,
    LINKAT,
    UNLINKAT,
    CHOWN,
    CHMOD,
    UTIMENSAT,
    CLOCK_GETTIME,
    READ(true),
    FANOTIFY_INIT,
    FANOTIFY_MARK,
    OPEN_BY_HANDLE_AT,
    STRERROR(true);

    private final boolean returnsLong;
    private final MemorySegment function = Binding.find(name().toLowerCase(Locale.ROOT));

    SystemCall() {
        this(false);
    }

    SystemCall(boolean returnsLong) {
        this.returnsLong = returnsLong;
    }

    long call(long a, long b) {
        return call(a, b, 0, 0, 0);
    }

    long call(long a, long b, long c) {
        return call(a, b, c, 0, 0);
    }

    /** Returns the function's result, or the negated errno. Retries after a signal. */
    long call(long a, long b, long c, long d, long e) {
        if (function.address() == 0) {
            return -ErrnoException.ENOSYS;
        }
        Scratch scratch = Scratch.current();
        while (true) {
            long register = Binding.invoke(function, scratch.errnoSegment, a, b, c, d, e);
            long result = returnsLong ? register : (int) register;
            if (result != -1) {
                return result;
            }
            int errno = scratch.errno.getInt(Binding.ERRNO_OFFSET);
            if (errno != ErrnoException.EINTR || this == CLOSE) {
                return -errno;
            }
        }
    }

    static String describe(int errno) {
        return MemorySegment.ofAddress(STRERROR.call(errno, 0)).reinterpret(1024).getString(0);
    }

    /** Native memory for the arguments and results of one thread's calls. */
    static final class Scratch {
        /** The kernel's limit for an extended attribute, and for the list of their names. */
        static final int DATA_BYTES = 64 << 10;

        private static final int TEXT_BYTES = 4097;
        private static final ThreadLocal<Scratch> CURRENT = ThreadLocal.withInitial(Scratch::new);

        final ByteBuffer data = allocate(DATA_BYTES);
        final long dataAddress = MemorySegment.ofBuffer(data).address();
        private final ByteBuffer texts = allocate(2 * TEXT_BYTES);
        private final long textsAddress = MemorySegment.ofBuffer(texts).address();
        private final ByteBuffer errno = allocate(64);
        private final MemorySegment errnoSegment = MemorySegment.ofBuffer(errno);

        static Scratch current() {
            return CURRENT.get();
        }

        private static ByteBuffer allocate(int bytes) {
            return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
        }

        /** Stores a call's first (0) or second (1) string argument, and returns its address. */
        long text(int slot, String text) {
            if (text.length() >= TEXT_BYTES || text.indexOf(0) >= 0) {
                throw new IllegalArgumentException("a path is too long or contains NUL");
            }
            int offset = slot * TEXT_BYTES;
            texts.put(offset, text.getBytes(StandardCharsets.ISO_8859_1));
            texts.put(offset + text.length(), (byte) 0);
            return textsAddress + offset;
        }

        String dataAsText(int offset, int length) {
            byte[] bytes = new byte[length];
            data.get(offset, bytes);
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** One downcall for all functions: each ignores the register arguments that it does not use. */
    private static final class Binding {
        private static final Linker LINKER = Linker.nativeLinker();
        private static final int ERRNO_OFFSET =
                (int)
                        Linker.Option.captureStateLayout()
                                .byteOffset(MemoryLayout.PathElement.groupElement("errno"));
        private static final MethodHandle DOWNCALL =
                LINKER.downcallHandle(
                        FunctionDescriptor.of(
                                JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                        Linker.Option.captureCallState("errno"));

        /** Uses dlsym, because the JDK's own lookup bypasses LD_PRELOAD and so fault injection. */
        static MemorySegment find(String name) {
            try (Arena arena = Arena.ofConfined()) {
                MemorySegment dlsym = LINKER.defaultLookup().findOrThrow("dlsym");
                MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
                return MemorySegment.ofAddress(
                        invoke(dlsym, state, 0, arena.allocateFrom(name).address(), 0, 0, 0));
            }
        }

        static long invoke(
                MemorySegment function,
                MemorySegment state,
                long a,
                long b,
                long c,
                long d,
                long e) {
            try {
                return (long) DOWNCALL.invokeExact(function, state, a, b, c, d, e);
            } catch (RuntimeException | Error failure) {
                throw failure;
            } catch (Throwable failure) {
                throw new IllegalStateException("a downcall threw a checked exception", failure);
            }
        }
    }
}
