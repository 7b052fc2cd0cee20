package dev.portolan.dns.socket;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.Arrays;

/**
 * Bindings for the libc socket functions on 64-bit Linux. Each call takes a segment from {@link #newErrors}, which threads must not use concurrently. A failed call returns -1 and stores {@code errno} in that segment.
 */
@SuppressWarnings("restricted") // The JVM is started with native access enabled.
final class Libc {
    static final int SOCK_DGRAM_CLOEXEC = 0x80002;
    static final int SOL_SOCKET = 1;
    static final int SO_RCVBUF = 8;
    static final int SO_REUSEPORT = 15;
    static final int IPPROTO_IP = 0;
    static final int IP_PKTINFO = 8;
    static final int IP_MTU_DISCOVER = 10;
    static final int IP_PMTUDISC_WANT = 1;
    static final int IP_PMTUDISC_PROBE = 3;
    static final int IPPROTO_IPV6 = 41;
    static final int IPV6_V6ONLY = 26;
    static final int IPV6_RECVPKTINFO = 49;
    static final int IPV6_PKTINFO = 50;
    static final int MSG_DONTWAIT = 0x40;
    static final int MSG_WAITFORONE = 0x10000;
    static final int SHUT_RDWR = 2;
    static final int EINTR = 4;
    static final int EAGAIN = 11;
    static final int EMSGSIZE = 90;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final StructLayout ERRORS = Linker.Option.captureStateLayout();
    private static final long ERRNO =
            ERRORS.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    /**
 * One signature for all functions: five register arguments, of which a function ignores those that it does not need. Linking it takes a tenth of the time that separate signatures would, which shortens startup.
 */
    private static final FunctionDescriptor SHAPE =
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    static final MethodHandle SOCKET = find("socket");
    static final MethodHandle SETSOCKOPT = find("setsockopt");
    static final MethodHandle BIND = find("bind");
    static final MethodHandle GETSOCKNAME = find("getsockname");
    static final MethodHandle SHUTDOWN = find("shutdown");
    static final MethodHandle CLOSE = find("close");
    private static final MethodHandle RECVMMSG = find("recvmmsg");
    private static final MethodHandle SENDMMSG = find("sendmmsg");

    /**
 * A lazy holder, so that {@code strerror} is linked only after an error.
 */
    private static final class Words {
        private static final MethodHandle STRERROR =
                LINKER.downcallHandle(
                        LINKER.defaultLookup().findOrThrow("strerror"),
                        FunctionDescriptor.of(ADDRESS, JAVA_INT));
    }

    private Libc() {}

    private static MethodHandle find(String name) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                SHAPE,
                Linker.Option.captureCallState("errno"));
    }

    /**
 * Links the functions ahead of use, by calling them with an invalid descriptor.
 */
    static void prepare() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errors = newErrors(arena);
            receive(errors, -1, errors, 0, MSG_DONTWAIT);
            send(errors, -1, errors, 0);
            call(CLOSE, errors, -1);
        }
    }

    /**
 * Allocates a segment that captures {@code errno}.
 */
    static MemorySegment newErrors(Arena arena) {
        return arena.allocate(ERRORS);
    }

    static int error(MemorySegment errors) {
        return errors.get(JAVA_INT, ERRNO);
    }

    /**
 * Returns the text for an {@code errno}, such as {@code Address already in use}.
 */
    static String words(int error) {
        try {
            var text = (MemorySegment) Words.STRERROR.invokeExact(error);
            return text.reinterpret(Long.MAX_VALUE).getString(0);
        } catch (Throwable e) {
            throw broken(e);
        }
    }

    /**
 * Calls a function outside the hot path.
 * @param arguments integers, or addresses of memory that stays valid during the call
 */
    static int call(MethodHandle function, MemorySegment errors, long... arguments) {
        long[] all = Arrays.copyOf(arguments, SHAPE.argumentLayouts().size());
        try {
            return (int) function.invokeExact(errors, all[0], all[1], all[2], all[3], all[4]);
        } catch (Throwable e) {
            throw broken(e);
        }
    }

    static int receive(
            MemorySegment errors, int socket, MemorySegment messages, int count, int flags) {
        try {
            return (int)
                    RECVMMSG.invokeExact(
                            errors,
                            (long) socket,
                            messages.address(),
                            (long) count,
                            (long) flags,
                            0L);
        } catch (Throwable e) {
            throw broken(e);
        } finally {
            Reference.reachabilityFence(messages);
        }
    }

    static int send(MemorySegment errors, int socket, MemorySegment messages, int count) {
        try {
            return (int)
                    SENDMMSG.invokeExact(
                            errors, (long) socket, messages.address(), (long) count, 0L, 0L);
        } catch (Throwable e) {
            throw broken(e);
        } finally {
            Reference.reachabilityFence(messages);
        }
    }

    /**
 * Converts a failure of a downcall, which can only be a programming error.
 */
    private static RuntimeException broken(Throwable e) {
        if (e instanceof Error error) {
            throw error;
        }
        return e instanceof RuntimeException runtime ? runtime : new IllegalStateException(e);
    }
}
