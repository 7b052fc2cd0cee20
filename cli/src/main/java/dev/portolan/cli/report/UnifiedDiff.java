package dev.portolan.cli.report;

import java.util.ArrayList;
import java.util.List;

/** The hunks of {@code diff -u} between two texts. Pure. */
final class UnifiedDiff {
    private static final int CONTEXT_LINES = 3;

    /** Beyond this size of the comparison table, the differing part is shown as replaced. */
    private static final long MAX_TABLE_CELLS = 16_000_000;

    private UnifiedDiff() {}

    static List<String> hunks(List<String> before, List<String> after) {
        List<String> script = editScript(before, after);
        List<String> hunks = new ArrayList<>();
        int oldLines = 0;
        int newLines = 0;
        int done = 0;
        for (int first = nextChange(script, 0);
                first < script.size();
                first = nextChange(script, done)) {
            int start = Math.max(done, first - CONTEXT_LINES);
            oldLines += start - done;
            newLines += start - done;
            done = endOfHunk(script, first);
            List<String> hunk = script.subList(start, done);
            int removedOrKept = countExcept(hunk, '+');
            int addedOrKept = countExcept(hunk, '-');
            hunks.add(
                    "@@ -"
                            + range(oldLines, removedOrKept)
                            + " +"
                            + range(newLines, addedOrKept)
                            + " @@");
            hunks.addAll(hunk);
            oldLines += removedOrKept;
            newLines += addedOrKept;
        }
        return hunks;
    }

    /** Returns all lines, each marked as kept, removed or added. */
    private static List<String> editScript(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (tail < shorter - head
                && before.reversed().get(tail).equals(after.reversed().get(tail))) {
            tail++;
        }
        List<String> script = new ArrayList<>(marked(" ", before.subList(0, head)));
        script.addAll(
                align(
                        before.subList(head, before.size() - tail),
                        after.subList(head, after.size() - tail)));
        script.addAll(marked(" ", before.subList(before.size() - tail, before.size())));
        return script;
    }

    /** Keeps a longest common subsequence. */
    private static List<String> align(List<String> before, List<String> after) {
        List<String> script = new ArrayList<>();
        int i = 0;
        int j = 0;
        if ((long) before.size() * after.size() <= MAX_TABLE_CELLS) {
            int[][] common = commonLengths(before, after);
            while (i < before.size() && j < after.size()) {
                if (before.get(i).equals(after.get(j))) {
                    script.add(" " + before.get(i++));
                    j++;
                } else if (common[i + 1][j] >= common[i][j + 1]) {
                    script.add("-" + before.get(i++));
                } else {
                    script.add("+" + after.get(j++));
                }
            }
        }
        script.addAll(marked("-", before.subList(i, before.size())));
        script.addAll(marked("+", after.subList(j, after.size())));
        return script;
    }

    private static int[][] commonLengths(List<String> before, List<String> after) {
        int[][] common = new int[before.size() + 1][after.size() + 1];
        for (int i = before.size() - 1; i >= 0; i--) {
            for (int j = after.size() - 1; j >= 0; j--) {
                common[i][j] =
                        before.get(i).equals(after.get(j))
                                ? common[i + 1][j + 1] + 1
                                : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }

    private static List<String> marked(String mark, List<String> lines) {
        return lines.stream().map(line -> mark + line).toList();
    }

    private static int nextChange(List<String> script, int from) {
        int index = from;
        while (index < script.size() && script.get(index).charAt(0) == ' ') {
            index++;
        }
        return index;
    }

    /** A hunk takes in the next change if their contexts touch. */
    private static int endOfHunk(List<String> script, int firstChange) {
        int last = firstChange;
        for (int next = nextChange(script, last + 1);
                next < script.size() && next - last <= 2 * CONTEXT_LINES + 1;
                next = nextChange(script, last + 1)) {
            last = next;
        }
        return Math.min(script.size(), last + CONTEXT_LINES + 1);
    }

    private static int countExcept(List<String> hunk, char mark) {
        return (int) hunk.stream().filter(line -> line.charAt(0) != mark).count();
    }

    private static String range(int linesBefore, int count) {
        return (count == 0 ? linesBefore : linesBefore + 1) + (count == 1 ? "" : "," + count);
    }
}
