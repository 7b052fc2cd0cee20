package dev.portolan.daemon;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * Runs one at a time the test classes that can each fill two cores. Side by side, they starve each
 * other and miss their deadlines.
 *
 * <p>Failsafe runs classes in several JVMs, which JUnit's {@code ResourceLock} does not span. So a
 * class waits for a file lock, and holds it until its last test has ended.
 */
public final class CpuLock implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        FileChannel file = FileChannel.open(Path.of("target", "cpu.lock"), CREATE, WRITE);
        // JUnit closes what the store holds, which releases the lock.
        context.getStore(ExtensionContext.Namespace.create(CpuLock.class)).put("file", file);
        file.lock();
    }
}
