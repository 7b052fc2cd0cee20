package dev.portolan.members.connect;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Bounds the memory of one result that is collected from a member's responses, each of which {@link
 * ResponseBudget} bounds only while it arrives. Thread-safe.
 */
public final class MemoryAllowance {
    private static final int BYTES_PER_ENTRY = 192;

    private final ClusterName member;
    private final String result;
    private final AtomicLong remainingBytes =
            new AtomicLong(MemberClientFactory.MEMORY_PER_MEMBER_BYTES);

    /**
     * @param result what is collected, such as "the list of APIs"
     */
    public MemoryAllowance(ClusterName member, String result) {
        this.member = member;
        this.result = result;
    }

    /**
     * Counts a further part of the result.
     *
     * @throws MemberException SERVER_ERROR if the result has become too large, which says nothing
     *     of the objects in it
     */
    public void charge(long bytes) {
        if (remainingBytes.addAndGet(-bytes) < 0) {
            throw new MemberException(
                    member,
                    MemberException.Reason.SERVER_ERROR,
                    result + " exceeds the member's share of memory; raise the Java heap size");
        }
    }

    /** Returns the memory of a small record with a name, in a map. */
    public static long entryBytes(String name) {
        return BYTES_PER_ENTRY + (long) Character.BYTES * name.length();
    }

    /** Takes back a charge, also one that has failed. */
    void release(long bytes) {
        remainingBytes.addAndGet(bytes);
    }
}
