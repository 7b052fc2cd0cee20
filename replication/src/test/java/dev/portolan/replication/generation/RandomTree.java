package dev.portolan.replication.generation;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Writes bash scripts that build and then change a random directory tree, from a seed. */
public final class RandomTree {
    private static final int[] SIZES = {0, 1, 511, 4096, 16_383, 16_384, 16_385, 70_000, 300_000};

    private final Random random;
    private final List<String> directories = new ArrayList<>(List.of("."));
    private final List<String> files = new ArrayList<>();
    private final List<String> others = new ArrayList<>();
    private int nameCount;

    public RandomTree(long seed) {
        random = new Random(seed);
    }

    /** Returns the next changes. The script runs in the tree's root. */
    public String nextScript(int changes) {
        var script = new StringBuilder();
        for (int i = 0; i < changes; i++) {
            script.append(nextCommand()).append('\n');
        }
        return script.toString();
    }

    private String nextCommand() {
        if (files.size() < 2) {
            return write(create(files));
        }
        String file = pick(files);
        String any = pick(random.nextBoolean() ? files : directories);
        return switch (random.nextInt(16)) {
            case 0, 1 -> "mkdir " + create(directories);
            case 2, 3 -> write(create(files));
            case 4 -> write(file);
            case 5 -> "ln " + file + " " + create(files);
            case 6 ->
                    "ln -s "
                            + (random.nextBoolean() ? "/no/such/file" : file)
                            + " "
                            + create(others);
            case 7 -> "mkfifo " + create(others);
            case 8 -> "truncate -s " + random.nextInt(1 << 21) + " " + file;
            case 9 -> "chmod 0%o %s".formatted(random.nextInt(010000) | 0700, any);
            case 10 ->
                    "setfattr -n user.k%d -v 0x00%02x %s"
                            .formatted(random.nextInt(3), random.nextInt(256), any);
            case 11 ->
                    random.nextBoolean()
                            ? "setfacl -m u:1234:r-x " + any
                            : "setfacl -d -m g:77:rwx " + pick(directories);
            case 12 ->
                    "touch -h -d @%d.%09d %s"
                            .formatted(
                                    random.nextInt(),
                                    random.nextInt(1_000_000_000),
                                    others.isEmpty() || random.nextBoolean() ? any : pick(others));
            case 13 -> {
                String owner = random.nextInt(70_000) + ":" + random.nextInt(70_000);
                yield StoreFixture.isRoot()
                        ? "chown -h "
                                + owner
                                + " "
                                + (others.isEmpty() || random.nextBoolean() ? any : pick(others))
                        : "true";
            }
            case 14 -> {
                files.remove(file);
                yield "mv " + file + " " + create(files);
            }
            default -> {
                files.remove(file);
                yield "rm " + file;
            }
        };
    }

    private String write(String file) {
        return "seq %d 9999999 | head -c %d | dd of=%s bs=4096 seek=%d conv=notrunc status=none"
                .formatted(
                        random.nextInt(1000),
                        SIZES[random.nextInt(SIZES.length)],
                        file,
                        random.nextBoolean() ? 0 : random.nextInt(40));
    }

    private String create(List<String> kind) {
        var name = new StringBuilder();
        for (int i = random.nextInt(1, 5); i > 0; i--) {
            int value = random.nextInt(1, 256);
            name.append("\\x%02x".formatted(value == '/' ? '.' : value));
        }
        kind.add(pick(directories) + "/$'" + name + "'-" + nameCount++);
        return kind.getLast();
    }

    private String pick(List<String> paths) {
        return paths.get(random.nextInt(paths.size()));
    }
}
