package dev.portolan.dns.plugin.portolan;

/** The subset of a multi-cluster service that a DNS name selects. All strings are in lower case. */
sealed interface ServiceSubset {
    record All() implements ServiceSubset {}

    record Port(String name, String protocol) implements ServiceSubset {}

    /** An endpoint, identified by its hostname or by a label derived from its address. */
    record SingleEndpoint(String label, String member)
            implements ServiceSubset, Comparable<SingleEndpoint> {
        /** The order keeps a hash map fast if a tenant chooses colliding labels. */
        @Override
        public int compareTo(SingleEndpoint other) {
            return label.equals(other.label)
                    ? member.compareTo(other.member)
                    : label.compareTo(other.label);
        }
    }

    /** The service as exported by one member cluster. */
    record SingleMember(String member) implements ServiceSubset {}

    record MemberPort(Port port, String member) implements ServiceSubset {}
}
