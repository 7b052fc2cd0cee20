package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

class AtomixVoteFileTest {
    @TempDir Path directory;

    @Test
    void refusesATruncatedFile() throws Exception {
        Path file = Files.write(directory.resolve("ballot"), new byte[8]);

        assertThatThrownBy(() -> new AtomixVoteFile(file)).hasMessageContaining("damaged");
    }

    @Test
    void grantsOneVotePerTerm() {
        AtomixVoteFile voteFile = new AtomixVoteFile(directory.resolve("ballot"));

        assertThat(voteFile.tryVote(1, "a")).isTrue();
        assertThat(voteFile.tryVote(1, "a")).isTrue();
        assertThat(voteFile.tryVote(1, "b")).isFalse();
        assertThat(voteFile.tryVote(2, "b")).isTrue();
        assertThat(voteFile.tryVote(1, "a")).isFalse();
    }

    @Test
    void keepsVoteAcrossRestart() {
        Path file = directory.resolve("ballot");
        new AtomixVoteFile(file).tryVote(4, "a");

        AtomixVoteFile restarted = new AtomixVoteFile(file);
        assertThat(restarted.tryVote(4, "b")).isFalse();
        assertThat(restarted.tryVote(4, "a")).isTrue();
        assertThat(restarted.tryVote(5, "b")).isTrue();
    }

    @Test
    void refusesADamagedFile() throws Exception {
        Path file = directory.resolve("ballot");
        new AtomixVoteFile(file).tryVote(4, "a");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 1] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> new AtomixVoteFile(file))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("damaged");
    }
}
