package dev.portolan.daemon.federation;

import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A real RBD image with snapshot-based mirroring. It is driven with the {@code rbd} command, and
 * its status is read as Ceph-CSI reads it. Each write is one line of the image's content.
 */
final class RbdImage implements MirroredImage {
    /** Ceph's own scheduler takes at most one snapshot a minute. */
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(10);

    /** Ceph-CSI asks for five years. Without a duration, an entry ends after one hour. */
    private static final Duration BLOCK_DURATION = Duration.ofDays(5 * 365);

    private static final int EBUSY = 16;
    private static final int ESHUTDOWN = 108;

    private final CephSite site;
    private final CephSite peer;

    private boolean isPrimary;
    private Instant nextSnapshot = Instant.EPOCH;

    RbdImage(CephSite site, CephSite peer) {
        this.site = site;
        this.peer = peer;
    }

    @Override
    public void create() {
        site.run("rbd create volume --size 256K --image-feature layering").require();
        site.run("rbd mirror image enable volume snapshot").require();
        isPrimary = true;
    }

    @Override
    public List<String> read() {
        return content().lines().toList();
    }

    /** A secondary has no image before its first copy, and during a resync. */
    private String content() {
        CephSite.Result export = site.run("rbd export --no-progress volume -");
        return isPrimary || export.succeeded() ? export.require().replace("\0", "") : "";
    }

    /** Writes through an incremental backup of one extent, which needs no kernel driver. */
    @Override
    public void append(String write) {
        byte[] line = (write + "\n").getBytes(US_ASCII);
        byte[] header = "rbd diff v1\nw".getBytes(US_ASCII);
        ByteBuffer diff =
                ByteBuffer.allocate(header.length + 2 * Long.BYTES + line.length + 1)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .put(header)
                        .putLong(content().length())
                        .putLong(line.length)
                        .put(line)
                        .put((byte) 'e');
        site.run("rbd import-diff --no-progress - volume", site, diff.array()).require();
    }

    @Override
    public void mirror() {
        if (isPrimary && nextSnapshot.isBefore(Instant.now())) {
            site.run("rbd mirror image snapshot volume").require();
            nextSnapshot = Instant.now().plus(SNAPSHOT_INTERVAL);
        }
    }

    @Override
    public Optional<Sync> lastSync() {
        return status().items("peer_sites").stream()
                .map(remote -> remote.path("description").asText())
                .filter(text -> text.contains("local_snapshot_timestamp"))
                .map(text -> Document.parse(text.substring(text.indexOf('{'))))
                .map(report ->
                        new Sync(
                                Instant.ofEpochSecond(
                                        report.at("local_snapshot_timestamp").asLong()),
                                Duration.ofSeconds(
                                        report.at("last_snapshot_sync_seconds").asLong())))
                .findFirst();
    }

    @Override
    public void promote() {
        CephSite.Result result = site.run("rbd mirror image promote volume");
        if (result.exitCode() == EBUSY) {
            result = site.run("rbd mirror image promote --force volume");
        }
        result.require();
        isPrimary = true;
    }

    @Override
    public void demote() {
        site.run("rbd mirror image demote volume").require();
        isPrimary = false;
    }

    @Override
    public boolean reportsInSync() {
        Document status = status();
        List<JsonNode> peers = status.items("peer_sites");
        return isIdle(status.node()) && !peers.isEmpty() && isIdle(peers.getFirst());
    }

    private static boolean isIdle(JsonNode siteStatus) {
        return siteStatus.path("state").asText().equals("up+unknown");
    }

    private Document status() {
        CephSite.Result status = site.run("rbd mirror image status volume --format json");
        return status.succeeded() ? Document.parse(status.output()) : Document.empty();
    }

    @Override
    public void resync() {
        site.run("rbd mirror image resync volume").require();
    }

    /** Lets the last copy end first: a cut in the middle of one breaks a forced promotion. */
    @Override
    public void setConnected(boolean connected) {
        await().atMost(SNAPSHOT_INTERVAL.multipliedBy(2))
                .until(() -> nextSnapshot.isBefore(Instant.now()));
        site.setConnected(connected);
    }

    @Override
    public void setBlocked(String cidr, boolean blocked) {
        String change = blocked ? "add " + cidr + " " + BLOCK_DURATION.toSeconds() : "rm " + cidr;
        site.run("ceph osd blocklist range " + change).require();
    }

    @Override
    public boolean admitsPeer() {
        CephSite.Result write = peer.run("rados --pool rbd put probe /dev/null", site, new byte[0]);
        if (write.errors().contains("(" + ESHUTDOWN + ")")) {
            return false;
        }
        write.require();
        return true;
    }
}
