package dev.portolan.dns.plugin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The local host name, read from the kernel to avoid a DNS lookup. */
public final class LocalHostName {
    private static final Path HOSTNAME_FILE = Path.of("/proc/sys/kernel/hostname");

    private LocalHostName() {}

    /** Returns the host name, or {@code localhost} if it is unavailable. */
    public static String get() {
        try {
            String name = Files.readString(HOSTNAME_FILE).strip();
            return name.isEmpty() ? "localhost" : name;
        } catch (IOException e) {
            return "localhost";
        }
    }
}
