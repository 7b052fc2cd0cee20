package dev.portolan.dns.corefile;

import java.util.List;

/**
 * A Corefile directive, or a line inside its block: a name, arguments and an optional nested block.
 * @param block the lines between the braces; empty if there are none
 */
public record Directive(Token name, List<Token> args, List<Directive> block) {
    public Directive {
        args = List.copyOf(args);
        block = List.copyOf(block);
    }

    /**
 * Returns the arguments as strings.
 */
    public List<String> words() {
        return args.stream().map(Token::text).toList();
    }

    /**
 * Returns the name as a string.
 */
    public String word() {
        return name.text();
    }

    /**
 * Returns an exception with CoreDNS's message for a wrong number of arguments.
 */
    public CorefileException wrongArguments() {
        Token last = args.isEmpty() ? name : args.getLast();
        return problem(
                "Wrong argument count or unexpected line ending after '" + last.text() + "'");
    }

    /**
 * Returns an exception for a property that this directive does not support.
 */
    public CorefileException unknown(Directive property) {
        return property.problem("unknown property '" + property.word() + "'");
    }

/**
 * Returns an exception that points to this directive's file and line.
 */
    public CorefileException problem(String message) {
        return new CorefileException(Problem.at(name, message));
    }

    /**
 * Returns the only argument.
 * @throws CorefileException unless there is exactly one
 */
    public String onlyWord() {
        if (args.size() != 1) {
            throw wrongArguments();
        }
        return args.getFirst().text();
    }
}
