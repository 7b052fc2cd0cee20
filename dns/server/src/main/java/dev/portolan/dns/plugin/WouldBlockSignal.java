package dev.portolan.dns.plugin;

/**
 * Thrown when a query would block an I/O thread. The listener catches it and runs the query again
 * from the start on a virtual thread. Extends {@link Error} so that plugins that catch exceptions
 * do not treat it as a failure.
 */
public final class WouldBlockSignal extends Error {
    public WouldBlockSignal() {
        super("the query would block an I/O thread", null, false, false);
    }
}
