package dev.portolan.model.control;

import dev.portolan.model.net.HostPort;

/** A control node's name, with the address at which its Raft peers reach it. */
public record NodeAddress(NodeName node, String host, int port) {
    private static final int MAX_PORT = 65_535;

    public NodeAddress {
        if (host.isBlank() || port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "node %s needs a host and a port from 1 to %s, not \"%s:%s\""
                            .formatted(node, MAX_PORT, host, port));
        }
    }

    /**
     * Parses {@code name=host:port}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    public static NodeAddress parse(String text) {
        int equalsSign = text.indexOf('=');
        if (equalsSign < 0) {
            throw new IllegalArgumentException("\"" + text + "\" is not NAME=HOST:PORT");
        }
        HostPort address = HostPort.parse(text.substring(equalsSign + 1));
        return new NodeAddress(
                new NodeName(text.substring(0, equalsSign)), address.host(), address.port());
    }

    /** Returns the address in the form {@code 10.0.0.1:7443} or {@code [::1]:7443}. */
    public String hostAndPort() {
        return new HostPort(host, port).toString();
    }
}
