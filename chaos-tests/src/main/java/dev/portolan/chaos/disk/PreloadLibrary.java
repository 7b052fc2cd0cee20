package dev.portolan.chaos.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The LD_PRELOAD library that injects disk and clock faults, built with the local C compiler. */
public record PreloadLibrary(Path file) {
    private static final int COMPILE_TIMEOUT_SECONDS = 60;

    /**
     * Compiles the library.
     *
     * @param directory the output directory, which may be temporary
     * @return empty if the system is not Linux or has no {@code gcc}
     * @throws IOException if compilation fails or times out
     */
    public static Optional<PreloadLibrary> build(Path source, Path directory)
            throws IOException, InterruptedException {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.empty();
        }
        Path library = directory.toAbsolutePath().resolve("powercut.so");
        Process compiler;
        try {
            compiler =
                    new ProcessBuilder(
                                    "gcc",
                                    "-shared",
                                    "-fPIC",
                                    "-O2",
                                    "-o",
                                    library.toString(),
                                    source.toAbsolutePath().toString(),
                                    "-ldl",
                                    "-pthread")
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve("gcc.log").toFile())
                            .start();
        } catch (IOException e) {
            return Optional.empty();
        }
        if (!compiler.waitFor(COMPILE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            compiler.destroyForcibly();
            throw new IOException("gcc took longer than " + COMPILE_TIMEOUT_SECONDS + " s");
        }
        if (compiler.exitValue() != 0) {
            throw new IOException(
                    "gcc failed to compile %s: %s"
                            .formatted(source, Files.readString(directory.resolve("gcc.log"))));
        }
        return Optional.of(new PreloadLibrary(library));
    }
}
