package dev.portolan.daemon.federation;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A {@link MirroredImage} in memory. It behaves as {@link RbdImage} does, but within seconds. */
final class SimulatedImage implements MirroredImage {
    private static final Duration SYNC_DURATION = Duration.ofMillis(1500);

    /** The time until a demotion reaches the peer. It exceeds the agent's retry interval. */
    private static final Duration DEMOTION_DELAY = Duration.ofMillis(800);

    /** The time until a secondary notices a new primary. */
    private static final Duration RESUME_DELAY = Duration.ofSeconds(4);

    private SimulatedImage peer = this;
    private List<String> writes = List.of();
    private boolean isPrimary;
    private Instant roleSince = Instant.EPOCH;
    private Optional<Sync> lastSync = Optional.empty();

    /** Whether this secondary copies from the peer. It stops once it has copied a demotion. */
    private boolean isFollowing = true;

    private boolean hasForked;
    private boolean isConnected = true;
    private volatile boolean blocksPeer;

    /** Returns the two sites' copies of one volume. */
    static List<MirroredImage> pair() {
        var one = new SimulatedImage();
        var other = new SimulatedImage();
        one.peer = other;
        other.peer = one;
        return List.of(one, other);
    }

    @Override
    public void create() {
        setPrimary(true);
    }

    @Override
    public List<String> read() {
        return writes;
    }

    @Override
    public void append(String write) {
        writes = Stream.concat(writes.stream(), Stream.of(write)).toList();
    }

    @Override
    public void mirror() {
        if (!isConnected || !peer.isConnected || peer.isPrimary || peer.hasForked) {
            return;
        }
        if (isPrimary && (peer.isFollowing || hasHadRoleFor(RESUME_DELAY))) {
            peer.isFollowing = true;
            peer.writes = writes;
            Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
            lastSync = Optional.of(new Sync(now, SYNC_DURATION));
        } else if (!isPrimary && peer.isFollowing && hasHadRoleFor(DEMOTION_DELAY)) {
            peer.writes = writes;
            peer.isFollowing = false;
        }
    }

    private boolean hasHadRoleFor(Duration duration) {
        return roleSince.plus(duration).isBefore(Instant.now());
    }

    @Override
    public Optional<Sync> lastSync() {
        return lastSync;
    }

    @Override
    public void promote() {
        peer.hasForked = isFollowing;
        setPrimary(true);
    }

    @Override
    public void demote() {
        setPrimary(false);
    }

    private void setPrimary(boolean primary) {
        isPrimary = primary;
        isFollowing = false;
        roleSince = Instant.now();
        lastSync = Optional.empty();
    }

    @Override
    public boolean reportsInSync() {
        return !isPrimary && !peer.isPrimary && !isFollowing && !peer.isFollowing;
    }

    @Override
    public void resync() {
        writes = List.of();
        hasForked = false;
        isFollowing = true;
    }

    @Override
    public void setConnected(boolean connected) {
        isConnected = connected;
    }

    @Override
    public void setBlocked(String cidr, boolean blocked) {
        blocksPeer = blocked;
    }

    @Override
    public boolean admitsPeer() {
        return !blocksPeer;
    }
}
