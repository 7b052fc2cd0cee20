package dev.portolan.dns.corefile;

import java.util.ArrayList;
import java.util.List;

/**
 * An iterator that groups the tokens collected under one directive name into {@link Directive}s.
 * The parser has already checked that braces match.
 */
final class DirectiveReader {
    private final List<CorefileToken> tokens;
    private int cursor;

    DirectiveReader(List<CorefileToken> tokens) {
        this.tokens = tokens;
    }

    boolean hasNext() {
        return cursor < tokens.size();
    }

    Directive next() {
        CorefileToken name = tokens.get(cursor++);
        CorefileToken previous = name;
        List<CorefileToken> args = new ArrayList<>();
        List<Directive> block = new ArrayList<>();
        while (hasNext()) {
            CorefileToken token = tokens.get(cursor);
            if (token.text().equals("}") || token.startsLineAfter(previous)) {
                break;
            }
            cursor++;
            if (token.text().equals("{")) {
                block = readBlock();
                break;
            }
            args.add(token);
            previous = token;
        }
        return new Directive(name, args, block);
    }

    private List<Directive> readBlock() {
        List<Directive> lines = new ArrayList<>();
        while (hasNext() && !tokens.get(cursor).text().equals("}")) {
            lines.add(next());
        }
        cursor++;
        return lines;
    }
}
