package dev.portolan.model.simulation;

import com.google.common.io.MoreFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;

/** A results file of tab-separated values under one header line. Not thread-safe. */
public record TsvFile(Path path, String header) {
    /** Returns the fields of each row, or no rows if the file does not exist. */
    public List<List<String>> rows() throws IOException {
        if (!Files.exists(path)) {
            return List.of();
        }
        return Files.readAllLines(path).stream()
                .skip(1)
                .filter(line -> line.contains("\t"))
                .map(line -> List.of(line.split("\t", -1)))
                .toList();
    }

    /**
     * Appends a row, and creates the file if needed. White space within a field becomes one space.
     */
    public void append(List<?> fields) throws IOException {
        if (path.toFile().length() == 0) {
            MoreFiles.createParentDirectories(path);
            Files.writeString(path, header + "\n");
        }
        String row =
                fields.stream()
                        .map(field -> String.valueOf(field).replaceAll("\\s+", " "))
                        .collect(Collectors.joining("\t", "", "\n"));
        Files.writeString(path, row, StandardOpenOption.APPEND);
    }
}
