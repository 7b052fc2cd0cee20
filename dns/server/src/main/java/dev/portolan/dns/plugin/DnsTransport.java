package dev.portolan.dns.plugin;

/** The transport protocol of a query. TLS, HTTPS and gRPC count as TCP. */
public enum DnsTransport {
    UDP("udp"),
    TCP("tcp");

    private final String label;

    DnsTransport(String label) {
        this.label = label;
    }

    /** Returns the name used in metrics and logs. */
    public String label() {
        return label;
    }
}
