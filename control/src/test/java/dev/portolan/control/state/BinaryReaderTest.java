package dev.portolan.control.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;

/**
 * Tests that streams and arrays decode alike, including values that cross the buffer boundary.
 */
class BinaryReaderTest {
    private static final List<Integer> LENGTHS =
            List.of(0, 1, 70_000, 65_535, 3, 65_536, 200_000, 9);
    private static final ResourceKey KEY =
            new ResourceKey(ResourceType.DEPLOYMENTS, Namespace.of("shop"), "wäb");

    @Test
    void readsWhatWasWritten() {
        byte[] written = written();

        BinaryReader array = new BinaryReader(written);
        read(array);
        array.end();
        BinaryReader stream = new BinaryReader(new ByteArrayInputStream(written));
        read(stream);
        stream.end();
    }

    @Test
    void refusesWhatEndsTooEarly() {
        byte[] written = written();
        for (int length = 0; length < written.length; length += 9_973) {
            byte[] cut = Arrays.copyOf(written, length);

            assertThatThrownBy(() -> read(new BinaryReader(cut)))
                    .isInstanceOf(FormatException.class);
            assertThatThrownBy(() -> read(new BinaryReader(new ByteArrayInputStream(cut))))
                    .isInstanceOf(FormatException.class)
                    .hasMessage("unexpected end of data at byte " + length);
        }
    }

    @Test
    void refusesWhatGoesOn() {
        BinaryReader array = new BinaryReader(new byte[2]);
        BinaryReader stream = new BinaryReader(new ByteArrayInputStream(new byte[2]));

        assertThat(array.tag()).isEqualTo(stream.tag());
        assertThatThrownBy(array::end).hasMessage("unexpected trailing data after byte 1");
        assertThatThrownBy(stream::end).hasMessage("unexpected trailing data after byte 1");
    }

    @Test
    void equalNamesAreOneInstance() {
        byte[] written = written();
        ResourceKey one = new BinaryReader(written).key();
        ResourceKey other = new BinaryReader(written.clone()).key();

        assertThat(one).isEqualTo(other).isEqualTo(KEY);
        assertThat(one.type()).isSameAs(other.type());
        assertThat(one.namespace()).isSameAs(other.namespace());
    }

    private static byte[] written() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        BinaryWriter out = new BinaryWriter(bytes);
        for (int length : LENGTHS) {
            out.key(KEY);
            out.number(length);
            out.bytes(content(length));
            out.number(-7L * length);
            out.text("x".repeat(length));
        }
        return bytes.toByteArray();
    }

    private static void read(BinaryReader in) {
        for (int length : LENGTHS) {
            assertThat(in.key()).isEqualTo(KEY);
            assertThat(in.integer()).isEqualTo(length);
            assertThat(in.bytes()).isEqualTo(content(length));
            assertThat(in.number()).isEqualTo(-7L * length);
            assertThat(in.text()).hasSize(length);
        }
    }

    private static byte[] content(int length) {
        byte[] content = new byte[length];
        for (int i = 0; i < length; i++) {
            content[i] = (byte) i;
        }
        return content;
    }
}
