package dev.portolan.daemon.federation;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * One site's copy of a volume that two storage systems mirror, with the operations that a CSI
 * driver has on it. Its content is a list of writes. One thread calls all methods but {@link
 * #admitsPeer}.
 */
interface MirroredImage {
    /** The {@code lastSyncTime} and {@code lastSyncDuration} that a driver reports. */
    record Sync(Instant time, Duration duration) {}

    /** Creates the volume, as the primary. */
    void create();

    /** Returns the writes; none while this site has no copy. */
    List<String> read();

    void append(String write);

    /** Lets the storage copy what is due. It is called often, on both sites, while they mirror. */
    void mirror();

    /** Returns the last copy that the peer has received from this primary. */
    Optional<Sync> lastSync();

    /** Promotes the copy, by force if the peer's demotion has not arrived. */
    void promote();

    void demote();

    /** Returns true if the storage reports both sites as demoted, with nothing left to copy. */
    boolean reportsInSync();

    /** Starts to replace this secondary's content with the peer's. */
    void resync();

    /** Connects this site to the other one, or disconnects it. */
    void setConnected(boolean connected);

    /** Adds addresses to this site's blocklist, or removes them. */
    void setBlocked(String cidr, boolean blocked);

    /** Returns true if a client at the other site can write to this site's storage. */
    boolean admitsPeer();
}
