package dev.portolan.dns.corefile;

import java.util.List;
import java.util.Optional;

/**
 * A Corefile directive, or a line inside its block: a name, arguments and an optional nested block.
 *
 * @param block the lines between the braces; empty if there are none
 */
public record Directive(CorefileToken name, List<CorefileToken> args, List<Directive> block) {
    public Directive {
        args = List.copyOf(args);
        block = List.copyOf(block);
    }

    /** Returns the arguments as strings. */
    public List<String> argValues() {
        return args.stream().map(CorefileToken::text).toList();
    }

    /** Returns the argument at a 0-based index, or empty if the line ends before it. */
    public Optional<CorefileToken> arg(int index) {
        return index < args.size() ? Optional.of(args.get(index)) : Optional.empty();
    }

    /** Returns the arguments from a 0-based index on, which may be none. */
    public List<CorefileToken> argsFrom(int index) {
        return args.subList(Math.min(index, args.size()), args.size());
    }

    /** Returns the name as a string. */
    public String keyword() {
        return name.text();
    }

    /** Throws {@link #wrongArguments} unless there are {@code min} to {@code max} arguments. */
    public void requireArgs(int min, int max) {
        if (args.size() < min || args.size() > max) {
            throw wrongArguments();
        }
    }

    public void requireMinArgs(int min) {
        requireArgs(min, Integer.MAX_VALUE);
    }

    public void requireNoArgs() {
        requireArgs(0, 0);
    }

    public void requireNoBlock() {
        if (!block.isEmpty()) {
            throw wrongArguments();
        }
    }

    /** Returns an exception with CoreDNS's message for a wrong number of arguments. */
    public CorefileException wrongArguments() {
        CorefileToken last = args.isEmpty() ? name : args.getLast();
        return error("Wrong argument count or unexpected line ending after '" + last.text() + "'");
    }

    /** Returns an exception for a line that its enclosing directive does not support. */
    public CorefileException unknownProperty() {
        return error("unknown property '" + keyword() + "'");
    }

    /** Returns an exception that points to this directive's file and line. */
    public CorefileException error(String message) {
        return name.error(message);
    }

    /**
     * Returns the only argument.
     *
     * @throws CorefileException unless there is exactly one
     */
    public String singleArg() {
        return singleToken().text();
    }

    /** Like {@link #singleArg}, but returns the token with its position. */
    public CorefileToken singleToken() {
        if (args.size() != 1) {
            throw wrongArguments();
        }
        return args.getFirst();
    }
}
