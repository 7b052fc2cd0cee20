package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.GROUP;
import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.flipByte;
import static dev.portolan.replication.generation.StoreFixture.names;
import static dev.portolan.replication.generation.StoreFixture.randomBytes;
import static dev.portolan.replication.generation.StoreFixture.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** Checks that a volume comes back from a generation as it was. rsync is the oracle. */
@Timeout(60)
class VolumeFidelityIT {
    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createFixture() throws IOException {
        fixture = new StoreFixture(directory);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "chmod 2750 .; mkdir shared; chmod 3775 shared; echo x > run; chmod 6755 run",
                "mkdir d; echo x > d/f; ln -s f d/l; touch -h -d @1000000000.123456789 d/f d/l d .",
                "echo x > f; setfattr -n user.a -v 0x00ff f; setfattr -n user.empty .; chmod 400 f",
                "echo x > f; setfattr -n user.a -v b f; setfacl -m u::r,u:1234:rw f",
                "mkdir d; echo x > d/before; setfacl -d -m g:77:rwx d .; echo y > d/after",
                "mkdir a b; echo x > a/f; ln a/f b/g; ln a/f h; mkfifo p; ln p q; ln -s x s; ln -P"
                        + " s t",
                "echo 1 > $'\\xfe'; echo 2 > $'\\xff'; mkdir a $'a\\x01' a-; touch a/z"
                        + " $'new\\nline'",
                "ln -s /no/file out; ln -s $'\\xff/..' odd; touch $(printf 'n%.0s' {1..255})",
                "mkdir -p locked/in; echo x > locked/in/f; chmod 555 locked/in locked"
            })
    void aTreeComesBackAsItWas(String script) throws IOException {
        ExternalPrograms.require("setfacl");
        ExternalPrograms.require("setfattr");
        shell(fixture.restored, "setfacl -d -m u:9:rwx .; setfattr -n user.old -v 1 .; mkdir old");
        assertComesBackTwice(script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "mkdir pg; echo x > pg/f; ln -s f pg/l; chown -hR 999:998 .; chmod 700 pg; chmod 0"
                        + " pg/f",
                "echo x > f; chown 4000000000:5 f; chmod 4755 f; ln -s f l; setfattr -hn trusted.t"
                        + " -v 1 l",
                "echo x > f; chown 7 f; setfattr -n security.capability -v"
                        + " 0sAQAAAgAgAAAAAAAAAAAAAAAAAAA= f",
                "mknod null c 1 3; mknod disk b 259 70000"
            })
    void aTreeThatOnlyRootCanMakeComesBackAsItWas(String script) throws IOException {
        StoreFixture.assumeMountPrivileges();
        ExternalPrograms.require("setfattr");
        assertComesBackTwice(script);
    }

    private void assertComesBackTwice(String script) throws IOException {
        shell(fixture.volume, script);
        GenerationManifest manifest = fixture.snapshot();
        fixture.assertComesBackFrom(fixture.store);
        fixture.assertComesBackFrom(GenerationStore.open(GROUP, fixture.root));
        assertThat(fixture.store.matchesVolumes(manifest, Map.of("data", fixture.restored)))
                .isTrue();
    }

    @Test
    void aUnixSocketComesBack() throws IOException {
        try (var socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            socket.bind(UnixDomainSocketAddress.of(fixture.volume.resolve("s")));
            assertComesBackTwice("test -S s");
        }
    }

    @Test
    void holesStayHolesAndWrittenZerosStayAllocated() throws IOException {
        assertComesBackTwice(
                "truncate -s 256M sparse; echo x | dd of=sparse bs=1M seek=100 conv=notrunc; head"
                        + " -c 1M /dev/zero > zeros");
        assertThat(shell(fixture.restored, "du -k sparse zeros | cut -f1").lines())
                .containsExactly("4", "1024");
        assertThat(fixture.store.pages().addedBytes()).isEqualTo(16 << 10);
    }

    @Test
    void aChangeThatCollidesInXxh3IsNoticed() throws IOException {
        byte[] content = new byte[64 << 10];
        System.arraycopy(HexFormat.of().parseHex("b8fe6c39"), 0, content, 0, 4);
        System.arraycopy(HexFormat.of().parseHex("7c01812c"), 0, content, 64, 4);
        Files.write(fixture.volume.resolve("db"), content);
        fixture.snapshot();
        content[4] = (byte) (content[4] + 5);
        content[68] = (byte) (content[68] - 5);
        Files.write(fixture.volume.resolve("db"), content);
        assertComesBackTwice("true");
    }

    @Test
    void lostAndFoundStaysWithItsFileSystem() throws IOException {
        shell(fixture.volume, "mkdir -p lost+found d/lost+found; touch lost+found/theirs");
        shell(fixture.restored, "mkdir lost+found; touch lost+found/ours");
        assertComesBackTwice("true");
        assertThat(names(fixture.restored.resolve("lost+found"))).containsExactly("ours");
    }

    @Test
    void aRawBlockVolumeComesBackOnADeviceThatIsLargeEnough() throws IOException {
        StoreFixture.assumeMountPrivileges();
        byte[] content = randomBytes(3 * MIB + 512, 1);
        Arrays.fill(content, MIB, 2 * MIB, (byte) 0);
        Files.write(directory.resolve("a"), content);
        Files.write(directory.resolve("b"), randomBytes(4 * MIB, 2));
        Files.write(directory.resolve("c"), randomBytes(MIB, 3));
        List<Path> devices =
                shell(directory, "for f in a b c; do losetup --find --show $f; done")
                        .lines()
                        .map(Path::of)
                        .toList();
        try {
            var raw = new StoreFixture(directory.resolve("raw"), devices.get(0));
            GenerationManifest manifest = raw.snapshot(() -> flipByte(raw.volume, 77), () -> {});
            content[77] ^= 1;
            raw.store.restore(manifest, Map.of("data", devices.get(1)));
            assertThat(Arrays.copyOf(Files.readAllBytes(directory.resolve("b")), content.length))
                    .isEqualTo(content);
            assertThatThrownBy(() -> raw.store.restore(manifest, Map.of("data", devices.get(2))))
                    .hasMessageContaining("has 1048576 bytes here; expected at least 3146240");
            assertThatThrownBy(() -> raw.restoreFrom(raw.store))
                    .hasMessageContaining("is a DIRECTORY here");
        } finally {
            for (Path device : devices) {
                shell(directory, "losetup --detach " + device);
            }
        }
    }
}
