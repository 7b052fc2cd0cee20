package dev.portolan.dns.plugin.portolan;

/** The subset of a multi-cluster service that a DNS name selects. All strings are in lower case. */
sealed interface ServiceSubset {
    record All() implements ServiceSubset {}

    record Port(String name, String protocol) implements ServiceSubset {}

    /** An endpoint, identified by its hostname or by a label derived from its address. */
    record SingleEndpoint(String label, String member) implements ServiceSubset {}

    /** The service as exported by one member cluster. */
    record SingleMember(String member) implements ServiceSubset {}

    record MemberPort(Port port, String member) implements ServiceSubset {}

    /** Returns true if the subset includes every exporting member cluster. */
    default boolean spansAllMembers() {
        return this instanceof All || this instanceof Port;
    }
}
