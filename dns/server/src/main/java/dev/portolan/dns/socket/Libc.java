package dev.portolan.dns.socket;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.ref.Reference;
import java.util.Arrays;

/**
 * Bindings for the libc socket functions on 64-bit Linux. Each call takes a segment from {@link
 * #newCallState}, which threads must not use concurrently. A failed call returns -1 and stores
 * {@code errno} in that segment.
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
    private static final StructLayout CALL_STATE_LAYOUT = Linker.Option.captureStateLayout();
    private static final long ERRNO_OFFSET =
            CALL_STATE_LAYOUT.byteOffset(MemoryLayout.PathElement.groupElement("errno"));

    /**
     * One signature for all functions: five register arguments, of which a function ignores those
     * that it does not need. Linking it takes a tenth of the time that separate signatures would,
     * which shortens startup.
     */
    private static final FunctionDescriptor SIGNATURE =
            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);

    static final MethodHandle SOCKET = downcall("socket");
    static final MethodHandle SETSOCKOPT = downcall("setsockopt");
    static final MethodHandle BIND = downcall("bind");
    static final MethodHandle GETSOCKNAME = downcall("getsockname");
    static final MethodHandle SHUTDOWN = downcall("shutdown");
    static final MethodHandle CLOSE = downcall("close");
    private static final MethodHandle RECVMMSG = downcall("recvmmsg");
    private static final MethodHandle SENDMMSG = downcall("sendmmsg");

    /** A lazy holder, so that {@code strerror} is linked only after an error. */
    private static final class StrerrorHolder {
        private static final MethodHandle STRERROR =
                LINKER.downcallHandle(
                        LINKER.defaultLookup().findOrThrow("strerror"),
                        FunctionDescriptor.of(ADDRESS, JAVA_INT));
    }

    private Libc() {}

    private static MethodHandle downcall(String name) {
        return LINKER.downcallHandle(
                LINKER.defaultLookup().findOrThrow(name),
                SIGNATURE,
                Linker.Option.captureCallState("errno"));
    }

    /** Links the functions ahead of use, by calling them with an invalid descriptor. */
    static void warmUp() {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment callState = newCallState(arena);
            receive(callState, -1, callState, 0, MSG_DONTWAIT);
            send(callState, -1, callState, 0);
            call(CLOSE, callState, -1);
        }
    }

    /** Allocates a segment that captures {@code errno}. */
    static MemorySegment newCallState(SegmentAllocator allocator) {
        return allocator.allocate(CALL_STATE_LAYOUT);
    }

    static int errno(MemorySegment callState) {
        return callState.get(JAVA_INT, ERRNO_OFFSET);
    }

    /** Returns the text for an {@code errno}, such as {@code Address already in use}. */
    static String strerror(int error) {
        try {
            var text = (MemorySegment) StrerrorHolder.STRERROR.invokeExact(error);
            return text.reinterpret(Long.MAX_VALUE).getString(0);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    /**
     * Calls a function outside the hot path.
     *
     * @param arguments integers, or addresses of memory that stays valid during the call
     */
    static int call(MethodHandle function, MemorySegment callState, long... arguments) {
        long[] padded = Arrays.copyOf(arguments, SIGNATURE.argumentLayouts().size());
        try {
            return (int)
                    function.invokeExact(
                            callState, padded[0], padded[1], padded[2], padded[3], padded[4]);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    static int receive(
            MemorySegment callState, int socket, MemorySegment messages, int count, int flags) {
        try {
            return (int)
                    RECVMMSG.invokeExact(
                            callState,
                            (long) socket,
                            messages.address(),
                            (long) count,
                            (long) flags,
                            0L);
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Reference.reachabilityFence(messages);
        }
    }

    static int send(MemorySegment callState, int socket, MemorySegment messages, int count) {
        try {
            return (int)
                    SENDMMSG.invokeExact(
                            callState, (long) socket, messages.address(), (long) count, 0L, 0L);
        } catch (Throwable e) {
            throw unchecked(e);
        } finally {
            Reference.reachabilityFence(messages);
        }
    }

    /** Converts a failure of a downcall, which can only be a programming error. */
    private static RuntimeException unchecked(Throwable e) {
        if (e instanceof Error error) {
            throw error;
        }
        return e instanceof RuntimeException runtime ? runtime : new IllegalStateException(e);
    }
}
