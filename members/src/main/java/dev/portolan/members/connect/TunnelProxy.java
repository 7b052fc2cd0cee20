package dev.portolan.members.connect;

/** An HTTP CONNECT proxy on the loopback interface that leads to one member's API server. */
public record TunnelProxy(int port, String user, String password) {
    @Override
    public String toString() {
        return "TunnelProxy[" + user + ", password not shown]";
    }
}
