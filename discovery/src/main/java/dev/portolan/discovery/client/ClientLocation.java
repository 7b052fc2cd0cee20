package dev.portolan.discovery.client;

import dev.portolan.model.cluster.ClusterName;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/** The location of a DNS client relative to the member clusters. */
public sealed interface ClientLocation {
    /** A client inside a member cluster. It normally gets the IP of that member's ServiceImport. */
    record InMember(ClusterName member) implements ClientLocation {
        /** Hand-written because the JIT compiles it sooner than a record's generated method. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof InMember inMember && inMember.member.equals(member);
        }

        @Override
        public int hashCode() {
            return member.hashCode();
        }
    }

    /**
     * A client outside all member clusters.
     *
     * @param near the member whose measured latencies approximate the client's, if any
     */
    record Outside(Optional<ClusterName> near) implements ClientLocation {
        /** Hand-written because the JIT compiles it sooner than a record's generated method. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Outside outside && outside.near.equals(near);
        }

        @Override
        public int hashCode() {
            return near.hashCode();
        }
    }

    /** Returns a location outside all members, with unknown latency to them. */
    static ClientLocation anywhere() {
        return new Outside(Optional.empty());
    }

    /** Returns the member from which latency is measured for this client. */
    default Optional<ClusterName> origin() {
        return switch (this) {
            case InMember inMember -> Optional.of(inMember.member());
            case Outside outside -> outside.near();
        };
    }
}
