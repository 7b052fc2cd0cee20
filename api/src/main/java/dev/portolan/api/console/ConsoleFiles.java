package dev.portolan.api.console;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiResponse;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;

/** The static files that the module {@code console} puts on the class path. They are public. */
public final class ConsoleFiles {
    private static final Map<String, String> TYPES_BY_PATH =
            Map.of(
                    "/", "text/html; charset=utf-8",
                    "/console.js", "text/javascript; charset=utf-8",
                    "/console.css", "text/css; charset=utf-8",
                    "/console.woff2", "font/woff2",
                    "/icon.svg", "image/svg+xml",
                    "/licenses.txt", "text/plain; charset=utf-8");

    private ConsoleFiles() {}

    /** Returns true if a URL path names one of the files. */
    public static boolean contains(String path) {
        return TYPES_BY_PATH.containsKey(path);
    }

    /**
     * Returns the response to a request for a file.
     *
     * @throws dev.portolan.api.protocol.ApiException 404 unless it is a GET for one of the files
     */
    public static ApiResponse.Buffered serve(String method, String path) {
        String type = TYPES_BY_PATH.get(path);
        if (type == null || !method.equals("GET")) {
            throw ApiErrors.pathNotFound();
        }
        String resource = "/dev/portolan/console" + (path.equals("/") ? "/index.html" : path);
        try (InputStream file = ConsoleFiles.class.getResourceAsStream(resource)) {
            return file == null
                    ? ApiResponse.text(
                            503,
                            "This build of Portolan has no web console: portolan-console.jar is"
                                    + " missing or empty. See console/README.md.\n")
                    : ApiResponse.bytes(200, type, file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + resource, e);
        }
    }
}
