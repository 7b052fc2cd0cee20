package dev.portolan.model.service;

import java.util.List;
import java.util.Optional;

/**
 * A port of a service.
 *
 * @param name empty for an only port without one
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 * @param appProtocol the application protocol, such as {@code kubernetes.io/h2c}; empty if unset
 */
public record ServicePort(String name, String protocol, int port, String appProtocol) {
    public ServicePort {
        name = name == null ? "" : name;
        protocol = protocol == null ? "TCP" : protocol;
        appProtocol = appProtocol == null ? "" : appProtocol;
    }

    /** Creates a port without an application protocol. */
    public ServicePort(String name, String protocol, int port) {
        this(name, protocol, port, "");
    }

    /** Returns true if both ports have the same number and transport protocol. */
    public boolean hasNumberOf(ServicePort other) {
        return port == other.port && protocol.equals(other.protocol);
    }

    /** Returns the port among {@code ports} that has this port's name. */
    public Optional<ServicePort> namesakeIn(List<ServicePort> ports) {
        return ports.stream().filter(other -> other.name.equals(name)).findFirst();
    }
}
