package dev.portolan.model.volume;

/**
 * A node's request to become the host, because pods that use the claims run there.
 *
 * @param port the port on which its agent receives snapshots
 * @param unguarded the reason why the fence does not cover one of those pods; otherwise empty
 */
public record HostRequest(String node, String address, int port, String unguarded) {}
