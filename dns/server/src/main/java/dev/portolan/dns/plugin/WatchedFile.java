package dev.portolan.dns.plugin;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The parsed content of a text file, reloaded when the file changes. If the file is missing or
 * invalid, the last value stays, because a write may be in progress. One thread reloads; any thread
 * may read the value.
 */
public final class WatchedFile<T> {
    private static final Logger log = LoggerFactory.getLogger(WatchedFile.class);

    private final Path path;
    private final Duration interval;
    private final Function<List<String>, T> parser;
    private volatile T value;
    private volatile FileTime modified = FileTime.fromMillis(0);
    private volatile long sizeBytes = -1;

    /**
     * Creates an instance without reading the file.
     *
     * @param interval the polling interval; zero to read only once
     * @param parser parses the lines, and throws IllegalArgumentException if they are invalid
     * @param value the value until the first successful read
     */
    public WatchedFile(Path path, Duration interval, Function<List<String>, T> parser, T value) {
        this.path = path;
        this.interval = interval;
        this.parser = parser;
        this.value = value;
    }

    public Path path() {
        return path;
    }

    public T value() {
        return value;
    }

    /** Returns the modification time of the loaded version. */
    public FileTime modified() {
        return modified;
    }

    /** Reads the file, and polls it until the returned handle is closed. */
    public AutoCloseable start() {
        reloadIfChanged();
        return PeriodicPluginTask.every(interval, "dns-file", this::reloadIfChanged);
    }

    /** Reads the file if its size or modification time has changed. */
    public void reloadIfChanged() {
        try {
            if (!Files.isRegularFile(path)) {
                log.debug("event=dns-file-missing path={}", path);
                return;
            }
            var attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (attributes.size() != sizeBytes || !attributes.lastModifiedTime().equals(modified)) {
                value = parser.apply(Files.readAllLines(path, StandardCharsets.UTF_8));
                sizeBytes = attributes.size();
                modified = attributes.lastModifiedTime();
            }
        } catch (IOException | IllegalArgumentException e) {
            log.warn("event=dns-file-unreadable path={} detail=\"{}\"", path, e.toString());
        }
    }
}
