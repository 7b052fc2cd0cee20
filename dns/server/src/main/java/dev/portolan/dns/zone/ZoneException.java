package dev.portolan.dns.zone;

import java.io.IOException;

/** Thrown if records do not form a valid zone, or a change does not apply to it. */
public final class ZoneException extends IOException {
    ZoneException(String message) {
        super(message);
    }
}
