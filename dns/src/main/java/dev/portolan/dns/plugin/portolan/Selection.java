package dev.portolan.dns.plugin.portolan;

/**
 * The subset of a multi-cluster service that a DNS name selects. All strings are in lower case.
 */
sealed interface Selection {
    record Whole() implements Selection {}

    record Port(String name, String protocol) implements Selection {}

    /**
 * An endpoint, identified by its hostname or by a label derived from its address.
 */
    record OneEndpoint(String label, String member) implements Selection {}

    /**
 * The service as exported by one member cluster.
 */
    record OneMember(String member) implements Selection {}

    record PortOfMember(Port port, String member) implements Selection {}

    /**
 * Returns true if the subset includes every exporting member cluster.
 */
    default boolean isOfAll() {
        return this instanceof Whole || this instanceof Port;
    }
}
